package io.hearsay.internal.engine;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.ClientInfo;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.Mappings;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.errors.ErrorLogReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClientRegistryTest
{
    private static final long TIMEOUT_NS = EngineOption.CLIENT_LIVENESS_TIMEOUT.defaultValue();
    private static final long STEP_NS = 100_000_000;

    @TempDir
    Path parent;

    private Path directory;
    private FakeEngine engine;
    private ClientRegistry registry;
    private long nowNs;
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[CommandDescriptor.LENGTH]);

    @BeforeEach
    void start() throws IOException
    {
        directory = parent.resolve("engine");
        engine = new FakeEngine(directory);
        registry = engine.newRegistry(engine.protocol);
    }

    @AfterEach
    void stop() throws IOException
    {
        registry.close();
        engine.agent.onClose();
        assertFalse(Files.exists(directory));
        Mappings.assertNoMapping(parent);
    }

    private void command(final int typeId, final long clientId)
    {
        command.putLong(CommandDescriptor.CLIENT_ID_OFFSET, clientId);
        registry.onMessage(typeId, command, 0, CommandDescriptor.LENGTH);
    }

    private ClientFile create(final long id) throws IOException
    {
        return ClientFile.create(directory, new ClientInfo(id, 1, 64 * 1024, 64 * 1024, 0, null));
    }

    private ClientFile attach(final long id) throws IOException
    {
        final ClientFile file = create(id);
        command(CommandDescriptor.ATTACH_TYPE_ID, id);
        return file;
    }

    private void advanceTime(final ClientFile file, final LongUnaryOperator heartbeat)
    {
        for (long passed = 0; passed < 3 * TIMEOUT_NS; passed += STEP_NS)
        {
            file.heartbeatMs(heartbeat.applyAsLong(file.heartbeatMs()));
            nowNs += STEP_NS;
            registry.checkHeartbeats(nowNs);
        }
    }

    @Test
    void shouldCloseTimedOutClientAndPublishItsPendingMessages() throws IOException
    {
        try (ClientFile file = attach(1); ClientFile other = attach(2))
        {
            assertTrue(file.publication().write(1, new UnsafeBuffer(new byte[100]), 0, 100));
            for (int i = 0; file.state() == ClientFileDescriptor.STATE_ATTACHED; i++)
            {
                assertTrue(i <= TIMEOUT_NS / STEP_NS + 1, "The silent client did not time out.");
                other.heartbeatMs(other.heartbeatMs() + 1);
                nowNs += STEP_NS;
                registry.checkHeartbeats(nowNs);
            }
            registry.sweep();

            assertEquals(ClientFileDescriptor.STATE_CLOSED, file.state());
            assertEquals(ClientPort.CLOSED_TIMED_OUT, file.reason());
            assertEquals(1, engine.published.size());
            assertEquals(1, engine.counters.get(CounterDescriptor.CLIENT_TIMEOUTS));
            assertFalse(Files.exists(directory.resolve("client-1.dat")));
            assertEquals(ClientFileDescriptor.STATE_ATTACHED, other.state());
        }
    }

    @Test
    void shouldKeepClientWhoseClockJumps() throws IOException
    {
        try (ClientFile file = attach(1))
        {
            advanceTime(file, last -> last + 100);
            advanceTime(file, last -> last - 86_400_000);
            advanceTime(file, last -> ~last);
            advanceTime(file, last -> last == 0 ? Long.MIN_VALUE : 0);

            assertEquals(ClientFileDescriptor.STATE_ATTACHED, file.state());
        }
    }

    @Test
    void shouldNotTimeOutClientAfterEnginePause() throws IOException
    {
        try (ClientFile file = attach(1))
        {
            registry.checkHeartbeats(nowNs);
            nowNs += 1_000 * TIMEOUT_NS;
            registry.checkHeartbeats(nowNs);
            registry.checkHeartbeats(nowNs + STEP_NS);

            assertEquals(ClientFileDescriptor.STATE_ATTACHED, file.state());
            assertEquals(0, engine.counters.get(CounterDescriptor.CLIENT_TIMEOUTS));
        }
    }

    @Test
    void shouldNotTimeOutDetachingClient() throws IOException
    {
        final ClientRegistry other = engine.newRegistry(new ProtocolAgent(
            engine,
            () -> 1,
            port -> true,
            id -> true,
            id ->
            {
                throw new AssertionError("A detaching client must not time out.");
            },
            () -> {},
            () -> true,
            () -> Long.MAX_VALUE));
        try (ClientFile leaving = create(2))
        {
            command.putLong(CommandDescriptor.CLIENT_ID_OFFSET, 2);
            other.onMessage(CommandDescriptor.ATTACH_TYPE_ID, command, 0, CommandDescriptor.LENGTH);
            leaving.detach();
            other.sweep();
            for (int i = 0; i < 1_000; i++)
            {
                nowNs += STEP_NS;
                other.checkHeartbeats(nowNs);
            }
            assertEquals(
                ClientFileDescriptor.STATE_ATTACHED, leaving.state(),
                "Only the protocol agent may close a detaching client.");
            other.close();
        }
        assertEquals(0, engine.counters.get(CounterDescriptor.CLIENT_TIMEOUTS));
    }

    @Test
    void shouldCountAndReportInvalidCommands() throws IOException
    {
        try (ClientFile file = attach(1))
        {
            command(CommandDescriptor.ATTACH_TYPE_ID, 1);
            command(77, 1);
            registry.onMessage(CommandDescriptor.ATTACH_TYPE_ID, command, 0, CommandDescriptor.LENGTH - 1);

            assertEquals(3, engine.counters.get(CounterDescriptor.CLIENTS_REJECTED));
            assertEquals(2, engine.errors.size(), "The unknown commands are one episode.");
            assertEquals(ClientFileDescriptor.STATE_ATTACHED, file.state());
        }
    }

    @Test
    void shouldNotFillErrorLogWithInvalidCommands() throws IOException
    {
        for (int i = 0; i < 1_000; i++)
        {
            Files.createFile(directory.resolve(ClientFileDescriptor.fileName(1_000 + i)));
            command(CommandDescriptor.ATTACH_TYPE_ID, 1_000 + i);
            command(1_000 + i, i);
            registry.onMessage(1_000 + i, command, 0, CommandDescriptor.LENGTH - 1);
        }
        engine.resources.conditions().onError(new IOException("something else"));

        final List<String> logged = new ArrayList<>();
        ErrorLogReader.read(engine.file.errorLog(), (count, firstMs, lastMs, text) -> logged.add(text));
        assertTrue(logged.stream().anyMatch(text -> text.contains("something else")), logged.size() + " errors");
        assertTrue(
            logged.stream().anyMatch(text -> text.contains("client-1000.dat")),
            "The first rejection must be logged in detail.");
        assertEquals(3_000, engine.counters.get(CounterDescriptor.CLIENTS_REJECTED));
        assertEquals(Conditions.MAX_ROWS_PER_CODE + 2, engine.errors.size());
    }

    @Test
    void shouldReportRejectionReasonToClient() throws IOException
    {
        try (ClientFile file = create(1))
        {
            write(1, ClientFileDescriptor.VERSION_OFFSET, 99);
            command(CommandDescriptor.ATTACH_TYPE_ID, 1);

            assertEquals(ClientFileDescriptor.STATE_REJECTED, file.state());
            assertEquals(ClientFileDescriptor.REJECTED_INVALID, file.reason());
        }

        Files.write(directory.resolve("client-2.dat"), new byte[100]);
        command(CommandDescriptor.ATTACH_TYPE_ID, 2);
        command(CommandDescriptor.ATTACH_TYPE_ID, 3);
        assertEquals(100, Files.size(directory.resolve("client-2.dat")));
        assertEquals(3, engine.counters.get(CounterDescriptor.CLIENTS_REJECTED));
        assertEquals(2, engine.errors.size(), "A client without a file has timed out, which is no error.");

        engine.maxClients = 0;
        try (ClientFile tooMany = attach(4))
        {
            assertEquals(ClientFileDescriptor.REJECTED_TOO_MANY, tooMany.reason());
        }

        registry.leave();
        try (ClientFile late = attach(5))
        {
            assertEquals(ClientFileDescriptor.REJECTED_CLOSING, late.reason());
        }
        assertEquals(5, engine.counters.get(CounterDescriptor.CLIENTS_REJECTED));
    }

    @Test
    void shouldSurviveCorruptClientHeader() throws IOException
    {
        Seeded.run(300, random ->
        {
            final long id = random.nextLong(1, Long.MAX_VALUE);
            try (ClientFile file = create(id))
            {
                final int count = random.nextInt(1, 5);
                for (int i = 0; i < count; i++)
                {
                    final int offset = random.nextInt(4) == 0 ?
                        random.nextInt(4_096) & ~3 : random.nextInt(ClientFileDescriptor.STATE_OFFSET) & ~3;
                    write(id, offset, random.nextBoolean() ? random.nextInt() : random.nextInt(-2, 300));
                }
                command(CommandDescriptor.ATTACH_TYPE_ID, id);
                for (final ClientPort port : engine.ports)
                {
                    assertTrue(port.topics() == null || port.topics().length <= ClientFileDescriptor.MAX_TOPICS);
                }
                registry.checkHeartbeats(nowNs += STEP_NS);
                registry.collectCounters();
                file.detach();
                registry.sweep();
                file.delete();
            }
            catch (final IOException ex)
            {
                throw new AssertionError(ex);
            }
        });

        final long rejectedCount = engine.counters.get(CounterDescriptor.CLIENTS_REJECTED);
        assertTrue(rejectedCount > 100, "Too few corrupt headers were rejected: " + rejectedCount);
        assertTrue(rejectedCount < 300, "Every modified header was rejected.");
    }

    private void write(final long id, final int offset, final int value)
    {
        try (RandomAccessFile file =
            new RandomAccessFile(directory.resolve(ClientFileDescriptor.fileName(id)).toFile(), "rw"))
        {
            file.seek(offset);
            file.writeInt(Integer.reverseBytes(value));
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }
}
