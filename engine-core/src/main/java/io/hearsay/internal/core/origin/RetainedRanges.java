package io.hearsay.internal.core.origin;

import io.hearsay.internal.core.spi.MessageJournal;

/**
 * Computes which ranges of sequence numbers this node can serve to peers from its log or journal. This class is
 * stateless.
 * <p>
 * For each publisher, the {@link #floor floor} is the sequence number above which this node has discarded no messages.
 * Above the floor, the available ranges are found by excluding the messages recorded as missing or lost. The cost of
 * doing so is independent of the log size. Finding messages below the floor requires a search of the log's index.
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

    /**
     * Returns true if journaling is enabled and this node still stores messages of the given stream that it can send to
     * peers.
     */
    public boolean isStored(final Origin origin)
    {
        return journal != null && nextAvailable(origin, floor(origin) + 1) != NOTHING;
    }

    /**
     * Returns the lowest sequence number among an origin's messages in the log and journal. If there are no such
     * messages, returns a value above the origin's highest sequence number.
     */
    public long lowest(final Origin origin)
    {
        final long retained = origin.retainedCount() > 0 ? origin.lowestRetained() : origin.window.highest() + 1;
        return Math.min(retained, nextAvailable(origin, floor(origin) + 1));
    }

    /**
     * Returns the lowest sequence number in the given range whose message is in the log or journal, or <code>to +
     * 1</code> if there is none.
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
     * Returns true if the log or journal contains a message from the given origin with a sequence number from
     * {@code first} to {@code last}. For a long range, only the newest part is searched in the log, so this method may
     * wrongly return false.
     */
    public boolean hasAny(final Origin origin, final long first, final long last)
    {
        final long floor = floor(origin);
        return last > floor && nextAvailable(origin, Math.max(first, floor + 1)) <= last ||
            first <= floor && index.previous(origin.index(), Math.min(last, floor), first) >= first;
    }

    /**
     * Finds the consecutive messages, starting at <code>from</code>, that are in the journal but not in the log. At
     * most {@link #MAX_STORED_RANGE} messages are included.
     *
     * @param from the sequence number of a message that is not in the log.
     * @return the sequence number of the last message found, or <code>from - 1</code> if none was found.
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
     * Returns the last sequence number of the unbroken range of stored messages that starts at <code>from</code>. The
     * messages may be in the log or the journal. The search covers a limited distance, so the range may continue beyond
     * the returned number.
     */
    public long endOfRange(final Origin origin, final long from)
    {
        final long floor = floor(origin);
        final long end = from < floor ? index.endOfRange(origin.index(), from, floor) : from;
        return end < floor ? end : nextUnavailable(origin, end + 1) - 1;
    }

    /**
     * Collects the newest ranges of a publisher's messages that are in the log or journal. The ranges are stored in
     * ascending order, with the newest at array index <code>max - 1</code>. Older ranges are omitted if the arrays are
     * full or finding the ranges would require too long a scan.
     *
     * @param above the exclusive lower bound of the sequence numbers to collect.
     * @param max the maximum number of ranges.
     * @param firsts receives the first sequence number of each range.
     * @param lasts receives the last sequence number of each range.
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

    /**
     * Returns the retention boundary of a publisher's stream. Above this sequence number, each received message is in
     * the log, in the journal, or recorded as lost.
     */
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
     * Finds the ranges of consecutive messages in the log, searching from sequence number {@code floor} down to
     * {@code above + 1}. Each range's first and last sequence numbers are stored in {@code firsts} and {@code lasts}.
     * The arrays are filled toward index 0, so older ranges get lower indexes.
     *
     * @return the array index of the oldest range stored.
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
     * Returns the sequence number of the first received message at or after <code>from</code>, or {@link #NOTHING}. The
     * caller must pass a number above {@link #floor}, because older messages may have been evicted and this method does
     * not check for eviction.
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
     * Returns the first sequence number at or after <code>from</code> whose message has not arrived yet or has been
     * declared lost. This method does not detect evicted messages, so <code>from</code> must be above {@link #floor},
     * up to which messages may have been evicted.
     */
    private static long nextUnavailable(final Origin origin, final long from)
    {
        return Math.min(origin.window.nextMissing(from), origin.nextLost(from));
    }
}
