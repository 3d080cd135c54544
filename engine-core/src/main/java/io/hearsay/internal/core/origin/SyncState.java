package io.hearsay.internal.core.origin;

import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Anti-entropy scheduling state of one origin. An origin is <em>hot</em> while this node advertises its new messages in
 * rapid sync rounds, and <em>fresh</em> until the first of those syncs has been sent.
 */
public final class SyncState
{
    private byte hotRounds;
    private boolean isFresh;
    private boolean isHot;
    private boolean isChanged;
    private long syncFrom;
    private int latestSource;

    void reset()
    {
        hotRounds = 0;
        isFresh = false;
        isHot = false;
        isChanged = false;
        syncFrom = 0;
        latestSource = PacketTransport.NULL_ADDRESS;
    }

    public boolean isFresh()
    {
        return isFresh;
    }

    public boolean isHot()
    {
        return isHot;
    }

    /** Returns the address of the peer from which the newest messages of the origin were received. */
    public int latestSource()
    {
        return latestSource;
    }

    /** Schedules an immediate sync for the origin, followed by the given number of sync rounds. */
    public void markHot(final int rounds, final int source)
    {
        hotRounds = (byte)rounds;
        latestSource = source;
        isFresh = true;
        isHot = true;
    }

    public void clearFresh()
    {
        isFresh = false;
    }

    public void clearHot()
    {
        isHot = false;
    }

    /** Consumes one of the remaining sync rounds. Returns false if no round was left. */
    public boolean takeRound()
    {
        return --hotRounds >= 0;
    }

    /** Returns true if the origin has new messages since a periodic sync last advertised it. */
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

    /** Returns the sequence from which the next periodic sync continues to advertise ranges. */
    public long syncFrom()
    {
        return syncFrom;
    }

    public void onAdvertisedUpTo(final long sequence)
    {
        syncFrom = sequence + 1;
    }
}
