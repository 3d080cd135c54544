package io.hearsay.internal.core.node;

import java.util.Objects;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Everything outside the protocol that the agent of a node works with.
 *
 * @param nodeId       64 random bits, new at every start.
 * @param transport    closed by the agent.
 * @param protection   closed by the agent.
 * @param nanoClock    read once per duty cycle.
 * @param epochClock   read once per duty cycle.
 * @param random       used by this agent alone.
 * @param settings     concluded.
 * @param errorHandler notified of what an operator should know, never of a single bad packet.
 * @param logMemory    zeroed memory for the message log, of the configured length and its trailer; null if the agent
 *                     allocates its own.
 * @param tableMemory  memory for the table, zeroed or of a former life of the node; null if the agent allocates it.
 * @param journal      keeps messages longer than memory does; null for none. It must not have restored anything yet,
 *                     and is not closed by the agent.
 * @param proof        proves where messages come from; null if every holder of a key may speak for every node.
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
    ErrorHandler errorHandler,
    UnsafeBuffer logMemory,
    UnsafeBuffer tableMemory,
    MessageJournal journal,
    OriginAuthenticator proof)
{
    /** Without a journal and proofs of origin, and with a log in the agent's own memory. */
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
            errorHandler,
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
        Objects.requireNonNull(errorHandler, "errorHandler");
    }
}
