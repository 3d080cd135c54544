package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.peer.AckState;

/**
 * Divides the receiver's buffer space among the peers that are sending messages.
 * <p>
 * Half of the space is divided equally, so that no sender starves. The other half follows each sender's
 * <em>demand</em>, which is its recent rate multiplied by its RTT. This product estimates the bytes that the sender has
 * in flight, as in TCP receive buffer tuning (Fisk and Feng, "Dynamic Right-Sizing in TCP", 2001). A slow
 * sender thus leaves most of the second half to the others. Senders that all fill their windows converge to equal
 * shares.
 */
final class WindowShares
{
    /** A peer is a sender if it sent messages in the current or the previous period. Demand halves every period. */
    static final long PERIOD_NS = 100 * CycleClock.MS_NS;

    private long period = AckState.NO_PERIOD;
    private int senderCount;
    private int previousSenderCount;
    private double totalDemand;

    /** Records a packet with messages. {@code flightNs} is the time for which such a packet occupies the window. */
    void onData(final AckState sender, final int length, final long flightNs, final long nowNs)
    {
        advance(nowNs);
        final double demand = (double)length * Math.max(1, flightNs);
        senderCount += sender.demandPeriod() < period ? 1 : 0;
        totalDemand += demand;
        sender.demand(demand(sender) + demand, period);
    }

    /** Expires the senders of past periods. Call this before querying shares. */
    void advance(final long nowNs)
    {
        final long current = Math.floorDiv(nowNs, PERIOD_NS);
        if (current != period)
        {
            previousSenderCount = current == period + 1 ? senderCount : 0;
            senderCount = 0;
            totalDemand = decay(totalDemand, current - period);
            period = current;
        }
    }

    /** Returns the peer's share of the space in bytes. The result is 0 only if the space is 0. */
    int share(final AckState peer, final long space)
    {
        final double demandShare = senders() == 1 ? space : space * Math.min(1, demand(peer) / totalDemand);
        return (int)Math.ceil((equalShare(space) + demandShare) / 2);
    }

    /** Returns the space divided by the number of senders, rounded up. */
    int equalShare(final long space)
    {
        return (int)((space + senders() - 1) / senders());
    }

    private int senders()
    {
        return Math.max(1, Math.max(senderCount, previousSenderCount));
    }

    private double demand(final AckState peer)
    {
        return decay(peer.demand(), period - peer.demandPeriod());
    }

    private static double decay(final double demand, final long periods)
    {
        return Math.scalb(demand, (int)-Math.min(periods, Integer.MAX_VALUE));
    }
}
