package io.hearsay.internal.core.origin;

import java.util.ArrayList;
import java.util.List;

/**
 * A bounded pool of holes (ranges of missing messages), shared by the receive windows of all origins.
 * <p>
 * Each hole has a 64-bit set of the peers that reported its messages as unavailable. Enough such reports cause the
 * messages to be declared lost. In a large cluster, several peers share a bit, and the bit is cleared when any of them
 * fails. Sharing can only undercount the reports, so it can delay the declaration of a loss but cannot cause a false
 * loss.
 */
public final class HolePool
{
    private final List<Hole> created = new ArrayList<>();
    private Hole free;
    private int freeCount;
    private int waitingCount;

    public HolePool(final int capacity)
    {
        freeCount = capacity;
    }

    /** Returns the number of origins whose ordered delivery is blocked by a missing message. */
    public int waitingCount()
    {
        return waitingCount;
    }

    void onWaiting(final int change)
    {
        waitingCount += change;
    }

    public int freeCount()
    {
        return freeCount;
    }

    void insertAfter(final Hole before, final long first, final long last, final long nowNs)
    {
        if (free == null)
        {
            free = new Hole();
            created.add(free);
        }

        final Hole hole = free;
        free = hole.next();
        freeCount--;
        hole.init(first, last, nowNs);
        hole.linkTo(before.next());
        before.linkTo(hole);
    }

    void removeAfter(final Hole before)
    {
        final Hole hole = before.next();
        before.linkTo(hole.next());
        hole.linkTo(free);
        free = hole;
        freeCount++;
    }

    /**
     * Removes a range of received messages from a hole (range of missing messages). The hole is the list element after
     * <code>before</code>. If some of its messages are still missing, restarts the timeout for declaring them lost.
     */
    void cutAfter(final Hole before, final long first, final long last, final long nowNs)
    {
        final Hole hole = before.next();
        if (hole.first() == first && hole.last() == last)
        {
            removeAfter(before);
            return;
        }

        hole.restartTimer(nowNs);
        if (hole.first() == first)
        {
            hole.startAt(last + 1);
        }
        else
        {
            if (hole.last() != last)
            {
                split(hole, last + 1);
            }
            hole.endAt(first - 1);
        }
    }

    /**
     * Splits a hole (a range of missing messages) in two. The second hole starts at sequence number <code>first</code>.
     */
    void split(final Hole hole, final long first)
    {
        insertAfter(hole, first, hole.last(), hole.sinceNs());
        hole.next().copyUnavailability(hole);
        hole.endAt(first - 1);
    }

    /**
     * Discards a peer's reports that it cannot provide missing messages. Called when the peer has failed or was
     * removed.
     */
    public void clearUnavailable(final int peerBit)
    {
        for (int i = 0; i < created.size(); i++)
        {
            created.get(i).clearUnavailable(peerBit, false);
        }
    }
}
