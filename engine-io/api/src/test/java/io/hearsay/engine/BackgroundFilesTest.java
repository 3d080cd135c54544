package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.crypto.protection.KeyringEntry;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import io.hearsay.internal.keys.KeyTable;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.ClientInfo;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.Mappings;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the engine and its background threads in turns, to show which of them accesses the files. */
class BackgroundFilesTest
{
    private final SteppedHost host = new SteppedHost();
    private Path parent;
    private Path keyFile;
    private GossipEngine engine;

    @BeforeEach
    void launch(@TempDir final Path temporary)
    {
        parent = temporary;
        keyFile = TestEngines.keyFile(parent, "key");
        Host.CURRENT.set(host);
        engine = GossipEngine.launch(
            TestEngines.context(parent.resolve("node")).insecure(false).keyFile(keyFile).externalAgent(true));
        engine.agent().onStart();
        runBackground();
    }

    @AfterEach
    void close()
    {
        Host.CURRENT.remove();
        engine.close();
        runBackground();
    }

    @Test
    void shouldOpenAndDeleteClientFileInBackground() throws Exception
    {
        try (ClientFile file = requestAttach(1))
        {
            assertEquals(ClientFileDescriptor.STATE_NEW, file.state());
            runBackground();
            final Path path = engine.directory().resolve(ClientFileDescriptor.fileName(1));
            final Path hidden = Files.move(path, parent.resolve("hidden"));
            runEngine();
            assertEquals(ClientFileDescriptor.STATE_ATTACHED, file.state());

            Files.move(hidden, path);
            file.detach();
            runEngine();
            assertEquals(ClientFileDescriptor.STATE_CLOSED, file.state());
            assertTrue(Files.exists(path));
            runBackground();
            assertFalse(Files.exists(path));
        }
    }

    @Test
    void shouldReleaseFilesOnCloseWithoutBackgroundThread() throws Exception
    {
        try (ClientFile detached = requestAttach(1))
        {
            runBackground();
            detached.detach();
        }
        try (ClientFile opening = requestAttach(2))
        {
            engine.close();
            assertEquals(ClientFileDescriptor.REJECTED_CLOSING, opening.reason());
        }
        assertFalse(Files.exists(engine.directory()));
        Mappings.assertNoMapping(parent);
    }

    @Tag("ci")
    @Test
    void shouldGrowTableInBackground() throws Exception
    {
        assertEquals(0, fillTable(this::runBackground));
    }

    @Test
    void shouldAcceptWritesIfBackgroundThreadIsStalled() throws Exception
    {
        assertTrue(fillTable(() -> {}) > 0);
    }

    @Test
    void shouldTakeScarceSpaceOnlyWhenNeeded() throws Exception
    {
        host.space = 9 * 1024 * 1024;
        host.writeCount = 0;
        final int engineWriteCount = fillTable(this::runBackground);
        assertEquals(host.writeCount, engineWriteCount);
    }

    @Tag("ci")
    @Test
    void shouldReadNewKeysInBackground() throws Exception
    {
        Files.writeString(keyFile, Files.readString(keyFile) + Files.readString(TestEngines.keyFile(parent, "new")));
        runEngine();
        for (int i = 0; i < 10; i++)
        {
            host.pause(TimeUnit.MILLISECONDS.toNanos(500));
            runBackground();
        }
        assertEquals(1, keyCount());

        Files.delete(keyFile);
        runEngine();
        assertEquals(2, keyCount());
    }

    private long keyCount() throws IOException
    {
        return KeyTable.read(engine.directory()).stream().map(KeyringEntry::keyId).distinct().count();
    }

    /** Adds 4 MB of entries, and returns the number of times that the engine's cycles have written to a file. */
    private int fillTable(final Runnable afterPut) throws Exception
    {
        int count = 0;
        try (GossipClient client = engine.newClient(new ClientContext().manualKeepAlive(true)))
        {
            runEngine();
            for (int i = 0; i < 400; i++)
            {
                assertTrue(client.table("t").put("k" + i, "x".repeat(10_000)) > 0);
                final int before = host.writeCount;
                runEngine();
                count += host.writeCount - before;
                afterPut.run();
            }
            assertEquals(400, client.table("t").size());
        }
        return count;
    }

    private ClientFile requestAttach(final long id) throws Exception
    {
        final ClientFile file =
            ClientFile.create(engine.directory(), new ClientInfo(id, 1, 64 * 1024, 64 * 1024, 0, null));
        final UnsafeBuffer command = new UnsafeBuffer(new byte[CommandDescriptor.LENGTH]);
        command.putLong(CommandDescriptor.CLIENT_ID_OFFSET, id);
        try (EngineFile engineFile = EngineFile.open(engine.directory()))
        {
            assertTrue(engineFile.commands().write(CommandDescriptor.ATTACH_TYPE_ID, command, 0, command.capacity()));
        }
        runEngine();
        return file;
    }

    private void runEngine() throws Exception
    {
        for (int i = 0; i < 10; i++)
        {
            host.pause(TimeUnit.MILLISECONDS.toNanos(20));
            engine.agent().doWork();
        }
    }

    private void runBackground()
    {
        host.services.removeIf(service -> service.doWork() == Host.TERMINATED);
    }

    private static final class SteppedHost implements Host, Disk
    {
        private final List<Service> services = new ArrayList<>();
        private long space = Long.MAX_VALUE;
        private int writeCount;
        private long nowNs;

        @Override
        public long nanoTime()
        {
            return nowNs;
        }

        @Override
        public long time()
        {
            return 1_800_000_000_000L + TimeUnit.NANOSECONDS.toMillis(nowNs);
        }

        @Override
        public void pause(final long durationNs)
        {
            nowNs += Math.max(1_000, durationNs);
        }

        @Override
        public Thread start(final Service service)
        {
            services.add(service);
            return null;
        }

        @Override
        public Disk disk(final Path path)
        {
            return this;
        }

        @Override
        public long usableSpace(final Path path)
        {
            return space;
        }

        @Override
        public void beforeWrite(final Path file, final long position, final long length)
        {
            writeCount++;
        }
    }
}
