package io.hearsay.internal.core.origin;

import java.util.ArrayList;
import java.util.List;

/**
 * A bounded pool of holes (ranges of missing messages), shared by the receive windows of all message streams.
 * <p>
 * A hole's messages are declared lost once enough peers report that they cannot supply them. Each hole records these
 * peers in a 64-bit mask.
 * <p>
 * In a large cluster, several peers share one bit of the mask. Their reports count as one report, which is discarded if
 * any of those peers fails. Sharing can therefore delay declaring messages lost, but never causes a premature
 * declaration.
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
     * Removes newly received messages from a hole (a range of missing messages). If part of the hole remains, restarts
     * the timeout for declaring the remaining messages lost.
     *
     * @param before the hole's predecessor in the linked list.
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
