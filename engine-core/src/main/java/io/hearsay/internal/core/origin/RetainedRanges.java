package io.hearsay.internal.core.origin;

import io.hearsay.internal.core.spi.MessageJournal;

/**
 * Computes the sequence ranges that this node can serve to peers from its log or journal. This class is stateless.
 * <p>
 * Each origin has a {@link #floor floor}: a sequence above which every message is available unless it is recorded as
 * missing or lost. A query above the floor only walks the missing and lost ranges, so its cost does not depend on the
 * log size. A query below the floor searches the log index.
 */
public final class RetainedRanges
{
    private static final int MAX_STORED_RANGE = 8_192;
    private static final long NOTHING = Long.MAX_VALUE;

    private final RetainedIndex index;
    private final MessageJournal journal;

    /** Creates a view of the log index and the journal. The journal may be null. */
    public RetainedRanges(final RetainedIndex index, final MessageJournal journal)
    {
        this.index = index;
        this.journal = journal;
    }

    /** Returns true if the log or the journal contains any message of an origin. */
    public boolean hasAny(final Origin origin)
    {
        return origin.retainedCount() > 0 || isStored(origin);
    }

    /** Returns true if journaling is enabled and this node can still serve messages of an origin. */
    public boolean isStored(final Origin origin)
    {
        return journal != null && nextAvailable(origin, floor(origin) + 1) != NOTHING;
    }

    /**
     * Returns the lowest sequence of an origin that is in the log or journal. If neither contains a message of the
     * origin, returns a value above the origin's highest sequence.
     */
    public long lowest(final Origin origin)
    {
        final long retained = origin.retainedCount() > 0 ? origin.lowestRetained() : origin.window.highest() + 1;
        return Math.min(retained, nextAvailable(origin, floor(origin) + 1));
    }

    /**
     * Returns the lowest sequence in the given range whose message is in the log or journal, or <code>to + 1</code> if
     * there is none.
     */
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

        return Math.min(nextAvailable(origin, Math.max(from, floor + 1)), to + 1);
    }

    /**
     * Returns true if any message of a range is in the log or journal. The log index is scanned backward for a limited
     * distance, so old messages in a long range may be overlooked.
     */
    public boolean hasAny(final Origin origin, final long first, final long last)
    {
        final long floor = floor(origin);
        return last > floor && nextAvailable(origin, Math.max(first, floor + 1)) <= last ||
            first <= floor && index.previous(origin.index(), Math.min(last, floor), first) >= first;
    }

    /**
     * Returns the end of the range that starts at <code>from</code> and is available only from the journal. Long ranges
     * are truncated.
     *
     * @param from the sequence of a message that is not in the log.
     * @return the last sequence of the range, or <code>from - 1</code> if the journal does not have the message either.
     */
    public long endOfStored(final Origin origin, final long from, final long to)
    {
        if (journal == null || from <= floor(origin))
        {
            return from - 1;
        }

        final long last = Math.min(Math.min(to, from + MAX_STORED_RANGE - 1), nextUnavailable(origin, from) - 1);
        return last < from ? last : index.next(origin.index(), from, last) - 1;
    }

    /**
     * Returns the last sequence of the consecutive messages, starting at <code>from</code>, that are in the log or
     * journal. The log index is scanned for a limited distance, so more messages may follow.
     */
    public long endOfRange(final Origin origin, final long from)
    {
        final long floor = floor(origin);
        final long end = from < floor ? index.endOfRange(origin.index(), from, floor) : from;
        return end < floor ? end : nextUnavailable(origin, end + 1) - 1;
    }

    /**
     * Collects the newest sequence ranges of an origin that are in the log or journal, in ascending order. Older ranges
     * are omitted if the output arrays are full or the backward scan of the log index reaches its distance limit.
     *
     * @param above the exclusive lower bound of the sequences.
     * @param max the maximum number of ranges.
     * @param firsts receives the first sequence of each range, with the newest range at index <code>max - 1</code>.
     * @param lasts receives the last sequence of each range, at the same indexes.
     * @return the array index of the oldest collected range, or <code>max</code> if there is none.
     */
    public int newest(final Origin origin, final long above, final int max, final long[] firsts, final long[] lasts)
    {
        final long floor = floor(origin);
        final long from = Math.max(above, floor) + 1;
        int count = 0;
        long first = nextAvailable(origin, from);
        while (first != NOTHING)
        {
            count++;
            first = nextAvailable(origin, nextUnavailable(origin, first));
        }

        int at = max - count;
        first = nextAvailable(origin, from);
        while (first != NOTHING)
        {
            final long end = nextUnavailable(origin, first);
            if (at >= 0)
            {
                firsts[at] = first;
                lasts[at] = end - 1;
            }
            at++;
            first = nextAvailable(origin, end);
        }

        return count <= max && floor > above ?
            newestBelow(origin, floor, above, max - count, max, firsts, lasts) : Math.max(0, max - count);
    }

    /** Returns the sequence above which every accepted message is in the log or journal, unless recorded as lost. */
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

    /**
     * Finds older sequence ranges in the log index and prepends them to the ranges in the output arrays. Returns the
     * array index of the oldest range.
     */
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

    /**
     * Returns the lowest sequence at or after <code>from</code> that is neither missing nor lost, or {@link #NOTHING}.
     * This method does not detect evicted messages, so <code>from</code> must be above {@link #floor}, the eviction
     * boundary.
     */
    private static long nextAvailable(final Origin origin, final long from)
    {
        long sequence = from;
        while (sequence <= origin.window.highest())
        {
            if (origin.window.nextMissing(sequence) == sequence)
            {
                sequence = origin.window.endOfMissing(sequence) + 1;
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

    /**
     * Returns the lowest missing or lost sequence at or after <code>from</code>. This method does not detect evicted
     * messages, so <code>from</code> must be above {@link #floor}, the eviction boundary.
     */
    private static long nextUnavailable(final Origin origin, final long from)
    {
        return Math.min(origin.window.nextMissing(from), origin.nextLost(from));
    }
}
