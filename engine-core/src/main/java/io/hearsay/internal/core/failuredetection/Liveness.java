package io.hearsay.internal.core.failuredetection;

/**
 * State that the {@link FailureDetector} keeps for one peer.
 *
 * @param <P> the type that represents a peer.
 */
public final class Liveness<P>
{
    private final P peer;
    private long lastSeenNs;
    private long probedNs;
    private byte unackedProbes;
    /** Total time that this node has waited for probe ACKs since the last packet from the peer. */
    private int waitedUs;
    private Queue<P> queue;
    private Liveness<P> previous;
    private Liveness<P> next;

    public Liveness(final P peer)
    {
        this.peer = peer;
    }

    public long lastSeenNs()
    {
        return lastSeenNs;
    }

    public int unackedProbes()
    {
        return unackedProbes;
    }

    /** Records that an authenticated packet arrived from the peer. */
    public void onPacket(final long nowNs)
    {
        lastSeenNs = nowNs;
        if (unackedProbes > 0)
        {
            unackedProbes = 0;
            waitedUs = 0;
        }
    }

    P peer()
    {
        return peer;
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
    static final class Queue<P>
    {
        private Liveness<P> first;
        private Liveness<P> last;
        private int size;

        Liveness<P> first()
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
        void addLast(final Liveness<P> entry)
        {
            remove(entry);
            entry.queue = this;
            entry.previous = last;
            if (last == null)
            {
                first = entry;
            }
            else
            {
                last.next = entry;
            }
            last = entry;
            size++;
        }

        static <P> void remove(final Liveness<P> entry)
        {
            final Queue<P> queue = entry.queue;
            if (queue == null)
            {
                return;
            }

            if (entry.previous == null)
            {
                queue.first = entry.next;
            }
            else
            {
                entry.previous.next = entry.next;
            }
            if (entry.next == null)
            {
                queue.last = entry.previous;
            }
            else
            {
                entry.next.previous = entry.previous;
            }
            queue.size--;
            entry.queue = null;
            entry.previous = null;
            entry.next = null;
        }
    }
}
