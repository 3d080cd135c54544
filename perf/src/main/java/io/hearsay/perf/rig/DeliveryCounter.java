package io.hearsay.perf.rig;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.HdrHistogram.Histogram;

/**
 * Deliveries of one publisher's messages on one node: a bit per message, so that losses and duplicates are exact. One
 * thread delivers. Another one prepares it while nothing is in flight, and reads it after the last delivery; only
 * {@link #received()} may be read at any time. Allocates nothing while it counts.
 */
final class DeliveryCounter
{
    private static final long MAX_LATENCY_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int DIGITS = 3;

    private final Histogram latencies = newHistogram();
    private final AtomicLong received = new AtomicLong();
    private final long[] seen;
    private volatile int measurement = -1;
    private long sampleMask;
    private long duplicates;

    DeliveryCounter(final int capacity)
    {
        seen = new long[(capacity - 1 >>> 6) + 1];
    }

    static Histogram newHistogram()
    {
        return new Histogram(MAX_LATENCY_NS, DIGITS);
    }

    /** Start a measurement. Latencies are recorded of messages whose sequence has no bit in common with the mask. */
    void prepare(final int number, final long mask)
    {
        latencies.reset();
        Arrays.fill(seen, 0);
        sampleMask = mask;
        duplicates = 0;
        received.set(0);
        measurement = number;
    }

    void onMessage(final long identity, final long dueNs)
    {
        final long sequence = MessageHeader.sequence(identity);
        if (MessageHeader.measurement(identity) != measurement || sequence >= (long)seen.length << 6)
        {
            // It is late: the measurement before has counted it as lost.
            return;
        }

        final int index = (int)(sequence >>> 6);
        final long bit = 1L << sequence;
        if ((seen[index] & bit) != 0)
        {
            duplicates++;
            return;
        }

        seen[index] |= bit;
        if ((sequence & sampleMask) == 0)
        {
            latencies.recordValue(Math.max(0, Math.min(MAX_LATENCY_NS, System.nanoTime() - dueNs)));
        }
        received.lazySet(received.get() + 1);
    }

    /** Different messages delivered so far. Any thread. */
    long received()
    {
        return received.get();
    }

    long duplicates()
    {
        return duplicates;
    }

    Histogram latencies()
    {
        return latencies;
    }

    /** Clear the bits of all messages that were not delivered here. */
    void retain(final long[] everywhere)
    {
        for (int i = 0; i < everywhere.length; i++)
        {
            everywhere[i] &= seen[i];
        }
    }
}
