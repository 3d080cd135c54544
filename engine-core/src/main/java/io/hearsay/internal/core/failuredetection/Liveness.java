package io.hearsay.internal.core.failuredetection;

/**
 * State that the {@link FailureDetector} keeps for one peer. The peer class inherits this state instead of referencing
 * it, to avoid a second object per peer.
 *
 * @param <P> the subclass that represents a peer.
 */
public abstract class Liveness<P extends Liveness<P>>
{
    private long lastSeenNs;
    private long probedNs;
    private short unackedProbes;

    private boolean isSuspected;
    /** The number of reports against the peer since its last packet. */
    private byte reportCount;
    private boolean wasNeighbor;
    /**
     * The total time, in microseconds, that this node has waited for probe ACKs since it last received a packet from
     * the peer.
     */
    private int waitedUs;
    private Queue<P> queue;
    private P previous;
    private P next;

    public long lastSeenNs()
    {
        return lastSeenNs;
    }

    public int unackedProbes()
    {
        return unackedProbes;
    }

    /** Returns true if the peer was a neighbor when it was last probed as a suspect. */
    public final boolean wasNeighbor()
    {
        return wasNeighbor;
    }

    final void wasNeighbor(final boolean value)
    {
        wasNeighbor = value;
    }

    /** Records that an authenticated packet arrived from the peer. */
    protected final void markSeen(final long nowNs)
    {
        lastSeenNs = nowNs;
        unackedProbes = 0;
        waitedUs = 0;
        reportCount = 0;
    }

    /** Ends the monitoring of a peer that is not a neighbor. */
    public final void clearSuspicion()
    {
        isSuspected = false;
    }

    final boolean isSuspected()
    {
        return isSuspected;
    }

    final void markSuspected()
    {
        isSuspected = true;
    }

    final int reportCount()
    {
        return reportCount;
    }

    final void countReport()
    {
        reportCount = (byte)Math.min(Byte.MAX_VALUE, reportCount + 1);
    }

    long probedNs()
    {
        return probedNs;
    }

    int waitedUs()
    {
        return waitedUs;
    }

    void restartProbeTimer(final long nowNs)
    {
        probedNs = nowNs;
    }

    void addWait(final int durationUs)
    {
        waitedUs += durationUs;
    }

    void countProbe()
    {
        unackedProbes++;
    }

    /** An intrusive FIFO queue of peers. A peer is in at most one queue, and moving a peer does not allocate. */
    static final class Queue<P extends Liveness<P>>
    {
        private P first;
        private P last;
        private int size;

        P first()
        {
            return first;
        }

        int size()
        {
            return size;
        }

        boolean contains(final Liveness<P> entry)
        {
            return entry.queue == this;
        }

        /** Moves a peer from its current queue, if any, to the end of this queue. */
        void addLast(final P peer)
        {
            final Liveness<P> entry = peer;

            remove(entry);
            entry.queue = this;
            entry.previous = last;
            final Liveness<P> tail = last;
            if (tail == null)
            {
                first = peer;
            }
            else
            {
                tail.next = peer;
            }
            last = peer;
            size++;
        }

        static <P extends Liveness<P>> void remove(final Liveness<P> entry)
        {
            final Queue<P> queue = entry.queue;
            if (queue == null)
            {
                return;
            }

            final Liveness<P> before = entry.previous;
            final Liveness<P> after = entry.next;
            if (before == null)
            {
                queue.first = entry.next;
            }
            else
            {
                before.next = entry.next;
            }
            if (after == null)
            {
                queue.last = entry.previous;
            }
            else
            {
                after.previous = entry.previous;
            }
            queue.size--;
            entry.queue = null;
            entry.previous = null;
            entry.next = null;
        }
    }
}
