package io.hearsay.internal.node;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import org.jspecify.annotations.NullMarked;

/** Tells a {@link WarmUp} when to leave the CPU to the application's node. Not thread-safe. */
@NullMarked
final class NodeTraffic
{
    static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** HotSpot optimizes a method after this many calls. */
    static final long WARM_COUNT = 5_000;

    private final LongSupplier messageCount;
    private long seenCount;
    private long quietNs;

    /** @param messageCount returns the messages and table records that the node has sent and received so far. */
    NodeTraffic(final LongSupplier messageCount, final long nowNs)
    {
        this.messageCount = messageCount;
        quietNs = nowNs;
    }

    /** Returns the time for which the warm-up must pause before it asks again, or 0 if the node is quiet. */
    long pollPauseNs(final long nowNs)
    {
        final long count = messageCount.getAsLong();
        if (count != seenCount)
        {
            seenCount = count;
            quietNs = nowNs + QUIET_NS;
        }

        return Math.max(0, quietNs - nowNs);
    }

    /** Returns true if the node's own traffic has made a warm-up unnecessary. */
    boolean isWarm()
    {
        return seenCount >= WARM_COUNT;
    }
}
