package io.hearsay.internal.core.agent;

import java.util.Objects;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.TableMemory;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The external dependencies of a gossip agent: network, encryption, clocks, randomness, configuration and storage.
 *
 * @param nodeId a random 64-bit node ID, which must be different at every start.
 * @param transport the datagram transport, which the agent closes.
 * @param protection the packet encryption, which the agent closes.
 * @param nanoClock the monotonic clock, read once per duty cycle and per received datagram. It must not be cached.
 * @param epochClock the wall clock, read once per duty cycle.
 * @param random a random generator for the exclusive use of the agent.
 * @param settings the engine options, on which <code>conclude()</code> must have been called.
 * @param counters the counters that the agent updates.
 * @param conditions receives problems that need an operator's attention. Individual invalid packets are only counted.
 * @param logMemory zeroed memory for the message log, or null to let the agent allocate it.
 * @param tableMemory memory for the replicated tables, or null to let the agent allocate it.
 * @param journal persistent message storage, or null. The agent restores from the journal but does not close it.
 * @param authenticator signs and verifies broadcasts, or is null if they are not signed.
 */
public record GossipContext(
    long nodeId,
    PacketTransport transport,
    PacketProtection protection,
    NanoClock nanoClock,
    EpochMicroClock epochClock,
    RandomGenerator random,
    Settings settings,
    EngineCounters counters,
    Conditions conditions,
    UnsafeBuffer logMemory,
    TableMemory tableMemory,
    MessageJournal journal,
    OriginAuthenticator authenticator)
{
    /**
     * Creates a context with journaling and publisher authentication disabled. The protocol agent will allocate its own
     * memory for the message log and the replicated table.
     */
    public GossipContext(
        final long nodeId,
        final PacketTransport transport,
        final PacketProtection protection,
        final NanoClock nanoClock,
        final EpochMicroClock epochClock,
        final RandomGenerator random,
        final Settings settings,
        final EngineCounters counters,
        final ErrorHandler errorHandler)
    {
        this(
            nodeId,
            transport,
            protection,
            nanoClock,
            epochClock,
            random,
            settings,
            counters,
            new Conditions(errorHandler, nanoClock, () -> epochClock.microTime() / 1_000),
            null,
            null,
            null,
            null);
    }

    public GossipContext
    {
        Objects.requireNonNull(transport, "transport");
        Objects.requireNonNull(protection, "protection");
        Objects.requireNonNull(nanoClock, "nanoClock");
        Objects.requireNonNull(epochClock, "epochClock");
        Objects.requireNonNull(random, "random");
        Objects.requireNonNull(settings, "settings");
        Objects.requireNonNull(counters, "counters");
        Objects.requireNonNull(conditions, "conditions");
    }
}
