package io.hearsay.internal.aeron;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

import io.hearsay.aeron.AeronBridgeCounter;

/**
 * The counter values of one bridge. Only the agent thread writes them, and any thread may read them.
 */
final class BridgeCounters
{
    private final AtomicLongArray values = new AtomicLongArray(AeronBridgeCounter.values().length);

    long get(final AeronBridgeCounter counter)
    {
        return values.getAcquire(counter.ordinal());
    }

    Map<AeronBridgeCounter, Long> snapshot()
    {
        final Map<AeronBridgeCounter, Long> snapshot = new EnumMap<>(AeronBridgeCounter.class);
        for (final AeronBridgeCounter counter : AeronBridgeCounter.values())
        {
            snapshot.put(counter, get(counter));
        }
        return snapshot;
    }

    void increment(final AeronBridgeCounter counter)
    {
        final int index = counter.ordinal();
        values.setRelease(index, values.getPlain(index) + 1);
    }
}
