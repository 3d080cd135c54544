package io.hearsay.system.check;

import java.util.EnumSet;
import java.util.Set;

/**
 * An injected fault. A graceful start or stop is not a fault, and neither is traffic at any rate.
 *
 * @param kind what has failed.
 * @param nodes the affected processes. An empty set stands for all processes.
 * @param period the duration of the fault.
 * @param amountNs the error of a wrong clock, a slow listener's time per message, or the longest time by which a
 *     {@linkplain #SLOWDOWNS slowdown} can delay a small message. It is 0 for other kinds.
 * @param target the topic or endpoint that a faulty callback or client reads, or else its name. It is empty for other
 *     kinds.
 */
public record Fault(Kind kind, Set<NodeHistory> nodes, Interval period, long amountNs, String target)
{
    public enum Kind
    {
        /** The nodes and all others cannot communicate in at least one direction. */
        PARTITION,
        /** Two nodes cannot communicate in at least one direction, but can both reach the others. */
        BROKEN_LINK,
        /** The node loses more packets than its transport can tolerate. Unlike in a partition, some arrive. */
        HEAVY_LOSS,
        PAUSE,
        LOW_MTU,
        /** The path MTU is below the minimum that the protocol requires. */
        UNSUPPORTED_MTU,
        FULL_SEND_BUFFER,
        NEW_ADDRESS,
        /** Replay protection rejects the node's packets, because its clock differs too much. */
        EXCESSIVE_SKEW,

        /** The running processes and those that have just ended exceed the reduced peer table of the others. */
        FULL_PEER_TABLE,
        /** More processes have run than the reduced sender table of the others can hold. */
        FULL_SENDER_TABLE,

        SLOW_LINK,
        SLOW_CPU,
        /** Links have a long delay, or lose, reorder or corrupt datagrams. */
        POOR_NETWORK,
        /** The node drops the pushes that it should relay, or receives no multicast. */
        LOST_PUSHES,

        CRASH,
        /** The clock has stepped, so the node continues under a new ID and its old ID is declared failed. */
        CLOCK_STEP,
        WRONG_CLOCK,
        GARBAGE,

        /** Timers fire late, so that a long period is faster to simulate. */
        LATE_TIMERS,
        /** The node publishes to a topic that the authorization rules of the others forbid. */
        UNAUTHORIZED_PUBLISHER,
        /** More streams exist than a reduced origin table can hold, so streams are evicted with their messages. */
        FULL_ORIGIN_TABLE,

        /** A listener takes long for each message, but keeps returning. */
        SLOW_LISTENER,
        /** A callback does not return, or a polling client does not poll. */
        BLOCKED_READER,
        /** A callback that is not a reader, such as a dependent stage or the error handler, does not return. */
        BLOCKED_STAGE,
        /** A callback waits for a response. */
        WAITING_CALLBACK,
        THROWING_CALLBACK,
        /** Some or all calls of a durable consumer fail, which must not affect anything else. */
        FAILING_CONSUMER,

        FULL_DISK,
        HUNG_DISK,
        /** The node has crashed, and its disk has lost the writes that were not synced. */
        POWER_FAILURE
    }

    /** The faults that can prevent two running nodes from communicating. */
    static final Set<Kind> OUTAGES = EnumSet.range(Kind.PARTITION, Kind.FULL_SENDER_TABLE);
    /** The faults that delay messages by a bounded time. */
    static final Set<Kind> SLOWDOWNS = EnumSet.range(Kind.SLOW_LINK, Kind.LOST_PUSHES);
    /** The faults that delay an application's readers. */
    static final Set<Kind> SLOW_READERS = EnumSet.of(Kind.SLOW_LISTENER, Kind.BLOCKED_READER, Kind.WAITING_CALLBACK);
    static final Set<Kind> DISK_FAULTS = EnumSet.of(Kind.FULL_DISK, Kind.HUNG_DISK);

    static final int QUEUED_FLOWS = 4;

    /** The bytes that may precede a small message: a few flows, each without a backlog. */
    private static final int SHORT_QUEUE_LENGTH = QUEUED_FLOWS * Load.BACKLOG_LENGTH;

    public Fault(final Kind kind, final Set<NodeHistory> nodes, final Interval period)
    {
        this(kind, nodes, period, 0, "");
    }

    /** Returns the delay of a small message on a link that loses datagrams, whose repairs can need several timeouts. */
    public static long lossDelayNs(final double loss)
    {
        if (loss == 0)
        {
            return 0;
        }
        return (loss <= 0.05 ? 1 : 4) * Timeouts.SECOND_NS;
    }

    /** Returns the delay of a small message behind a short send queue and the queue of a slow link. */
    public static long linkDelayNs(final long bitsPerSecond, final long queueLength)
    {
        return Byte.SIZE * (SHORT_QUEUE_LENGTH + queueLength) * Timeouts.SECOND_NS / bitsPerSecond;
    }

    /** Returns true if the fault affects the communication of a node with at least one other node. */
    boolean affects(final NodeHistory node)
    {
        return kind == Kind.PARTITION || nodes.isEmpty() || nodes.contains(node);
    }

    /** Returns true if the fault affects one of two nodes, or the path between them. */
    boolean affects(final NodeHistory first, final NodeHistory second)
    {
        return switch (kind)
        {
            case PARTITION -> nodes.contains(first) != nodes.contains(second);
            case BROKEN_LINK -> first != second && nodes.contains(first) && nodes.contains(second);
            default -> affects(first) || affects(second);
        };
    }
}
