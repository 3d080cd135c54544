package io.hearsay.internal.core.origin;

/**
 * The ranges of missing messages of one origin, as a linked list in ascending order. The elements come from a pool that
 * all origins share. Only the {@link ReceiveWindow} that owns the list may change which messages are missing.
 */
public final class HoleList
{
    private final HolePool holes;
    /** The sentinel of the linked list. It precedes the first range of missing messages. */
    private final Hole head = new Hole();
    /**
     * The list element at which the last lookup stopped. Most lookups are in ascending order, so the next lookup can
     * usually start here. Every removal updates this field, so it never refers to a removed element.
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

    /**
     * Tries to merge a new range of missing messages into the last recorded range, and returns true on success. The
     * recorded range must end at <code>first - 1</code> and be younger than <code>maxAgeNs</code>. The merge also fails
     * if a peer has reported that it cannot supply the recorded range.
     */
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

    /**
     * Removes the sequence numbers <code>first</code> to <code>last</code> from this list of missing messages, because
     * those messages have arrived.
     *
     * @return <code>last + 1</code>, or <code>first</code> if <code>first</code> is greater than <code>last</code>.
     */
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

    /** Removes the given range of missing messages and all later ranges. */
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

    /**
     * Restarts the timeouts for declaring missing messages lost. Called at first contact with a peer, because the
     * messages could not be requested before then.
     */
    public void restartLossTimers(final long nowNs)
    {
        for (Hole hole = head.next(); hole != null; hole = hole.next())
        {
            hole.restartTimer(nowNs);
        }
    }

    /**
     * Records that a peer cannot provide a range of messages. If the report covers only part of a hole (range of
     * missing messages), the hole is split, provided that the {@link HolePool} has a free element.
     *
     * @param isOrigin true if the peer is the publisher of the messages.
     */
    public void markUnavailable(final long first, final long last, final int peerBit, final boolean isOrigin)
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
                // This range of missing messages starts before the range that the peer reported as unavailable. Split
                // it at the start of the reported range. The next iteration handles the upper part.
                holes.split(hole, first);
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

    /**
     * Records that a peer advertised a range, and discards that peer's earlier reports that the range is unavailable.
     */
    public void onAdvertised(final long first, final long last, final int peerBit, final boolean isOrigin)
    {
        for (Hole hole = holeFrom(first); hole != null && hole.first() <= last; hole = hole.next())
        {
            hole.clearUnavailable(peerBit, isOrigin);
        }
    }

    /**
     * Returns the last sequence number of the hole (range of missing messages) that contains {@code missing}. Returns
     * {@link Long#MAX_VALUE} if {@code missing} is above all holes.
     */
    long endOfMissing(final long missing)
    {
        final Hole hole = holeFrom(missing);
        return hole == null ? Long.MAX_VALUE : hole.last();
    }

    /**
     * Returns the last sequence number of the consecutive missing messages that begin with the given range. Returns
     * {@link Long#MAX_VALUE} if no later message has been received.
     *
     * @param highest the highest sequence number that is known to exist.
     */
    static long endOfHoles(final Hole first, final long highest)
    {
        Hole hole = first;
        while (hole.next() != null && hole.next().first() == hole.last() + 1)
        {
            hole = hole.next();
        }

        return hole.last() == highest ? Long.MAX_VALUE : hole.last();
    }

    /** Returns true if the given messages cover the start or the end of a range of missing messages. */
    boolean canFillWithoutSplit(final long first, final long last)
    {
        final Hole hole = holeFrom(first);
        return hole != null && (hole.first() == first || hole.first() < first && hole.last() <= last);
    }

    /** Returns the first hole (range of missing messages) that ends at or after the given sequence number, or null. */
    Hole holeFrom(final long sequence)
    {
        return holeBefore(sequence).next();
    }

    /**
     * Returns the last range of missing messages that ends before the given sequence number. If there is none, returns
     * the list's sentinel head.
     */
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
