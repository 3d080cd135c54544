package io.hearsay.internal.core.push;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.congestion.Cubic;
import io.hearsay.internal.core.congestion.Pacer;
import io.hearsay.internal.core.congestion.RttEstimator;
import io.hearsay.internal.core.peer.MemberState;
import io.hearsay.internal.core.peer.Peer;

/**
 * Paces broadcasts for a congested member whose window does not restrain them. The stream could otherwise get ahead by
 * more than the member's link carries in many seconds, and every receipt would wait behind that backlog.
 */
public final class StragglerPacer
{
    /** A member that has received nothing for this long is not merely congested, and its rate is outdated. */
    private static final long MAX_STALL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_BACKLOG_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A shorter backlog is normal while a lost packet is being repaired. */
    private static final int MAX_BACKLOG_WINDOWS = 8;
    private static final int BACKLOG_SLOWDOWN = 4;
    /** The stream may be this far ahead of the pace, so that light traffic is not delayed. */
    private static final long BURST_LENGTH = 8 * 1024;

    private final Pacer pacer = new Pacer();
    private Peer slowest;
    private long lengthPerRtt;
    /** The RTT of the slowest straggler, or 0 if there is none. */
    private long rttNs;

    /** Begins a pass over the members. */
    public void begin()
    {
        rttNs = 0;
    }

    /**
     * Records a member whose windows the next packet ignores. A few lost packets make a congested member look like one
     * that has crashed, so the stream keeps its pace at first.
     */
    public void onSkipped(final Peer member, final MemberState state, final long nowNs)
    {
        if (!state.isAwaited())
        {
            limit(member, 1, nowNs);
        }
    }

    /**
     * Records the number of pushed bytes that a member has not acknowledged. The minimum windows of several publishers
     * can overload its link, so that pushes are lost faster than they are repaired.
     */
    public void onBacklog(final Peer member, final long length, final long nowNs)
    {
        final long window = member.path().congestionWindow();
        if (member.path().isCongested() && window < 2 * Cubic.MIN_WINDOW && length > MAX_BACKLOG_WINDOWS * window &&
            length / window * member.path().rtt().smoothedNs() > MAX_BACKLOG_NS &&
            member.broadcastProgress().isInSync())
        {
            limit(member, BACKLOG_SLOWDOWN, nowNs);
        }
    }

    /** Returns the earliest time at which the next packet may be sent. */
    public long dueNs()
    {
        return rttNs == 0 ? Long.MIN_VALUE : Math.max(0, pacer.dueNs()) - BURST_LENGTH * rttNs / lengthPerRtt;
    }

    /** Returns the member that determines {@link #dueNs()}. */
    public Peer slowest()
    {
        return slowest;
    }

    /** Charges a packet at the rate of the slowest straggler, if there is one. */
    public void onSent(final int length, final long nowNs)
    {
        if (rttNs != 0)
        {
            pacer.onSent(length, lengthPerRtt, rttNs, nowNs);
        }
    }

    private void limit(final Peer member, final int slowdown, final long nowNs)
    {
        // A window that is minimal or was lost can be several times what the link carries, and counts as one datagram.
        final long window = member.isLosingPushes() ? 0 : member.path().congestionWindow();
        final long excess = Math.max(0, window - Cubic.MIN_WINDOW);
        final long length = (excess + Cubic.DATAGRAM_LENGTH) / slowdown;
        final RttEstimator rtt = member.path().rtt();
        if (rtt.hasSample() && !member.isBelowMinimumMtu() &&
            nowNs - member.broadcastProgress().stalledSinceNs() < MAX_STALL_NS &&
            (rttNs == 0 || (double)length / rtt.smoothedNs() < (double)lengthPerRtt / rttNs))
        {
            slowest = member;
            lengthPerRtt = length;
            rttNs = rtt.smoothedNs();
        }
    }
}
