package io.hearsay.internal.core.origin;

import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Tracks when this node should advertise one message stream to its peers. After new messages arrive, the stream is
 * <em>hot</em>, which means that it is advertised repeatedly at short intervals. A hot stream is also called
 * <em>fresh</em> until the first of those advertisements has been sent.
 */
public final class SyncState
{
    private byte hotRounds;
    private boolean isFresh;
    private boolean isHot;
    private boolean isChanged;
    private boolean isRepairing;
    private int latestSource;

    void reset()
    {
        hotRounds = 0;
        isFresh = false;
        isHot = false;
        isChanged = false;
        isRepairing = false;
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

    /** Returns the address of the peer from which this node received the publisher's newest messages. */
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
     * Decrements the number of anti-entropy rounds left for advertising this publisher's new messages to peers. Returns
     * false if no rounds were left before the call.
     */
    public boolean takeRound()
    {
        return --hotRounds >= 0;
    }

    /**
     * Returns true if this stream has received new messages since this node last advertised the stream in a periodic
     * anti-entropy packet.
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

    /** Returns true while this node requests messages, including those that only a peer's status shows to exist. */
    public boolean isRepairing()
    {
        return isRepairing;
    }

    public void isRepairing(final boolean value)
    {
        isRepairing = value;
    }
}
