package io.hearsay.internal.core.log;

/** The anti-entropy state of one stream. */
public final class SyncState
{
    private boolean isChanged;
    private boolean isRepairing;
    private long reportedUpTo;
    private long reportEnd;
    private long lagEndNs;
    private long doubtStartNs;
    private long doubtEndNs;

    void reset()
    {
        isChanged = false;
        isRepairing = false;
        reportedUpTo = 0;
        lagEndNs = 0;
        doubtEndNs = 0;
    }

    /** Returns true if the stream has received messages since a periodic sync last advertised it. */
    public boolean isChanged()
    {
        return isChanged;
    }

    public void markChanged()
    {
        isChanged = true;
    }

    public void clearChanged()
    {
        isChanged = false;
    }

    /** Returns true while this node requests messages, including those that only a peer's status shows to exist. */
    public boolean isRepairing()
    {
        return isRepairing;
    }

    public void isRepairing(final boolean value)
    {
        isRepairing = value;
    }

    /**
     * Records that clients were notified of a gap in messages that only a peer's status shows to exist.
     *
     * @param contiguous the sequence number up to which no message is missing.
     * @param logPosition the log position after the notification.
     */
    public void onGapReported(final long contiguous, final long last, final long logPosition)
    {
        if (reportedUpTo <= contiguous)
        {
            reportEnd = logPosition;
        }
        reportedUpTo = Math.max(reportedUpTo, last);
    }

    /** Records that no client needs to be notified of missing messages up to the given sequence number. */
    public void suppressGapUpTo(final long last)
    {
        reportEnd = Long.MAX_VALUE;
        reportedUpTo = Math.max(reportedUpTo, last);
    }

    /** Discards a report that includes unpublished messages, so that a false status cannot hide a later loss. */
    void onPublisherStatus(final long highest)
    {
        if (highest < reportedUpTo)
        {
            reportedUpTo = 0;
        }
    }

    /** Discards the report, because a client cannot relate it to a loss that follows a newly delivered message. */
    void onReleased()
    {
        reportedUpTo = 0;
    }

    /** Returns the log position after the oldest notification that may cover a missing message. */
    public long reportEnd()
    {
        return reportEnd;
    }

    public long reportedUpTo()
    {
        return reportedUpTo;
    }

    /** Records that the publisher does not retain messages for this node, at least until the given time. */
    public void onLagging(final long endNs)
    {
        lagEndNs = endNs;
    }

    public boolean isLagging(final long nowNs)
    {
        return nowNs < lagEndNs;
    }

    /** Records that the publisher may confirm messages of which this node knows nothing, until the given time. */
    public void onDoubt(final long nowNs, final long endNs)
    {
        if (!isInDoubt(nowNs))
        {
            doubtStartNs = nowNs;
        }
        doubtEndNs = endNs;
    }

    public boolean isInDoubt(final long nowNs)
    {
        return nowNs < doubtEndNs;
    }

    /** Returns the time for which the stream has been in doubt without interruption, or 0. */
    public long doubtDurationNs(final long nowNs)
    {
        return isInDoubt(nowNs) ? nowNs - doubtStartNs : 0;
    }
}
