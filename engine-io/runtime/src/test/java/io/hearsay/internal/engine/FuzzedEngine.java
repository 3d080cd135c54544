package io.hearsay.internal.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.agent.GossipContext;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.keys.KeyFiles;
import io.hearsay.internal.keys.KeyRotation;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.ClientFileDescriptor;
import io.hearsay.internal.shm.ClientInfo;
import io.hearsay.internal.shm.CommandDescriptor;
import io.hearsay.internal.shm.EngineDirectory;
import io.hearsay.internal.shm.EngineFile;
import io.hearsay.internal.shm.EngineInfo;
import io.hearsay.internal.shm.FuzzedFile;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * An engine with real files, a virtual clock and one well-behaved client. It is reused across fuzz inputs, because its
 * files are expensive to create. Not thread-safe.
 */
final class FuzzedEngine
{
    static final int RING_LENGTH = 64 * 1024;

    private static final long HONEST_ID = 0x5EED_CAFE_F00D_1234L;
    private static final long LIVENESS_NS = TimeUnit.SECONDS.toNanos(10);

    final EngineFile file;
    final Path directory;
    private final EngineAgent agent;
    private final EngineCounters counters;
    private final ClientFile honest;
    private final List<Throwable> errors = new ArrayList<>();
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[16 * 1024]);
    private long nowNs = 1L << 60;
    private long lastClientId = 1;
    private int received;

    FuzzedEngine()
    {
        try
        {
            directory = FuzzedFile.newDirectory().resolve("engine");
            final EngineDirectory claimed = EngineDirectory.claim(directory);
            file = EngineFile.create(directory, new EngineInfo(
                1, 1, 42, LIVENESS_NS, RING_LENGTH, RING_LENGTH, 4, 4));
            counters = new EngineCounters(
                new CountersManager(file.metadata(), file.values()), file.fields(), file.status(), 4, 4);
            final CounterReader counterReader = new CounterReader(counters, file);
            final EngineErrors log = new EngineErrors(file.errorLog(), counterReader, errors::add);
            final EngineClock clock = new EngineClock(() -> nowNs, () -> nowNs / 1_000_000);
            final Settings settings = new Settings()
                .set(EngineOption.LOG_LENGTH, 64 * 1024).set(EngineOption.MAX_CLIENTS, 4).conclude();
            final GossipAgent gossip = new GossipAgent(new GossipContext(
                42, new FakeTransport(), new PassThroughProtection(), clock, clock, new SplittableRandom(1), settings,
                counters, log), TestMembers.LOCAL);
            final KeyRotation keys = new KeyRotation(
                new ClusterProtection().key(ClusterKey.take(new byte[ClusterKey.LENGTH])).build(),
                new KeyFiles(List.of(), ""), file.keyTable(), new Conditions(log, clock, clock::milliTime));
            final EngineResources resources =
                new EngineResources(claimed, file, counters, counterReader, log,
                    new Conditions(log, clock, clock::milliTime), clock, null, null, null, 0, 1);
            agent = new EngineAgent(
                resources, gossip, keys, new Wakeups(resources, null, () -> 0, Host.REAL), "fuzzed", Long.MAX_VALUE);
            honest = ClientFile.create(directory, clientInfo(HONEST_ID, ClientFileDescriptor.FLAG_LOCAL, null));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        command(CommandDescriptor.ATTACH_TYPE_ID, HONEST_ID);
        step(1);
        assertEquals(ClientFileDescriptor.STATE_ATTACHED, honest.state());
    }

    static ClientInfo clientInfo(final long id, final int flags, final int[] topics)
    {
        return new ClientInfo(id, 1, RING_LENGTH, RING_LENGTH, flags, topics);
    }

    long newClientId()
    {
        return ++lastClientId;
    }

    /** Advances the clock, runs one duty cycle, and checks that only expected errors were reported. */
    void step(final long ns)
    {
        nowNs += ns;
        honest.heartbeatMs(nowNs);
        try
        {
            agent.doWork();
        }
        catch (final Exception ex)
        {
            throw new AssertionError("The duty cycle threw an exception.", ex);
        }
        honest.delivery().read(
            (typeId, buffer, index, length) -> received += DeliveryDescriptor.isBatch(typeId) ? 1 : 0);
        assertEquals(ClientFileDescriptor.STATE_ATTACHED, honest.state(), "The well-behaved client was closed.");
        for (final Throwable error : errors)
        {
            final String message = String.valueOf(error.getMessage());
            final boolean isExpected = error instanceof IOException || error instanceof IllegalArgumentException ||
                error instanceof IllegalStateException && message.matches(".*corrupt.*") ||
                error instanceof Warning warning && warning.code() == Warning.Code.ATTACH_FAILED ||
                message.startsWith("No other node "); // The engine has no peers, so it may report that it is isolated.
            if (!isExpected)
            {
                throw new AssertionError("The engine reported an unexpected error.", error);
            }
        }
        errors.clear();
    }

    boolean command(final int typeId, final byte[] bytes, final int length)
    {
        command.setMemory(0, length, (byte)0);
        command.putBytes(0, bytes, 0, Math.min(bytes.length, length));
        // Any process with access to the command ring can detach any client, so exclude the well-behaved client's ID.
        return command.getLong(CommandDescriptor.CLIENT_ID_OFFSET) != HONEST_ID && command(typeId, length);
    }

    boolean command(final int typeId, final long clientId)
    {
        command.putLong(CommandDescriptor.CLIENT_ID_OFFSET, clientId);
        return command(typeId, CommandDescriptor.LENGTH);
    }

    private boolean command(final int typeId, final int length)
    {
        try
        {
            return file.commands().write(typeId, command, 0, length);
        }
        catch (final IndexOutOfBoundsException | IllegalArgumentException ignore)
        {
            return false; // The ring is corrupt, or the message type is invalid.
        }
    }

    /** Asserts that the hostile client is removed, and that the existing client and a new client are both served. */
    void checkServes()
    {
        for (int i = 0; i < 2_000 && (i < 3 || counters.get(CounterDescriptor.CLIENTS) != 1); i++)
        {
            step(LIVENESS_NS / 8);
        }
        assertEquals(1, counters.get(CounterDescriptor.CLIENTS), "The hostile client is still attached.");

        received = 0;
        command.setMemory(0, 40, (byte)0);
        assertTrue(honest.publication().write(PublicationDescriptor.MESSAGE_TYPE_ID, command, 0, 40));
        final long id = newClientId();
        try (ClientFile next = ClientFile.create(directory, clientInfo(id, 0, null)))
        {
            for (int i = 0; i < 2_000 && next.state() == ClientFileDescriptor.STATE_NEW; i++)
            {
                if (i % 100 == 0)
                {
                    // Retry the command, because the engine may first have to reset a corrupt ring.
                    command(CommandDescriptor.ATTACH_TYPE_ID, id);
                }
                step(LIVENESS_NS / 50);
            }
            assertEquals(ClientFileDescriptor.STATE_ATTACHED, next.state(), "A new client could not attach.");
            next.detach();
            for (int i = 0; i < 200 && (i < 3 || next.state() != ClientFileDescriptor.STATE_CLOSED); i++)
            {
                step(LIVENESS_NS / 50);
            }
            assertEquals(1, received, "The well-behaved client did not receive its message.");
            assertEquals(ClientFileDescriptor.STATE_CLOSED, next.state());
            next.delete();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }
}
