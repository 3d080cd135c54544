package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.simnet.SimulatedClock;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Predicts where a node's receive window for each origin must start: at the lowest sequence that was received or
 * advertised shortly after the origin first appeared. The oracle uses only the received datagrams and the node's clock,
 * so it is independent of the engine's state.
 */
final class BaseOracle
{
    private static final long NEVER = Long.MIN_VALUE;

    private final SimulatedClock clock;
    private final long openNs;
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private final Long2LongHashMap firstNs = new Long2LongHashMap(NEVER);
    private final Long2LongHashMap lowest = new Long2LongHashMap(Long.MAX_VALUE);

    BaseOracle(final SimulatedClock clock, final long openNs)
    {
        this.clock = clock;
        this.openNs = openNs;
    }

    /** Records a datagram that the node received. */
    void onPacket(final byte[] packet)
    {
        final int end = ClearProtection.endOfBody(packet);
        if (end <= PacketFlyweight.BODY_OFFSET)
        {
            return;
        }

        view.wrap(packet);
        final byte type = PacketFlyweight.type(view, 0);
        if (type == PacketFlyweight.PULL_SYNC)
        {
            for (int at = PacketFlyweight.BODY_OFFSET; at + RangeFlyweight.LENGTH <= end; at += RangeFlyweight.LENGTH)
            {
                onSequence(packet, RangeFlyweight.origin(view, at), RangeFlyweight.first(view, at));
            }
        }
        else if (PacketFlyweight.hasBatches(type))
        {
            onBatches(packet, end);
        }
    }

    /**
     * Returns the lowest sequence seen before the start of the origin's receive window became fixed, or the default
     * value if the origin is unknown.
     */
    long lowest(final long origin, final long defaultValue)
    {
        return firstNs.containsKey(origin) ? lowest.get(origin) : defaultValue;
    }

    private void onBatches(final byte[] packet, final int end)
    {
        int at = PacketFlyweight.BODY_OFFSET;
        while (at >= 0 && at < end)
        {
            final int batchEnd = PacketValidator.endOfBatch(view, at, end);
            if (batchEnd >= 0)
            {
                onSequence(packet, BatchFlyweight.origin(view, at), BatchFlyweight.firstSequence(view, at));
            }
            at = batchEnd;
        }
    }

    private void onSequence(final byte[] packet, final long origin, final long sequence)
    {
        if (sequence >= lowest.get(origin) || !ClearProtection.isIntact(packet))
        {
            return;
        }

        final long nowNs = clock.nanoTime();
        if (!firstNs.containsKey(origin))
        {
            firstNs.put(origin, nowNs);
        }
        if (nowNs - firstNs.get(origin) < openNs)
        {
            lowest.put(origin, sequence);
        }
    }
}
