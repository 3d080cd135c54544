package io.hearsay.perf.rig;

import io.hearsay.perf.baselines.Product;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The benchmark application of one node, which polls for messages and offers messages on schedule. A control thread
 * starts each measurement and reads the number of accepted offers. The duty cycle does not allocate.
 */
final class Publisher implements Agent
{
    /** At maximum throughput, only every 256th latency is sampled, because reading the clock is expensive. */
    static final long LATENCY_SAMPLE_MASK = 255;

    private static final int BURST = 64;

    private final Product system;
    private final int node;
    private final UnsafeBuffer message;
    private volatile Job job;
    private Job current;
    private long sequence;

    Publisher(final Product system, final int node, final int size)
    {
        this.system = system;
        this.node = node;
        message = new UnsafeBuffer(new byte[size]);
    }

    /** A request to publish for one measurement, and its result. */
    static final class Job
    {
        private final int measurement;
        private final Pacing pacing;
        private volatile long offered = -1;

        Job(final int measurement, final Pacing pacing)
        {
            this.measurement = measurement;
            this.pacing = pacing;
        }

        /** Returns the number of accepted offers, or -1 while publishing is in progress. Thread-safe. */
        long offered()
        {
            return offered;
        }
    }

    /** Starts publishing for a new measurement. The previous measurement must have finished. Thread-safe. */
    void publish(final Job next)
    {
        job = next;
    }

    @Override
    public int doWork()
    {
        final int work = system.poll(node);
        final Job next = job;
        if (next != current)
        {
            current = next;
            sequence = 0;
        }

        return work + (current != null && current.offered < 0 ? offer(current.pacing) : 0);
    }

    private int offer(final Pacing pacing)
    {
        final long nowNs = System.nanoTime();
        int count = 0;
        while (count < BURST && pacing.isDue(sequence, nowNs))
        {
            MessageHeader.write(
                message, dueNs(pacing, nowNs), MessageHeader.identity(current.measurement, node, sequence));
            if (!system.offer(node, message, message.capacity()))
            {
                break;
            }
            sequence++;
            count++;
        }

        final boolean isOver = pacing.isFinished(sequence, nowNs);
        if ((isOver || pacing.rate() != Pacing.UNTHROTTLED) && system.flush(node) && isOver)
        {
            current.offered = sequence;
        }

        return count;
    }

    private long dueNs(final Pacing pacing, final long nowNs)
    {
        if (pacing.isPaced())
        {
            return pacing.dueNs(sequence);
        }

        return (sequence & LATENCY_SAMPLE_MASK) == 0 ? System.nanoTime() : nowNs;
    }

    @Override
    public String roleName()
    {
        return "application-" + node;
    }
}
