package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.congestion.NetworkPath;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerProgress;

/**
 * Limits the broadcasts that the log admits while the slowest member is trailing. Every receipt waits for that backlog,
 * so it is limited to one window plus what the member acknowledges in a short time.
 * <p>
 * A member that makes no progress may be paused, so the limit then keeps growing at the member's previous rate. If the
 * member had been keeping up, that rate says nothing about its capacity, and the limit also doubles as in slow start.
 * It is not lifted at once, because a link that has just become slow also begins with a silence.
 */
final class BacklogLimit
{
    private static final long BACKLOG_NS = 150 * CycleClock.MS_NS;
    private static final long DOUBLING_NS = 10 * CycleClock.MS_NS;
    private static final long MAX_STALL_NS = 2_000 * CycleClock.MS_NS;

    /** The bytes per nanosecond that any member is assumed to manage, so that light traffic is not delayed. */
    private static final double MIN_RATE = 32e3 / 1e9;

    /** The bytes that the log released in about {@link #BACKLOG_NS} before {@link #releasedNs}. */
    private double recentLength;
    private long releasedNs;

    /** Records bytes that no member needs any longer. */
    void onReleased(final long length, final long nowNs)
    {
        if (length > 0)
        {
            recentLength = (recentLength + length) * BACKLOG_NS / (BACKLOG_NS + nowNs - releasedNs);
            releasedNs = nowNs;
        }
    }

    /** Returns the number of bytes that the log may retain for a member that is trailing. */
    long lengthFor(final Peer member, final long nowNs)
    {
        final PeerProgress progress = member.broadcastProgress();
        final NetworkPath path = member.path();
        final long waitingNs = nowNs - progress.waitingSinceNs();
        if (member.isBelowMinimumMtu() || nowNs - progress.stalledSinceNs() >= MAX_STALL_NS)
        {
            return Long.MAX_VALUE; // Publishing less would not help this member.
        }

        final double recentRate = recentLength / BACKLOG_NS;
        // A link that has just become slow shows its new rate in its window and its RTT first.
        final double rate = path.isCongested() ?
            Math.min(recentRate, (double)path.congestionWindow() / path.rtt().smoothedNs()) : recentRate;
        final double length =
            path.congestionWindow() + Math.max(MIN_RATE, rate) * (BACKLOG_NS + 2 * member.rttNs() + waitingNs);
        final long silenceNs = progress.wasTrailingAtAck() ? 0 : Math.min(waitingNs, nowNs - member.lastSeenNs());
        return (long)Math.scalb(length, (int)(silenceNs / (DOUBLING_NS + path.rtt().timeoutNs())));
    }
}
