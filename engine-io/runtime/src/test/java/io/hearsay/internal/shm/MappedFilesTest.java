package io.hearsay.internal.shm;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.FutureTask;

import io.hearsay.internal.core.testing.Posix;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MappedFilesTest
{
    private static final ClientInfo CLIENT = new ClientInfo(7, 99, 64 * 1024, 128 * 1024,
        ClientFileDescriptor.FLAG_SKIPS | ClientFileDescriptor.FLAG_RETAINED, null);
    private static final EngineInfo ENGINE =
        new EngineInfo(99, 1_000, 42, 1_000_000, 64 * 1024, 128 * 1024, 4, 2);

    @TempDir
    Path directory;

    private Path clientPath;
    private Path enginePath;

    @BeforeEach
    void create() throws IOException
    {
        ClientFile.create(directory, CLIENT).close();
        EngineFile.create(directory, ENGINE).close();
        clientPath = directory.resolve("client-7.dat");
        enginePath = directory.resolve("engine.dat");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A directory with a mapped file cannot be renamed.")
    void shouldReportAnEngineAsMissingWhileItsFilesDisappear() throws Exception
    {
        final Path present = Files.createDirectory(
            directory.resolve("present"), MappedFiles.ownerOnly(directory, "rwx------"));
        EngineFile.create(present, ENGINE).close();
        final FutureTask<Void> mover = new FutureTask<>(() ->
        {
            for (int i = 0; i < 5_000; i++)
            {
                Files.move(Files.move(present, directory.resolve("absent")), present);
            }
            return null;
        });
        new Thread(mover).start();

        final Set<Class<?>> failures = new HashSet<>();
        while (!mover.isDone())
        {
            try
            {
                EngineDirectory.openEngine(present).close();
            }
            catch (final IOException ex)
            {
                failures.add(ex.getClass());
            }
        }
        mover.get();

        failures.remove(NoSuchFileException.class);
        assertEquals(Set.of(), failures);
    }

    @Test
    void shouldRoundTripClientInfo() throws IOException
    {
        try (ClientFile file = ClientFile.open(directory, 7))
        {
            assertEquals(7, file.id());
            assertEquals(64 * 1024, file.publication().capacity());
            assertEquals(128 * 1024, file.delivery().capacity());
            assertTrue(file.has(ClientFileDescriptor.FLAG_SKIPS));
            assertTrue(file.has(ClientFileDescriptor.FLAG_RETAINED));
            assertEquals(false, file.has(ClientFileDescriptor.FLAG_LOCAL));
        }
    }

    @Test
    void shouldRoundTripClientTopics() throws IOException
    {
        final int[][] choices = {null, {}, {Integer.MIN_VALUE, 0, 7}, new int[ClientFileDescriptor.MAX_TOPICS]};
        for (int i = 0; i < choices.length; i++)
        {
            ClientFile.create(directory, new ClientInfo(10 + i, 1, 64 * 1024, 64 * 1024, 0, choices[i])).close();
            try (ClientFile file = ClientFile.open(directory, 10 + i))
            {
                assertArrayEquals(choices[i], file.topics());
            }
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires file keys.")
    void shouldNotDeleteReplacedClientFile() throws IOException
    {
        try (ClientFile old = ClientFile.create(directory, new ClientInfo(20, 1, 64 * 1024, 64 * 1024, 0, null)))
        {
            Files.delete(directory.resolve("client-20.dat"));
            old.delete();
            Files.createFile(directory.resolve("client-20.dat"));
            old.delete();
            assertTrue(Files.exists(directory.resolve("client-20.dat")));
        }
    }

    @Test
    void shouldRoundTripEngineInfo() throws IOException
    {
        try (EngineFile file = EngineFile.open(directory))
        {
            assertEquals(ENGINE, file.info());
            assertEquals(1_000, file.activityMs());
        }
    }

    @Test
    void shouldNotOverwriteExistingFile()
    {
        assertThrows(IOException.class, () -> ClientFile.create(directory, CLIENT));
        assertTrue(Files.exists(clientPath));
    }

    @Test
    void shouldRejectTruncatedClientFile() throws IOException
    {
        for (final long length : new long[]{Files.size(clientPath) - 1, 70_000, 4_096, 100, 0})
        {
            truncate(clientPath, length);
            final IOException error = assertThrows(IOException.class, () -> ClientFile.open(directory, 7));
            assertTrue(error.getMessage().contains("truncated"), error.getMessage());
        }
    }

    @Test
    void shouldRejectCorruptClientFile() throws IOException
    {
        assertClientFileRejected(ClientFileDescriptor.MAGIC_OFFSET, 8, 1, "not a valid client file");
        assertClientFileRejected(ClientFileDescriptor.VERSION_OFFSET, 4, 99, "layout version 99");
        assertClientFileRejected(ClientFileDescriptor.CLIENT_ID_OFFSET, 8, 8, "corrupt");
        assertClientFileRejected(ClientFileDescriptor.PUBLICATION_RING_LENGTH_OFFSET, 4, 1 << 30, "corrupt");
        assertClientFileRejected(ClientFileDescriptor.PUBLICATION_RING_LENGTH_OFFSET, 4, -1, "corrupt");
        assertClientFileRejected(ClientFileDescriptor.DELIVERY_RING_LENGTH_OFFSET, 4, 100_000, "corrupt");
        assertClientFileRejected(
            ClientFileDescriptor.TOPIC_COUNT_OFFSET, 4, ClientFileDescriptor.MAX_TOPICS + 1, "257 topics");
        assertClientFileRejected(ClientFileDescriptor.TOPIC_COUNT_OFFSET, 4, -2, "-2 topics");
        assertClientFileRejected(ClientFileDescriptor.TOPIC_COUNT_OFFSET, 4, Integer.MIN_VALUE, "corrupt");
        final int trailer = ClientFileDescriptor.PUBLICATION_RING_OFFSET + 64 * 1024;
        assertClientFileRejected(trailer + 128, 8, 24, "not a new client file");
        assertEquals(CLIENT.id(), reopen());
    }

    @Test
    void shouldRejectCorruptEngineFile() throws IOException
    {
        assertEngineFileRejected(EngineFileDescriptor.MAGIC_OFFSET, 8, 1, "not a valid engine file");
        assertEngineFileRejected(EngineFileDescriptor.VERSION_OFFSET, 4, 99, "layout version 99");
        assertEngineFileRejected(EngineFileDescriptor.COMMAND_RING_LENGTH_OFFSET, 4, 100_000, "corrupt");
        assertEngineFileRejected(EngineFileDescriptor.METADATA_LENGTH_OFFSET, 4, Integer.MAX_VALUE, "corrupt");
        assertEngineFileRejected(EngineFileDescriptor.VALUES_LENGTH_OFFSET, 4, -1, "corrupt");
        assertEngineFileRejected(EngineFileDescriptor.ERROR_LOG_LENGTH_OFFSET, 4, 0, "corrupt");
        assertEngineFileRejected(EngineFileDescriptor.PUBLICATION_RING_LENGTH_OFFSET, 4, 0, "corrupt");
        truncate(enginePath, 100);
        assertThrows(InvalidFileException.class, () -> EngineFile.open(directory));
    }

    @Test
    void shouldNotFollowASymbolicLink() throws IOException
    {
        Posix.symlink(directory.resolve("client-8.dat"), clientPath);

        assertThrows(IOException.class, () -> ClientFile.open(directory, 8));
        assertThrows(IOException.class, () -> ClientFile.open(directory, 9));
    }

    @Test
    void shouldRejectWorldWritableFiles() throws IOException
    {
        Posix.chmod(enginePath, "rw-rw-rw-");
        Posix.chmod(clientPath, "rw-rw-rw-");

        assertThrows(InvalidFileException.class, () -> EngineFile.open(directory));
        assertThrows(InvalidFileException.class, () -> ClientFile.open(directory, 7));
        EngineFile.openReadOnly(directory).close();
    }

    private long reopen() throws IOException
    {
        final ClientFile file = ClientFile.open(directory, 7);
        file.close();
        file.close();
        return file.id();
    }

    private void assertClientFileRejected(final int offset, final int size, final long value, final String cause)
        throws IOException
    {
        final long before = put(clientPath, offset, size, value);
        final IOException error = assertThrows(IOException.class, () -> ClientFile.open(directory, 7));
        assertTrue(error.getMessage().contains(cause), error.getMessage());
        put(clientPath, offset, size, before);
    }

    private void assertEngineFileRejected(final int offset, final int size, final long value, final String cause)
        throws IOException
    {
        final long before = put(enginePath, offset, size, value);
        final IOException error = assertThrows(IOException.class, () -> EngineFile.open(directory));
        assertTrue(error.getMessage().contains(cause), error.getMessage());
        put(enginePath, offset, size, before);
    }

    private static long put(final Path file, final int offset, final int size, final long value) throws IOException
    {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw"))
        {
            access.seek(offset);
            final long before = size == Long.BYTES ?
                Long.reverseBytes(access.readLong()) : Integer.reverseBytes(access.readInt());
            access.seek(offset);
            if (size == Long.BYTES)
            {
                access.writeLong(Long.reverseBytes(value));
            }
            else
            {
                access.writeInt(Integer.reverseBytes((int)value));
            }
            return before;
        }
    }

    private static void truncate(final Path file, final long length) throws IOException
    {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw"))
        {
            access.setLength(length);
        }
    }
}
