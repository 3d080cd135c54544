package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.hearsay.internal.core.testing.Posix;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class EngineDirectoryTest
{
    private static final EngineInfo INFO = new EngineInfo(4_711, 1, 42, 1_000_000, 64 * 1024, 64 * 1024, 4, 2);

    @TempDir
    Path parent;

    @ParameterizedTest
    @ValueSource(strings = {
        "table.dat", "table.dat.new", "engine.dat", "engine.dat.new", "client-1.dat", "authorization.rules",
        "authorization.rules.new", "journal.path", "engine.sock", "engine.lock"})
    void shouldRejectAndKeepForeignFileWithReservedName(final String name) throws IOException
    {
        final Path file = Files.writeString(parent.resolve(name), "user data");
        for (int attempt = 0; attempt < 2; attempt++)
        {
            final IOException error = assertThrows(IOException.class, () -> EngineDirectory.claim(parent).close());
            assertTrue(error.getMessage().contains(name + ": is not a Hearsay file"), error.getMessage());
        }
        assertEquals("user data", Files.readString(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"table.dat.bak", "engine.data", "client-list.dat", "authorization.rules.old", "table.dat"})
    void shouldKeepForeignFileOnClose(final String name) throws IOException
    {
        try (EngineDirectory directory = EngineDirectory.claim(parent))
        {
            Files.writeString(directory.path().resolve(name), "user data");
        }
        assertEquals("user data", Files.readString(parent.resolve(name)));
    }

    @Test
    void shouldDeleteIncompleteFilesOfCrashedEngine() throws IOException
    {
        final Path path = Files.createDirectory(parent.resolve("engine"), MappedFiles.ownerOnly(parent, "rwx------"));
        for (final String name : List.of("engine.lock", "table.dat", "engine.dat.new", "client-1.dat"))
        {
            Files.write(path.resolve(name), new byte[100]);
        }
        Files.writeString(path.resolve("authorization.rules.new"), "iden");
        Files.writeString(path.resolve("client-2.dat"), "corrupt");

        EngineDirectory.claim(path).close();

        assertFalse(Files.exists(path));
    }

    @Test
    void shouldCreateOwnerOnlyFilesAndDeleteThemOnClose() throws IOException
    {
        final Path path = parent.resolve("a").resolve("b");
        try (EngineDirectory directory = EngineDirectory.claim(path);
            EngineFile file = EngineFile.create(path, INFO);
            ClientFile client = ClientFile.create(path, new ClientInfo(1, 1, 64 * 1024, 64 * 1024, 0, null)))
        {
            assertEquals(path, directory.path());
            assertEquals(INFO, file.info());
            assertEquals(1, client.id());
            Posix.assertPermissions("rwx------", path);
            Posix.assertPermissions("rw-------", path.resolve("engine.dat"));
            Posix.assertPermissions("rw-------", path.resolve("client-1.dat"));
            Posix.assertPermissions("rw-------", path.resolve("engine.lock"));
        }

        assertFalse(Files.exists(path));
    }

    @Test
    void shouldReportProcessIdOfLockHolder() throws IOException
    {
        final Path path = parent.resolve("engine");
        try (EngineDirectory first = EngineDirectory.claim(path); EngineFile file = EngineFile.create(path, INFO))
        {
            assertEquals(path, first.path());
            assertEquals(4_711, file.info().pid());
            final IllegalStateException error =
                assertThrows(IllegalStateException.class, () -> EngineDirectory.claim(path));
            assertTrue(error.getMessage().contains("process ID 4711"), error.getMessage());
            assertTrue(Files.exists(path.resolve("engine.dat")));
        }

        EngineDirectory.claim(path).close();
    }

    @Test
    void shouldReleaseLockWhenInterrupted() throws IOException
    {
        final Path path = parent.resolve("engine");
        Thread.currentThread().interrupt();
        assertThrows(ClosedByInterruptException.class, () -> EngineDirectory.claim(path));
        assertTrue(Thread.interrupted());

        EngineDirectory.claim(path).close();
    }

    @Test
    void shouldTakeOverDirectoryOfCrashedEngine() throws IOException
    {
        final Path path = Files.createDirectory(parent.resolve("engine"), MappedFiles.ownerOnly(parent, "rwx------"));
        try (EngineFile old = EngineFile.create(path, INFO))
        {
            Files.createFile(path.resolve("engine.lock"));
            Files.createFile(path.resolve("client-3.dat"));
            try (EngineDirectory directory = EngineDirectory.claim(path))
            {
                assertEquals(path, directory.path());
                assertEquals(EngineFileDescriptor.ACTIVITY_CLOSED, old.activityMs());
                assertFalse(Files.exists(path.resolve("engine.dat")));
                assertFalse(Files.exists(path.resolve("client-3.dat")));
            }
        }
    }

    @Test
    void shouldDeleteIncompleteClientFileWithoutLockFile() throws IOException
    {
        final Path file = Files.write(parent.resolve("client-1.dat"), new byte[100]);

        EngineDirectory.claim(parent).close();

        assertFalse(Files.exists(file));
    }

    @Test
    void shouldKeepUnrelatedFiles() throws IOException
    {
        final Path path = Files.createDirectory(parent.resolve("engine"), MappedFiles.ownerOnly(parent, "rwx------"));
        final Path note = Files.createFile(path.resolve("note.txt"));
        final EngineDirectory directory = EngineDirectory.claim(path);
        directory.close();
        directory.close();

        assertTrue(Files.exists(note));
        assertFalse(Files.exists(path.resolve("engine.lock")));
    }

    @Test
    void shouldRejectWorldWritableDirectory() throws IOException
    {
        final Path open = Files.createDirectory(parent.resolve("open"));
        Posix.chmod(open, "rwxrwxrwx");

        for (final Path path : new Path[]{open, open.resolve("a"), open.resolve("a").resolve("b")})
        {
            final IOException error = assertThrows(IOException.class, () -> EngineDirectory.claim(path));
            final String remedy = (path.equals(open) ? "chmod go-w " : "chmod +t ") + open;
            assertTrue(error.getMessage().contains(remedy), error.getMessage());
        }
    }

    @Test
    void shouldRejectRegularFileAsDirectory() throws IOException
    {
        final Path path = Files.createFile(parent.resolve("file"));

        assertThrows(IOException.class, () -> EngineDirectory.claim(path));
    }

    @Test
    void shouldReclaimOnlyTheDirectoriesOfDeadEngines(@TempDir final Path root) throws IOException
    {
        final Path dead = Files.createDirectory(root.resolve("dead"));
        final Path unrelated = Files.createDirectory(root.resolve("unrelated"));
        Files.createFile(dead.resolve(EngineFileDescriptor.FILE_NAME));
        Files.createFile(dead.resolve(TableFile.FILE_NAME));
        try (EngineDirectory running = EngineDirectory.claim(root.resolve("running")))
        {
            final Path file = Files.createFile(running.path().resolve(EngineFileDescriptor.FILE_NAME));

            EngineDirectory.reclaimSiblings(root.resolve("starting"));

            assertEquals(List.of(false, true, true), Stream.of(dead, unrelated, file).map(Files::exists).toList());
        }
    }
}
