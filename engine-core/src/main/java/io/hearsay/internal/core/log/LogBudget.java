package io.hearsay.internal.core.log;

import io.hearsay.internal.core.wire.BatchFlyweight;

/**
 * Divides the message log among the records that must not be evicted. The shares leave space for a message that arrives
 * in order, so a node can always receive once its clients have caught up. Two full nodes therefore cannot deadlock.
 * <p>
 * Records are measured by their <em>footprint</em>, which covers both the log and its index.
 */
public final class LogBudget
{
    private static final int UNPINNED_SHARE = 32;

    private final MessageLog log;
    private final long pinnable;
    private long broadcast;
    private long backlogLimit = Long.MAX_VALUE;

    /**
     * The raised limit for broadcasts while a member that has returned is catching up. It falls half as fast as the
     * backlog, so publishing continues at half of the member's rate.
     */
    private long catchUpLimit;
    private long pointToPoint;
    private long reordered;
    private long readAhead;

    LogBudget(final MessageLog log)
    {
        this.log = log;
        pinnable = log.usableLength() - Math.max(2 * MessageLog.MAX_RECORD_LENGTH, log.usableLength() / UNPINNED_SHARE);
    }

    /** Returns the footprint in bytes of a record with the given length and number of messages. */
    public static int footprint(final int length, final int count)
    {
        return Math.max(RecordDescriptor.aligned(length), count * RetainedIndex.BYTES_PER_MESSAGE);
    }

    int footprint(final int record)
    {
        return footprint(RecordDescriptor.length(log.buffer(), record),
            BatchFlyweight.count(log.buffer(), record + RecordDescriptor.BODY_OFFSET));
    }

    /**
     * Returns true if a stream may publish another batch. Broadcasts may use half of the log, and all point-to-point
     * streams together a quarter. One destination may use only as much as remains free, so it cannot block the others.
     */
    public boolean admits(final Origin stream)
    {
        return unpinned() > 0 && (stream.isPointToPoint() ?
            pointToPoint + stream.sendWindow().retainedFootprint() < pinnable / 4 :
                broadcast < Math.min(backlogLimit, Math.max(broadcastShare(), catchUpLimit)));
    }

    /** Returns the footprint that the retained broadcasts may normally reach. */
    public long broadcastShare()
    {
        return pinnable / 2;
    }

    /** Admits broadcasts only while the retained ones are below a footprint, even if their share has space. */
    public void limitBacklog(final long footprint)
    {
        backlogLimit = footprint;
    }

    /** Returns true if the point-to-point streams have not used up their common share. */
    public boolean admitsAnyDestination()
    {
        return unpinned() > 0 && pointToPoint < pinnable / 4;
    }

    /** Returns the footprint of the local messages that are retained for other members. */
    public long outbound()
    {
        return broadcast + pointToPoint;
    }

    /** Returns the space for further messages that arrive out of order, which may use a quarter of the log. */
    public long reorderSpace()
    {
        return Math.max(0, Math.min(reorderCapacity() - reordered, unpinned()));
    }

    public long reorderCapacity()
    {
        return pinnable / 4;
    }

    /** Returns the space for pushes that arrive out of order. The rest of the space is reserved for pull responses. */
    public long pushReorderSpace()
    {
        return Math.max(0, reorderSpace() - Math.max(MessageLog.MAX_RECORD_LENGTH, reorderCapacity() / 4));
    }

    /** Returns the space for messages that arrive in order, assuming that no client reads any further. */
    public long receiveSpace()
    {
        final long unread = log.head() - log.slowestPosition() + readAhead;
        return Math.max(
            0, log.usableLength() - MessageLog.MAX_RECORD_LENGTH - Math.min(pinnable, outbound() + reordered) - unread);
    }

    long unpinned()
    {
        return pinnable - outbound() - reordered;
    }

    void onOutbound(final Origin stream, final int change)
    {
        // The size of a batch is unknown when it is admitted, so the last batch may exceed the limit.
        assert change <= 0 || unpinned() > 0 : "Local messages have used the log space that is reserved for receiving";
        pointToPoint += stream.isPointToPoint() ? change : 0;
        broadcast += stream.isPointToPoint() ? 0 : change;
        if (change < 0 && !stream.isPointToPoint())
        {
            catchUpLimit = Math.max(0, catchUpLimit + change / 2);
        }
    }

    void onRetainedAgain(final Origin stream, final int footprint)
    {
        onOutbound(stream, footprint);
        catchUpLimit = Math.max(catchUpLimit, broadcast);
    }

    /** Sets the largest number of bytes that any client has read from the log, but has not processed yet. */
    public void readAhead(final long length)
    {
        readAhead = length;
    }

    void onReordered(final int change)
    {
        assert change <= reorderSpace() : "Messages that arrived out of order exceed their share of the log";
        reordered += change;
    }
}
