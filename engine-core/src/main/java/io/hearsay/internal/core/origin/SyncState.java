package io.hearsay.internal.core.origin;

/** The anti-entropy state of one stream. */
public final class SyncState
{
    private boolean isChanged;
    private boolean isRepairing;
    private long reportedUpTo;

    void reset()
    {
        isChanged = false;
        isRepairing = false;
        reportedUpTo = 0;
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

    /** Records that clients were notified of a gap in messages that only a peer's status shows to exist. */
    public void onGapReported(final long last)
    {
        reportedUpTo = Math.max(reportedUpTo, last);
    }

    public long reportedUpTo()
    {
        return reportedUpTo;
    }
}
