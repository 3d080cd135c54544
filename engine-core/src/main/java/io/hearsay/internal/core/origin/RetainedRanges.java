package io.hearsay.internal.core.origin;

import io.hearsay.internal.core.spi.MessageJournal;

/**
 * Ranges of an origin's messages that this node can give, from the log or the journal. Keeps nothing itself.
 * <p>
 * Above an origin's {@link #floor floor} every accepted message is here unless it was lost, so the holes and the lost
 * ranges alone tell what is here. That costs as much as there are holes, however much the log holds. Only below the
 * floor the index is searched. The floor is {@link Origin#retainedFloor()}, or where the journal begins if that is
 * lower.
 */
public final class RetainedRanges
{
    private static final int MAX_STORED_RANGE = 8_192;
    private static final long NOTHING = Long.MAX_VALUE;

    private final RetainedIndex index;
    private final MessageJournal journal;

    /** Ranges in a log and a journal, which may be null. */
    public RetainedRanges(final RetainedIndex index, final MessageJournal journal)
    {
        this.index = index;
        this.journal = journal;
    }

    /** Whether any message is here. */
    public boolean isAny(final Origin origin)
    {
        return origin.retainedCount() > 0 || isStored(origin);
    }

    /** Whether the journal stores a message that this node may give. */
    public boolean isStored(final Origin origin)
    {
        return journal != null && nextHere(origin, floor(origin) + 1) != NOTHING;
    }

    /** Lowest sequence that is here; above the highest if there is none. */
    public long lowest(final Origin origin)
    {
        final long retained = origin.retainedCount() > 0 ? origin.lowestRetained() : origin.window.highest() + 1;
        return Math.min(retained, nextHere(origin, floor(origin) + 1));
    }

    /** Lowest sequence of a range that is here, or <code>to + 1</code>. */
    public long next(final Origin origin, final long from, final long to)
    {
        final long floor = floor(origin);
        if (from <= floor && origin.retainedCount() > 0)
        {
            final long end = Math.min(to, floor);
            final long retained = index.next(origin.index(), Math.max(from, origin.lowestRetained()), end);
            if (retained <= end)
            {
                return retained;
            }
        }

        return Math.min(nextHere(origin, Math.max(from, floor + 1)), to + 1);
    }

    /** Whether any message of a range is here. Below the floor only a bounded part is searched, the highest. */
    public boolean isAny(final Origin origin, final long first, final long last)
    {
        final long floor = floor(origin);
        return last > floor && nextHere(origin, Math.max(first, floor + 1)) <= last ||
            first <= floor && index.previous(origin.index(), Math.min(last, floor), first) >= first;
    }

    /**
     * Last message up to which all are stored in the journal and not in the log. A long range is cut.
     *
     * @param from message that is not in the log.
     * @return <code>from - 1</code> if that is not stored.
     */
    public long endOfStored(final Origin origin, final long from, final long to)
    {
        if (journal == null || from <= floor(origin))
        {
            return from - 1;
        }

        final long last = Math.min(Math.min(to, from + MAX_STORED_RANGE - 1), nextNotHere(origin, from) - 1);
        return last < from ? last : index.next(origin.index(), from, last) - 1;
    }

    /** Last sequence of a range that begins here. The range may go on if it ends at or below the floor. */
    public long endOfRange(final Origin origin, final long from)
    {
        final long floor = floor(origin);
        final long end = from < floor ? index.endOfRange(origin.index(), from, floor) : from;
        return end < floor ? end : nextNotHere(origin, end + 1) - 1;
    }

    /**
     * The newest ranges, consecutive and ascending. More may follow below the first one if the arrays are full or the
     * bounded search ended.
     *
     * @param above  sequence above which they are.
     * @param max    number of ranges.
     * @param firsts gets the first sequences, up to <code>max</code> exclusive.
     * @param lasts  gets the last sequences, likewise.
     * @return index of the first range; <code>max</code> if there is none.
     */
    public int newest(final Origin origin, final long above, final int max, final long[] firsts, final long[] lasts)
    {
        final long floor = floor(origin);
        final long from = Math.max(above, floor) + 1;
        int count = 0;
        long first = nextHere(origin, from);
        while (first != NOTHING)
        {
            count++;
            first = nextHere(origin, nextNotHere(origin, first));
        }

        int at = max - count;
        first = nextHere(origin, from);
        while (first != NOTHING)
        {
            final long end = nextNotHere(origin, first);
            if (at >= 0)
            {
                firsts[at] = first;
                lasts[at] = end - 1;
            }
            at++;
            first = nextHere(origin, end);
        }

        return count <= max && floor > above ?
            newestBelow(origin, floor, above, max - count, max, firsts, lasts) : Math.max(0, max - count);
    }

    /** Above this every accepted message is here, unless it is known to be lost. */
    private long floor(final Origin origin)
    {
        final long logFloor = origin.retainedFloor();
        if (journal == null)
        {
            return logFloor;
        }

        final long storedFrom = journal.storedFrom(origin.id());
        return Math.min(logFloor, Math.max(Math.max(origin.window.base(), origin.lostFloor()), storedFrom - 1));
    }

    /** Add ranges from the index in front of those above the floor. */
    private int newestBelow(
        final Origin origin,
        final long floor,
        final long above,
        final int from,
        final int max,
        final long[] firsts,
        final long[] lasts)
    {
        int at = from;
        long next = floor;
        if (at < max && firsts[at] == floor + 1)
        {
            firsts[at] = index.startOfRange(origin.index(), floor + 1, above + 1);
            next = firsts[at] - 1;
        }
        long last = index.previous(origin.index(), next, above + 1);
        while (last > above && at > 0)
        {
            at--;
            firsts[at] = index.startOfRange(origin.index(), last, above + 1);
            lasts[at] = last;
            last = index.previous(origin.index(), firsts[at] - 1, above + 1);
        }

        return at;
    }

    /** Lowest sequence from one above the floor on that is here, or {@link #NOTHING}. */
    private static long nextHere(final Origin origin, final long from)
    {
        long sequence = from;
        while (sequence <= origin.window.highest())
        {
            if (origin.window.nextMissing(sequence) == sequence)
            {
                sequence = origin.window.endOfLacking(sequence) + 1;
            }
            else if (origin.nextLost(sequence) == sequence)
            {
                sequence = origin.endOfLost(sequence) + 1;
            }
            else
            {
                return sequence;
            }
        }

        return NOTHING;
    }

    /** Lowest sequence from one above the floor on that is not here. */
    private static long nextNotHere(final Origin origin, final long from)
    {
        return Math.min(origin.window.nextMissing(from), origin.nextLost(from));
    }
}
