package io.hearsay.internal.core.log;

/**
 * Tracks which messages of one stream have been received, and which of them the readers of the log can see.
 * <pre>
 *        base        released   contiguous                       highest
 *   ───────┼─────────────┼▓▓▓▓▓▓▓▓▓▓┼────▓▓▓▓▓──────▓▓───────▓▓▓▓───┼───────────
 *    older │ in order or │ waiting  │ held-back messages and holes  │ not known
 *          │ lost        │ for space│                               │ to exist
 * </pre>
 * The base is set once and never moves. The log holds every message above {@code released}, so the log's index is also
 * the record of the holes, and checking a sequence number takes constant time. {@code released} trails
 * {@code contiguous} only until the held-back messages after a filled hole have been appended to the log again.
 */
public final class ReceiveWindow
{
    private static final long MAX_DISTANCE = 1L << 40;

    private final RetainedIndex index;
    private final int originIndex;

    private boolean isStarted;
    private long base;
    private long released;
    private long contiguous;
    private long highest;
    private long highestSkipped;
    private long highestMissed;
    private long highestRefused;
    private long highestInvalid;
    private long acceptedCount;
    private long lostCount;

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

    /** Continues an evicted stream, of which this node had received the messages after {@code missed}. */
    void resume(final long newBase, final long missed)
    {
        start(newBase);
        highestMissed = missed;
    }

    private void clear(final long newBase)
    {
        base = newBase;
        released = newBase;
        contiguous = newBase;
        highest = newBase;
        highestSkipped = newBase;
        highestMissed = newBase;
        highestRefused = 0;
        highestInvalid = 0;
        acceptedCount = 0;
        lostCount = 0;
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

    /** Returns the sequence number up to which readers can see the stream. It is the cumulative ACK. */
    public long released()
    {
        return released;
    }

    /** Returns the sequence number up to which no message is missing. */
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
        highestMissed = Math.max(highestMissed, sequence);
    }

    /** Returns the highest sequence number whose receipt must fail, because it was skipped or is incomplete. */
    public long highestMissed()
    {
        return highestMissed;
    }

    /** Records a table write for which the receiver had no space. */
    public void onNoSpace(final long sequence)
    {
        highestRefused = Math.max(highestRefused, sequence);
    }

    /** Records a table write that the receiver could not store for any other reason. */
    public void onRefused(final long sequence)
    {
        onNoSpace(sequence);
        highestInvalid = Math.max(highestInvalid, sequence);
    }

    public long highestRefused()
    {
        return highestRefused;
    }

    /** Returns the highest table write that was refused for a reason other than a lack of space. */
    public long highestInvalid()
    {
        return highestInvalid;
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

    /** Returns the number of received messages above {@link #released()}. */
    public long heldCount()
    {
        return highest - released - missingCount();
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
        return from <= contiguous + 1 || from > highest ?
            Math.max(from, contiguous + 1) : index.nextAbsent(originIndex, from);
    }

    /** Returns the end of the hole that contains {@code missing}, but at most {@code limit}. */
    public long endOfHole(final long missing, final long limit)
    {
        final long end = Math.min(limit, highest);
        final long received = index.next(originIndex, missing, end);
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
    }

    /** Records that buffered messages have been removed from the log's index, so that they are missing again. */
    void discard(final int count)
    {
        acceptedCount -= count;
    }

    /** Stops waiting for the start of the first hole, up to the given sequence number. */
    void skipTo(final long last)
    {
        assert last > contiguous && endOfHole(contiguous + 1, last) == last : "A gap covers a received message";
        lostCount += last - contiguous;
        highestSkipped = last;
        highestMissed = Math.max(highestMissed, last);
        final long first = contiguous + 1;
        advanceTo(last);
        release(first, last);
    }

    /** Records that readers can see the next messages of the stream, or a gap in their place. */
    public void release(final long first, final long last)
    {
        assert first == released + 1 && last <= contiguous : "A stream was released out of order";
        released = last;
    }

    /** Records that the node had received the stream from the base to {@code last} before it restarted. */
    void restore(final long last, final long skipped)
    {
        acceptedCount = last - base;
        released = last;
        contiguous = last;
        highest = last;
        highestSkipped = skipped;
        highestMissed = skipped;
    }

    private void advanceTo(final long last)
    {
        contiguous = last < highest ? nextMissing(last + 1) - 1 : last;
        assert missingCount() >= 0 && heldCount() >= 0 : "A message is not either received, lost or missing";
    }
}
