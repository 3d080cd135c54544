package io.hearsay.internal.core.log;

import io.hearsay.internal.core.spi.MessageJournal;

/**
 * Finds the messages that this node can send to peers from its log or its journal. This class is stateless.
 */
public final class RetainedRanges
{
    private static final long NOTHING = RangeSet.NOTHING;

    private final RetainedIndex index;
    private final MessageJournal journal;

    /** Creates a view of the log index and the journal. The journal may be null. */
    public RetainedRanges(final RetainedIndex index, final MessageJournal journal)
    {
        this.index = index;
        this.journal = journal;
    }

    /** Returns true if the journal contains messages of the stream. */
    public boolean isStored(final Origin origin)
    {
        return nextStored(origin, 1) != NOTHING;
    }

    /**
     * Returns the lowest retained sequence number at or after {@code from}, or the stream's highest number plus one.
     */
    public long next(final Origin origin, final long from)
    {
        final long stored = Math.min(nextStored(origin, from), origin.window.highest() + 1);
        return origin.retainedCount() == 0 ?
            stored : index.next(origin.index(), Math.max(from, origin.lowestRetained()), stored - 1);
    }

    /**
     * Returns the end of the consecutive messages from {@code from} to at most {@code to} that are only in the journal,
     * or {@code from - 1} if there are none.
     */
    public long endOfStored(final Origin origin, final long from, final long to)
    {
        if (from > origin.window.contiguous() || nextStored(origin, from) != from)
        {
            return from - 1;
        }
        final long last = Math.min(Math.min(to, origin.window.contiguous()), origin.unstored().next(from) - 1);
        return index.next(origin.index(), from, last) - 1;
    }

    private long nextStored(final Origin origin, final long from)
    {
        final long storedFrom = journal == null ? NOTHING : journal.storedFrom(origin.id());
        if (storedFrom == NOTHING)
        {
            return NOTHING;
        }
        final long floor = Math.max(origin.window.base(), origin.unstored().floor());
        final long sequence = origin.unstored().nextAbsent(Math.max(Math.max(from, storedFrom), floor + 1));
        return sequence <= origin.window.contiguous() ? sequence : NOTHING;
    }
}
