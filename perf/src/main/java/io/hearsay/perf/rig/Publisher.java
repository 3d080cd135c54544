package io.hearsay.perf.rig;

import io.hearsay.perf.baselines.LoadSystem;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The application of a node: polls, and offers messages as they are due. Another thread orders measurements and reads
 * how many messages were accepted. Allocates nothing in its cycle.
 */
final class Publisher implements Agent
{
    /** A flood records one latency in 256: reading the clock for every message would be a good part of the work. */
    static final long FLOOD_SAMPLE_MASK = 255;

    private static final int BURST = 64;

    private final LoadSystem system;
    private final DeliveryTracker ledger;
    private final int node;
    private final UnsafeBuffer message;
    private volatile Order order;
    private Order current;
    private long sequence;

    Publisher(final LoadSystem system, final DeliveryTracker ledger, final int node, final int size)
    {
        this.system = system;
        this.ledger = ledger;
        this.node = node;
        message = new UnsafeBuffer(new byte[size]);
    }

    /** A measurement, and the number of messages that were accepted in it. */
    static final class Order
    {
        private final int measurement;
        private final Pacing pacing;
        private volatile long offered = -1;

        Order(final int measurement, final Pacing pacing)
        {
            this.measurement = measurement;
            this.pacing = pacing;
        }

        /** Messages that were accepted, -1 until all are. Any thread. */
        long offered()
        {
            return offered;
        }
    }

    /** Publish. The measurement before is over. Any thread. */
    void publish(final Order next)
    {
        order = next;
    }

    @Override
    public int doWork()
    {
        final int work = system.poll(node);
        final Order next = order;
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
        while (count < BURST && pacing.isDue(sequence, nowNs) && isMyTurn(pacing))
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

        final boolean isOver = pacing.isOver(sequence, nowNs);
        if ((isOver || pacing.rate() != Pacing.FLOOD) && system.flush(node) && isOver)
        {
            current.offered = sequence;
        }

        return count;
    }

    private boolean isMyTurn(final Pacing pacing)
    {
        return pacing.rate() != Pacing.PING_PONG || ledger.received(node) == sequence + node;
    }

    private long dueNs(final Pacing pacing, final long nowNs)
    {
        if (pacing.isPaced())
        {
            return pacing.dueNs(sequence);
        }

        return (sequence & FLOOD_SAMPLE_MASK) == 0 ? System.nanoTime() : nowNs;
    }

    @Override
    public String roleName()
    {
        return "application-" + node;
    }
}
