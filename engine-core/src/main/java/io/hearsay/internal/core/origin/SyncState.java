package io.hearsay.internal.core.origin;

import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Anti-entropy scheduling state of one origin. An origin is <em>hot</em> while this node repeatedly advertises the
 * origin's new messages to peers at short intervals. A hot origin is also <em>fresh</em> until the first of those
 * advertisements has been sent.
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

    /**
     * Schedules the origin's new messages to be advertised immediately, and then for the given number of further
     * anti-entropy rounds.
     */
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

    /**
     * Uses up one of the remaining anti-entropy rounds in which this origin's new messages are advertised. Returns
     * false if no rounds remained.
     */
    public boolean takeRound()
    {
        return --hotRounds >= 0;
    }

    /**
     * Returns true if new messages of the origin have arrived since the origin was last included in a periodic sync.
     */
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

    /**
     * Returns the sequence number at which the next periodic sync packet resumes advertising this publisher's messages.
     * If the available message ranges do not fit into one packet, they are spread over several syncs.
     */
    public long syncFrom()
    {
        return syncFrom;
    }

    public void onAdvertisedUpTo(final long sequence)
    {
        syncFrom = sequence + 1;
    }
}
