package io.hearsay.perf.rig;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.HdrHistogram.Histogram;

/**
 * Tracks one publisher's messages on one node in a bitmap, to count losses and duplicates exactly and without
 * allocation. A single thread records deliveries. The control thread may reset or read the counter only while no
 * message is in flight, except that {@link #received()} is always safe.
 */
final class DeliveryCounter
{
    private static final long MAX_LATENCY_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int DIGITS = 3;
    private static final int MAX_SAMPLES = 1 << 16;

    private final Histogram latencies = newHistogram();
    private final AtomicLong received = new AtomicLong();
    private final long[] seen;
    private final long[] samples;
    private int samplesLength;
    private volatile int measurement = -1;
    private long sampleMask;
    private long duplicates;

    DeliveryCounter(final int capacity)
    {
        seen = new long[(capacity - 1 >>> 6) + 1];
        samples = new long[2 * Math.min(capacity, MAX_SAMPLES)];
    }

    static Histogram newHistogram()
    {
        return new Histogram(MAX_LATENCY_NS, DIGITS);
    }

    /** Starts a measurement. Latency is sampled for messages with {@code (sequence & mask) == 0}. */
    void prepare(final int number, final long mask)
    {
        latencies.reset();
        Arrays.fill(seen, 0);
        sampleMask = mask;
        samplesLength = 0;
        duplicates = 0;
        received.set(0);
        measurement = number;
    }

    void onMessage(final long identity, final long dueNs)
    {
        final long sequence = MessageHeader.sequence(identity);
        if (MessageHeader.measurement(identity) != measurement || sequence >= (long)seen.length << 6)
        {
            // This late message belongs to a previous measurement, which has already counted it as lost.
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
            final long latencyNs = Math.max(0, Math.min(MAX_LATENCY_NS, System.nanoTime() - dueNs));
            latencies.recordValue(latencyNs);
            if (samplesLength < samples.length)
            {
                samples[samplesLength++] = dueNs;
                samples[samplesLength++] = latencyNs;
            }
        }
        received.lazySet(received.get() + 1);
    }

    /** Returns the number of distinct messages delivered. Thread-safe. */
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

    /** Returns the scheduled time and the latency of each of the first 65,536 sampled messages. */
    long[] samples()
    {
        return Arrays.copyOf(samples, samplesLength);
    }

    /** Clears the bits of all messages that this node did not deliver. */
    void retain(final long[] deliveredToAll)
    {
        for (int i = 0; i < deliveredToAll.length; i++)
        {
            deliveredToAll[i] &= seen[i];
        }
    }
}
