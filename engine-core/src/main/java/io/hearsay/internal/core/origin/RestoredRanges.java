package io.hearsay.internal.core.origin;

/**
 * The ranges of a stream that the journal had after its first hole when the node restarted. While the holes are being
 * filled, this class also tracks whether each hole ends in the middle of a fragmented message. One entry per
 * hole suffices, because an engine publishes one fragmented message at a time in each stream.
 */
public final class RestoredRanges
{
    final RangeSet ranges = new RangeSet(ReceiveWindow.MAX_RESTORED_RANGES);

    /** For each range, the highest fragment that has arrived in the hole before that range. */
    private final long[] highestFragments = new long[ReceiveWindow.MAX_RESTORED_RANGES];

    /** For each range, the message that continues after that fragment, or 0. */
    private final long[] openMessages = new long[ReceiveWindow.MAX_RESTORED_RANGES];

    /**
     * Records a fragment that has arrived.
     *
     * @param openMessage the sequence number of the message's first fragment, or 0 if the message needs no tracking.
     */
    public void onFragment(final long sequence, final long openMessage)
    {
        final int hole = ranges.indexFrom(sequence);
        if (ranges.next(sequence) != RangeSet.NOTHING && sequence > highestFragments[hole])
        {
            highestFragments[hole] = sequence;
            openMessages[hole] = openMessage;
        }
    }

    /**
     * Returns the open message of the hole that contains some arriving messages, if those messages leave nothing
     * missing between the hole's highest fragment and its end. Returns 0 otherwise.
     */
    public long openMessageAtEnd(final ReceiveWindow window, final long first, final long last)
    {
        final int hole = ranges.indexFrom(first);
        final long end = ranges.next(first);
        final boolean fillsEnd = end != RangeSet.NOTHING && last >= highestFragments[hole] &&
            openMessages[hole] != 0 && window.nextMissing(highestFragments[hole]) >= first &&
            window.nextMissing(last + 1) > end;
        return fillsEnd ? openMessages[hole] : 0;
    }
}
