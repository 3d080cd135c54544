package io.hearsay.internal.node.send;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.GossipClient;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.Mailbox;

/**
 * Feeds one publication ring from the queues of many flows by deficit round robin (Shreedhar and Varghese, SIGCOMM
 * 1995). A flow is a topic or a destination, and has state only while it has a backlog. Thread-safe.
 * <p>
 * The ring is FIFO, so it is kept as short as the engine's rate allows. A message goes straight into it while it is
 * short, and otherwise waits here. Both the publishing threads and the {@code Conductor} move waiting messages on. A
 * flow may queue a third of the unused budget, like a mailbox.
 */
public final class FairQueue
{
    /** The result of {@link #offer} if the message has been accepted, but is not in the ring yet. */
    static final long QUEUED = 0;

    private static final int QUANTUM = 2 * 1024;
    private static final int MIN_RING_LENGTH = 4 * 1024;
    private static final int MAX_RING_LENGTH = 256 * 1024;

    /** The ring holds as much as the engine reads in this time. */
    private static final long RING_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(4);
    private static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Host host;
    private final Ring ring;
    private final Runnable wakeFeeder;
    private final Map<Object, Flow> flows = new HashMap<>();
    private final Queue<Flow> turns = new ArrayDeque<>();
    private volatile long queuedLength;
    private volatile long expiryNs;
    private int size;
    private long position;
    private long limitPosition;
    private long ringLength = MIN_RING_LENGTH;
    private long sampleNs;
    private long samplePosition;
    private boolean isFlushing;
    private boolean isClosed;

    /** The state of the ring. */
    interface Ring
    {
        /** Returns the bytes that the queues may use. */
        long budget();

        boolean isConnected();

        /** Returns the position up to which the engine has read. */
        long consumerPosition();

        /** Returns true if the engine has no space for a flow. */
        boolean isCongested(Object flow);

        /** Receives the number of queued messages when the first is queued, and when any have moved to the ring. */
        default void onBacklog(final int count)
        {
        }
    }

    /** An outgoing message. Its methods are called under the queue's lock, and must not block. */
    public interface Outgoing
    {
        /** Writes the message to the ring, and returns the position after it or a negative result code. */
        long offer();

        /** Reports the result code if a queued message could not be written, or if the queue was closed. */
        default void onDropped(final long result)
        {
        }

        /** Reports that the deadline has passed in the queue. Returns true if the message must still be sent. */
        default boolean onExpired()
        {
            return true;
        }
    }

    private static final class Entry
    {
        private final Outgoing message;
        private final int length;
        private final long deadlineNs;
        private boolean isExpired;

        Entry(final Outgoing message, final int length, final long deadlineNs)
        {
            this.message = message;
            this.length = length;
            this.deadlineNs = deadlineNs;
        }
    }

    private static final class Flow
    {
        private final Object key;
        private final Queue<Entry> entries = new ArrayDeque<>(2);
        private long length;
        private long deficit = QUANTUM;

        Flow(final Object key)
        {
            this.key = key;
        }
    }

    /**
     * Creates an empty queue.
     *
     * @param wakeFeeder wakes the thread that calls {@link #doWork}, which must then also wait for space in the ring.
     */
    FairQueue(final Host host, final Ring ring, final Runnable wakeFeeder)
    {
        this.host = host;
        this.ring = ring;
        this.wakeFeeder = wakeFeeder;
        sampleNs = host.nanoTime();
    }

    /**
     * Writes a message to the ring or queues it.
     *
     * @param length     the length of the payload in bytes.
     * @param isResponse true if the flow may use twice its share, because the work has already been done.
     * @return the position after the message, {@link #QUEUED} or a negative result code.
     */
    synchronized long offer(
        final Object key, final int length, final long deadlineNs, final boolean isResponse, final Outgoing message)
    {
        if (isClosed)
        {
            return GossipClient.CLOSED;
        }

        feed();
        final Flow flow = flows.isEmpty() ? null : flows.get(key);
        if (flow == null && hasSpace() && !isCongested(key))
        {
            final long result = write(message);
            if (result != GossipClient.BACK_PRESSURED)
            {
                return result;
            }
        }
        if (isFull(flow, isResponse ? 2 : 1) || isFlushing && !isResponse)
        {
            return GossipClient.BACK_PRESSURED;
        }

        add(flow == null ? activate(key) : flow, new Entry(message, Mailbox.CALL_OVERHEAD + length, deadlineNs));
        return QUEUED;
    }

    /** Returns true if a flow has used up its share. */
    boolean isFull(final Object key)
    {
        if (!hasBacklog())
        {
            return false;
        }
        synchronized (this)
        {
            return isFull(flows.get(key), 1);
        }
    }

    /** Returns true if a flow has used up half of its share. */
    synchronized boolean isHalfFull(final Object key)
    {
        return hasBacklog() && isFull(flows.get(key), 0.5);
    }

    boolean hasBacklog()
    {
        return queuedLength > 0;
    }

    /** Moves messages to the ring and expires those that are overdue. Returns the number that were moved. */
    int doWork(final long nowNs)
    {
        if (!hasBacklog())
        {
            return 0;
        }
        synchronized (this)
        {
            if (nowNs - expiryNs >= 0)
            {
                expire(nowNs);
            }
            return feed();
        }
    }

