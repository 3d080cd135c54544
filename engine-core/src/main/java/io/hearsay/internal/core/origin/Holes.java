package io.hearsay.internal.core.origin;

import java.util.ArrayList;
import java.util.List;

/**
 * Bounded pool of the holes of all origins. Each origin has an ascending list behind a sentinel.
 * <p>
 * Denials are one bit per peer. Peers that share a bit count as one, and when one of them falls silent, neither counts
 * until it denies the hole again. That only delays the declaration of a gap.
 */
public final class Holes
{
    private final List<Hole> created = new ArrayList<>();
    private Hole free;
    private int freeCount;
    private int waitingCount;

    public Holes(final int capacity)
    {
        freeCount = capacity;
    }

    /** Number of origins with accepted messages behind a missing one. */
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

    /** Remove a range from the next hole. The clock of the rest starts again. */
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

    /** Split a hole in two. The second part begins at <code>first</code>. */
    void split(final Hole hole, final long first)
    {
        insertAfter(hole, first, hole.last(), hole.sinceNs());
        hole.next().copyUnavailability(hole);
        hole.endAt(first - 1);
    }

    /** Forget all denials of a peer that fell silent or was forgotten. */
    public void clearDenials(final int peerBit)
    {
        for (int i = 0; i < created.size(); i++)
        {
            created.get(i).clearDenial(peerBit, false);
        }
    }
}
