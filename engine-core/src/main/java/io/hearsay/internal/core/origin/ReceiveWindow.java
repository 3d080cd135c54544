package io.hearsay.internal.core.origin;

import io.hearsay.internal.core.spi.MessageJournal;

/**
 * Tracks which messages of one stream have been received.
 * <pre>
 *        base          contiguous                         highest
 *   ───────┼───────────────┼▓▓▓▓▓──────▓▓─────────────▓▓▓▓────┼───────────
 *    older │ received/lost │ holes between received messages  │ not known to exist
 * </pre>
 * The base is set once and never moves. The log retains every message above {@code contiguous}, so the log's index is
 * also the record of the holes, and checking a sequence number takes constant time.
 */
public final class ReceiveWindow
{
    /** The number of separate ranges that can be restored from the journal. */
    public static final int MAX_RESTORED_RANGES = MessageJournal.MAX_RESTORED_RANGES;

    private static final long MAX_DISTANCE = 1L << 40;

    private final RetainedIndex index;
    private final int originIndex;

    /** The messages above {@code contiguous} that are only in the journal, or null if none were restored. */
    private RestoredRanges restored;
    private boolean isStarted;
    private long base;
    private long contiguous;
    private long highest;
    private long highestSkipped;
    private long highestNotStored;
    private long acceptedCount;
    private long lostCount;
    private long restoredEnd;
    private long restoredContiguous;

    /** The number of separate ranges of received messages above {@code contiguous}. */
    private int rangeCount;

    ReceiveWindow(final RetainedIndex index, final int originIndex)
    {
        this.index = index;
        this.originIndex = originIndex;
    }

    void reset()
    {
        isStarted = false;
        clear(0);
    }

    /** Sets the start position. The stream's first message for this node is {@code newBase + 1}. */
    public void start(final long newBase)
    {
        assert !isStarted : "The start position of a stream was set twice";
        isStarted = true;
        clear(newBase);
    }

    private void clear(final long newBase)
    {
        base = newBase;
        contiguous = newBase;
        highest = newBase;
        highestSkipped = newBase;
        highestNotStored = 0;
        acceptedCount = 0;
        lostCount = 0;
        restored = null;
        restoredEnd = 0;
        restoredContiguous = 0;
        rangeCount = 0;
    }

    /** Returns false while the start position is unknown. No message may be accepted until then. */
    public boolean isStarted()
    {
        return isStarted;
    }

    public long base()
    {
        return base;
    }

    /** Returns the sequence number up to which no message is missing. It is the cumulative ACK. */
    public long contiguous()
    {
        return contiguous;
    }

    /** Returns the highest sequence number that a received message or the publisher has shown to exist. */
    public long highest()
    {
        return highest;
    }

    /** Returns the highest sequence number that precedes the start position or was declared lost. */
    public long highestSkipped()
    {
        return highestSkipped;
    }

    /** Records that a table write in the messages up to a sequence number was received but could not be stored. */
    public void onNotStored(final long sequence)
    {
        highestNotStored = Math.max(highestNotStored, sequence);
    }

    /** Returns the highest sequence number whose receipt must fail, because it was skipped or not stored. */
    public long highestRefused()
    {
        return Math.max(highestSkipped, highestNotStored);
    }

    /** Returns the highest sequence number that was restored from the journal, or 0. */
    public long restoredEnd()
    {
        return restoredEnd;
    }

    /** Returns the sequence number up to which the journal had no holes, or 0 if nothing was restored. */
    public long restoredContiguous()
    {
        return restoredContiguous;
    }

    /** Returns the restored ranges that follow a hole, or null if no such hole remains. */
    public RestoredRanges restored()
    {
        return restored;
    }

    /** Returns true if a range, which must end above {@link #contiguous()}, includes a message from the journal. */
    public boolean isAnyRestored(final long first, final long last)
    {
        return restored == null ?
            first <= restoredEnd : first <= restoredContiguous || restored.ranges.next(first) <= last;
    }