    /** Returns the time until {@link #doWork} must be called, even if the engine frees no space. */
    long idleNs(final long nowNs)
    {
        return hasBacklog() ? expiryNs - nowNs : Long.MAX_VALUE;
    }

    /** Sets whether messages fill the ring instead of this queue, because a closing engine publishes only the ring. */
    synchronized void flush(final boolean isEnabled)
    {
        isFlushing = isEnabled;
        feed();
    }

    /** Drops the queued messages, and rejects further ones. Returns the number of dropped messages. */
    synchronized int close()
    {
        final int count = size;
        isClosed = true;
        turns.forEach(flow -> flow.entries.forEach(entry -> entry.message.onDropped(GossipClient.CLOSED)));
        turns.clear();
        flows.clear();
        queuedLength = 0;
        size = 0;
        return count;
    }

    private boolean isFull(final Flow flow, final double shares)
    {
        return 3 * (flow == null ? 0 : flow.length) >= shares * (ring.budget() - queuedLength);
    }

    private boolean isCongested(final Object key)
    {
        return !isFlushing && ring.isCongested(key);
    }

    private Flow activate(final Object key)
    {
        final Flow flow = new Flow(key);
        flows.put(key, flow);
        turns.add(flow);
        return flow;
    }

    private void add(final Flow flow, final Entry entry)
    {
        final boolean isEarliest = !hasBacklog() || entry.deadlineNs - expiryNs < 0;
        expiryNs = isEarliest ? entry.deadlineNs : expiryNs;
        flow.entries.add(entry);
        flow.length += entry.length;
        queuedLength += entry.length;
        if (++size == 1)
        {
            ring.onBacklog(size);
        }
        if (isEarliest)
        {
            wakeFeeder.run();
        }
    }

    private int feed()
    {
        int count = 0;
        int skippedCount = 0;
        while (skippedCount < turns.size() && hasSpace() && ring.isConnected())
        {
            final Flow flow = turns.element();
            final Entry entry = flow.entries.element();
            skippedCount = isCongested(flow.key) ? skippedCount + 1 : 0;
            if (skippedCount > 0 || flow.deficit < entry.length)
            {
                flow.deficit += skippedCount > 0 ? 0 : QUANTUM;
                turns.add(turns.remove());
                continue;
            }

            final long result = write(entry.message);
            if (result == GossipClient.BACK_PRESSURED)
            {
                break;
            }

            count++;
            flow.deficit -= entry.length;
            onRemoved(flow, flow.entries.remove());
            if (flow.entries.isEmpty())
            {
                flows.remove(turns.remove().key);
            }
            if (result < 0)
            {
                entry.message.onDropped(result);
            }
        }
        if (count > 0)
        {
            ring.onBacklog(size);
        }
        return count;
    }

    private long write(final Outgoing message)
    {
        final long result = message.offer();
        position = Math.max(position, result);
        return result;
    }

    private void onRemoved(final Flow flow, final Entry entry)
    {
        flow.length -= entry.length;
        queuedLength -= entry.length;
        size--;
    }

    /** The engine's position is read only at the limit, because the engine's thread keeps writing its cache line. */
    private boolean hasSpace()
    {
        if (position >= limitPosition && !isFlushing)
        {
            final long consumed = ring.consumerPosition();
            final long elapsedNs = host.nanoTime() - sampleNs;
            final long estimate = (long)((double)(consumed - samplePosition) * RING_DELAY_NS /
                Math.max(RING_DELAY_NS, elapsedNs));
            // An engine that empties the ring could have read more, so its rate says nothing about its capacity.
            ringLength = consumed >= position && hasBacklog() ? Math.min(MAX_RING_LENGTH, 2 * ringLength) :
                Math.max(estimate, elapsedNs < SAMPLE_NS ? ringLength : MIN_RING_LENGTH);
            if (elapsedNs >= SAMPLE_NS)
            {
                sampleNs += elapsedNs;
                samplePosition = consumed;
            }
            limitPosition = consumed + Math.min(ringLength, MAX_RING_LENGTH);
        }
        return position < limitPosition || isFlushing;
    }

    private void expire(final long nowNs)
    {
        long nextNs = Long.MAX_VALUE / 4;
        for (final Flow flow : turns)
        {
            for (int i = flow.entries.size(); i > 0; i--)
            {
                final Entry entry = flow.entries.remove();
                final boolean isDue = !entry.isExpired && nowNs - entry.deadlineNs >= 0;
                entry.isExpired |= isDue;
                nextNs = entry.isExpired ? nextNs : Math.min(nextNs, entry.deadlineNs - nowNs);
                if (isDue && !entry.message.onExpired())
                {
                    onRemoved(flow, entry);
                }
                else
                {
                    flow.entries.add(entry);
                }
            }
        }

        turns.removeIf(flow -> flow.entries.isEmpty());
        flows.values().removeIf(flow -> flow.entries.isEmpty());
        expiryNs = nowNs + Math.max(EXPIRY_INTERVAL_NS, nextNs);
    }
}
