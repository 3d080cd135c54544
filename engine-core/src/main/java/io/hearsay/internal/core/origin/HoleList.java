package io.hearsay.internal.core.origin;

/**
 * The ranges of missing messages of one origin, as a linked list in ascending order. The elements come from a pool that
 * all origins share.
 */
final class HoleList
{
    private final HolePool holes;
    /** The sentinel element that precedes the first hole. */
    private final Hole head = new Hole();
    /**
     * Caches the predecessor found by the last lookup, because most lookups are in ascending order. Every removal
     * updates the cache, so it always points into the list.
     */
    private Hole cachedPredecessor = head;

    HoleList(final HolePool holes)
    {
        this.holes = holes;
    }

    void reset()
    {
        head.linkTo(null);
        cachedPredecessor = head;
    }

    Hole first()
    {
        return head.next();
    }

    void addFirst(final long first, final long last, final long nowNs)
    {
        holes.insertAfter(head, first, last, nowNs);
    }

    void addLast(final long first, final long last, final long nowNs)
    {
        holes.insertAfter(holeBefore(first), first, last, nowNs);
    }

    /** Appends a range to the last hole if that hole is adjacent, recent, and not yet reported as unavailable. */
    boolean tryExtendLast(final long first, final long last, final long nowNs, final long maxAgeNs)
    {
        final Hole hole = holeBefore(first);
        if (hole != head && hole.last() == first - 1 && hole.unavailableAt() == 0 && !hole.isUnavailableAtOrigin() &&
            nowNs - hole.sinceNs() < maxAgeNs)
        {
            hole.endAt(last);
            return true;
        }
        return false;
    }

    /** Removes a range of received messages from the holes. Returns the first sequence that was not removed. */
    long fill(final long first, final long last, final long nowNs)
    {
        long from = first;
        while (from <= last)
        {
            final Hole before = holeBefore(from);
            final long to = Math.min(last, before.next().last());
            holes.cutAfter(before, from, to, nowNs);
            from = to + 1;
        }
        return from;
    }

    void removeFirst()
    {
        holes.removeAfter(head);
        cachedPredecessor = head;
    }

    void remove(final Hole hole)
    {
        holes.removeAfter(holeBefore(hole.first()));
    }

    /** Removes the given hole and all later holes. */
    void removeFrom(final Hole hole)
    {
        final Hole before = holeBefore(hole.first());
        while (before.next() != null)
        {
            holes.removeAfter(before);
        }
    }

    void clear()
    {
        while (head.next() != null)
        {
            removeFirst();
        }
    }

    void restartLossTimers(final long nowNs)
    {
        for (Hole hole = head.next(); hole != null; hole = hole.next())
        {
            hole.restartTimer(nowNs);
        }
    }

    void markUnavailable(final long first, final long last, final int peerBit, final boolean isOrigin)
    {
        for (Hole hole = holeFrom(first); hole != null && hole.first() <= last; hole = hole.next())
        {
            final boolean isInside = hole.first() >= first && hole.last() <= last;
            if (!isInside && holes.freeCount() == 0)
            {
                continue;
            }

            if (hole.first() < first)
            {
                holes.split(hole, first); // The next iteration handles the upper half of the split hole.
            }
            else
            {
                if (!isInside)
                {
                    holes.split(hole, last + 1);
                }
                hole.markUnavailable(peerBit, isOrigin);
            }
        }
    }

    void onAdvertised(final long first, final long last, final int peerBit, final boolean isOrigin)
    {
        for (Hole hole = holeFrom(first); hole != null && hole.first() <= last; hole = hole.next())
        {
            hole.clearUnavailable(peerBit, isOrigin);
        }
    }

    /** Returns the first hole that ends at or after the given sequence, or null. */
    Hole holeFrom(final long sequence)
    {
        return holeBefore(sequence).next();
    }

    /** Returns the last hole that ends before the given sequence, or the sentinel. */
    private Hole holeBefore(final long sequence)
    {
        Hole before = cachedPredecessor.last() < sequence ? cachedPredecessor : head;
        while (before.next() != null && before.next().last() < sequence)
        {
            before = before.next();
        }

        cachedPredecessor = before;
        return before;
    }
}