    /**
     * Returns true if the journal could still restore every hole after some missing messages were accepted. One of the
     * journal's ranges is reserved for the messages up to {@link #contiguous()}.
     */
    public boolean isRestorableWith(final long first, final long last)
    {
        return rangeCount < MAX_RESTORED_RANGES - 1 || adjacentRanges(first, last) > 0;
    }

    int rangeCount()
    {
        return rangeCount;
    }

    private int adjacentRanges(final long first, final long last)
    {
        return (isMissing(first - 1) ? 0 : 1) + (isMissing(last + 1) ? 0 : 1);
    }

    private boolean isMissing(final long sequence)
    {
        return sequence > contiguous && endOfHole(sequence, sequence) == sequence;
    }

    public boolean hasHoles()
    {
        return contiguous < highest;
    }

    /** Returns false if a sequence number is so far ahead that it must be corrupt or forged. */
    public boolean isPlausible(final long sequence)
    {
        return sequence - contiguous <= MAX_DISTANCE;
    }

    public long missingCount()
    {
        return highest - base - acceptedCount - lostCount;
    }

    /** Returns the number of received messages above {@link #contiguous()}. */
    public long outOfOrderCount()
    {
        return highest - contiguous - missingCount();
    }

    long lostCount()
    {
        return lostCount;
    }

    /**
     * Returns the lowest missing sequence number at or after {@code from}. Every number above the highest is missing.
     */
    public long nextMissing(final long from)
    {
        if (from <= contiguous + 1 || from > highest)
        {
            return Math.max(from, contiguous + 1);
        }
        long sequence = index.nextAbsent(originIndex, from);
        while (restored != null && restored.ranges.next(sequence) == sequence)
        {
            sequence = index.nextAbsent(originIndex, restored.ranges.nextAbsent(sequence));
        }
        return sequence;
    }

    /** Returns the end of the hole that contains {@code missing}, but at most {@code limit}. */
    public long endOfHole(final long missing, final long limit)
    {
        final long end = Math.min(limit, highest);
        final long received = Math.min(index.next(originIndex, missing, end), restored == null ?
            RangeSet.NOTHING : restored.ranges.next(missing));
        return received > end ? limit : received - 1;
    }

    /** Records that messages exist up to the given sequence number. */
    public void extendTo(final long sequence)
    {
        highest = Math.max(highest, sequence);
    }

    /** Records messages that were missing and have been added to the log's index. */
    void accept(final long first, final long last)
    {
        assert isStarted && first > contiguous : "A message was accepted twice or before the start position";
        acceptedCount += last - first + 1;
        extendTo(last);
        if (first == contiguous + 1)
        {
            advanceTo(last);
        }
        else
        {
            rangeCount += 1 - adjacentRanges(first, last);
        }
    }

    /** Stops waiting for the start of the first hole, up to the given sequence number. */
    void skipTo(final long last)
    {
        assert last > contiguous && endOfHole(contiguous + 1, last) == last : "A gap covers a received message";
        lostCount += last - contiguous;
        highestSkipped = last;
        advanceTo(last);
    }

    /** Records a range of messages from the journal. Ranges must be restored in ascending order. */
    void restore(final long first, final long last)
    {
        if (first > contiguous + 1)
        {
            restored = restored == null ? new RestoredRanges() : restored;
            restored.ranges.add(first, last);
        }
        restoredEnd = last;
        accept(first, last);
        restoredContiguous = contiguous;
    }

    private void advanceTo(final long last)
    {
        contiguous = last < highest ? nextMissing(last + 1) - 1 : last;
        rangeCount -= contiguous > last ? 1 : 0;
        restored = contiguous >= restoredEnd ? null : restored;
        assert missingCount() >= 0 && outOfOrderCount() >= 0 : "A message is not either received, lost or missing";
    }
}
