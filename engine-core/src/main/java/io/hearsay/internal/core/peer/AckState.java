package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.wire.AckFlyweight;

/**
 * Tracks the packets that this node has received from one peer, and decides when they must be acknowledged.
 */
public final class AckState
{
    /** The value of {@link #demandPeriod()} before the peer has sent any messages. */
    public static final long NO_PERIOD = Long.MIN_VALUE / 2;

    private long largest = AckFlyweight.NONE;
    private long largestNs;
    private long newestAck;
    private int received;
    private int unackedCount;
    private double demand;
    private long demandPeriod = NO_PERIOD;
    private long sentNs;
    private int quickAcks;
    private boolean isQueued;
    private PendingAck pending = PendingAck.NONE;
    private boolean isWindowClosed;

    /** The constants are in ascending order of urgency. */
    private enum PendingAck
    {
        NONE, DELAYED, URGENT
    }

    /** Records a packet that must be acknowledged. The length is 0 unless the packet carries messages. */
    public void onPacket(final long number, final int length, final boolean requestsAck, final long nowNs)
    {
        if (number > largest)
        {
            largest = number;
            largestNs = nowNs;
        }
        received += length;
        unackedCount++;
        raiseTo(requestsAck ? PendingAck.URGENT : PendingAck.DELAYED);
    }

    /** Records that a cumulative ACK for the peer has advanced. */
    public void onProgress()
    {
        raiseTo(PendingAck.DELAYED);
    }

    private void raiseTo(final PendingAck urgency)
    {
        if (urgency.ordinal() > pending.ordinal())
        {
            pending = urgency;
        }
    }

    /**
     * Records a PushAck from the peer, and returns true if it is newer than all earlier ones. A reordered ACK has
     * outdated windows.
     */
    public boolean onAckReceived(final long packetNumber)
    {
        newestAck = Math.max(newestAck, packetNumber);
        return newestAck == packetNumber;
    }

    public long largest()
    {
        return largest;
    }

    public long largestNs()
    {
        return largestNs;
    }

    public int received()
    {
        return received;
    }

    /** Returns the peer's demand for receive window space, as of {@link #demandPeriod()}. */
    public double demand()
    {
        return demand;
    }

    /** Returns the number of the period in which the last packet with messages arrived. */
    public long demandPeriod()
    {
        return demandPeriod;
    }

    public void demand(final double value, final long period)
    {
        demand = value;
        demandPeriod = period;
    }

    /** Returns true if an ACK must be sent now. The first ACK after a quiet interval is not delayed. */
    public boolean isDue(final long intervalNs, final long nowNs)
    {
        return nowNs >= dueNs(intervalNs);
    }

    /** Returns the time at which the pending ACK is due, or <code>Long.MAX_VALUE</code> if none is pending. */
    public long dueNs(final long intervalNs)
    {
        if (!isPending())
        {
            return Long.MAX_VALUE;
        }
        return pending == PendingAck.URGENT || quickAcks > 0 && unackedCount > 0 ? Long.MIN_VALUE : sentNs + intervalNs;
    }

    public boolean isPending()
    {
        return pending != PendingAck.NONE;
    }

    /** Returns true if the pending ACK covers a packet, and not only messages that other nodes have forwarded. */
    public boolean hasUnackedPackets()
    {
        return unackedCount > 0;
    }

    /** Returns true if the last ACK advertised a window of 0, so that the peer is waiting for an update. */
    public boolean isWindowClosed()
    {
        return isWindowClosed;
    }

    /**
     * Records a sent ACK. If a single packet waited for most of the interval, the peer probably sends one message per
     * receipt. The next {@code quickAckCount} ACKs are then not delayed, like in the quick ACK mode of Linux TCP.
     */
    public void onSent(final boolean isClosed, final int quickAckCount, final long intervalNs, final long nowNs)
    {
        final boolean wasAwaited = unackedCount == 1 && nowNs - largestNs > intervalNs / 2;
        quickAcks = wasAwaited ? quickAckCount : Math.max(0, quickAcks - 1);
        unackedCount = 0;
        sentNs = nowNs;
        pending = PendingAck.NONE;
        isWindowClosed = isClosed;
    }

    public boolean isQueued()
    {
        return isQueued;
    }

    public void isQueued(final boolean value)
    {
        isQueued = value;
    }
}
