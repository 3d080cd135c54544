package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.congestion.NetworkPath;
import io.hearsay.internal.core.congestion.RttEstimator;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerProgress;

/**
 * Limits the broadcasts that the log admits beside a slow member. Every receipt waits for that member's backlog, so it
 * is limited to one window plus what the member acknowledges in a short time. While the backlog is longer, publishing
 * continues at half of the member's rate, or at a fifth if receipts would take over a second.
 * <p>
 * A member that makes no progress may be paused, so the limit then keeps growing at the member's previous rate. If the
 * member had been keeping up, that rate says nothing about its capacity, so a longer silence lifts the limit.
 */
final class BacklogLimit
{
    /** Every receipt waits for the slow member's backlog, so that backlog may take only this long to fetch. */
    private static final long BACKLOG_NS = 150 * CycleClock.MS_NS;
    /** A longer backlog delays receipts too much, so publishing slows down further until it has drained. */
    private static final long URGENT_NS = 1_000 * CycleClock.MS_NS;
    private static final long BURST_NS = 10 * CycleClock.MS_NS;
    /** The window of a member that has recently trailed may be outdated, so no more than this counts. */
    private static final long MAX_TRAILING_WINDOW = 64 * 1024;
    private static final long SLOW_TIMEOUT_NS = 20 * CycleClock.MS_NS;

    /** A link that has just become slow also begins with a silence, so a shorter one does not count as a pause. */
    private static final long PAUSE_NS = 100 * CycleClock.MS_NS;

    /** The time for which the limit remains after a member has caught up, because it is probably still slow. */
    private static final long LINGER_NS = 1_000 * CycleClock.MS_NS;

    /** The bytes per nanosecond that any member is assumed to manage, so that light traffic is not delayed. */
    private static final double MIN_RATE = 32e3 / 1e9;

    /** The rate is measured over whole intervals between releases, because a starved member acknowledges in bursts. */
    private long intervalStartNs;
    private long intervalLength;
    private long previousIntervalNs = BACKLOG_NS;
    private double previousRate;
    private long slowNs;
    private long trailedNs;
    private long updatedNs;
    private double limit = Double.POSITIVE_INFINITY;

    /** The reason why the slowest member trails. */
    private enum Pace
    {
        /** The member keeps up, is paused, or is blocked by its path MTU, so publishing less would not help it. */
        UNLIMITED,

        /** The member's link has a queue, so its rate is the link's capacity, and even light traffic must slow down. */
        CONGESTED,

        /** The member is short of CPU time. It is mostly silent, and receives one window whenever it runs. */
        STARVED,

        /** The member trails for another reason, or has not reported the reason yet. */
        TRAILING
    }

    /**
     * Returns the number of bytes that the log may retain.
     *
     * @param slowest the member for which the log retains the most, or null if no member limits the backlog.
     * @param retained the bytes that the log retains.
     * @param released the bytes that the log has released since the previous call, minus those retained again.
     */
    long update(final Peer slowest, final long retained, final long released, final long nowNs)
    {
        if (released > 0 && nowNs - intervalStartNs >= BACKLOG_NS)
        {
            previousIntervalNs = nowNs - intervalStartNs;
            previousRate = (double)intervalLength / previousIntervalNs;
            intervalStartNs = nowNs;
            intervalLength = 0;
        }
        intervalLength += Math.max(0, released);
        if (slowest != null && isSlow(slowest))
        {
            slowNs = nowNs;
            if (slowest.broadcastProgress().isTrailing())
            {
                trailedNs = nowNs;
            }
        }

        final Pace pace = paceOf(slowest, nowNs);
        if (pace == Pace.UNLIMITED)
        {
            limit = Double.POSITIVE_INFINITY;
        }
        else
        {
            final double measured = rateOf(slowest, pace, nowNs);
            final double rate = Math.max(MIN_RATE, measured);
            final double draining =
                limit - released + drainRate(slowest, pace, measured, retained) * (nowNs - updatedNs);
            limit = Math.max(target(slowest, pace, rate, nowNs), Math.min(draining, retained + rate * BURST_NS));
        }
        updatedNs = nowNs;
        return (long)limit;
    }

    private Pace paceOf(final Peer member, final long nowNs)
    {
        if (member == null || nowNs - slowNs >= LINGER_NS || member.isBelowMinimumMtu())
        {
            return Pace.UNLIMITED;
        }
        if (member.path().isPeerOverloaded() && nowNs - member.path().ackedNs() < LINGER_NS)
        {
            return Pace.STARVED;
        }
        if (isPaused(member, nowNs))
        {
            return Pace.UNLIMITED;
        }
        return member.path().isCongested() ? Pace.CONGESTED : Pace.TRAILING;
    }

    private static boolean isPaused(final Peer member, final long nowNs)
    {
        final PeerProgress progress = member.broadcastProgress();
        final long silenceNs = Math.min(nowNs - progress.stalledSinceNs(), nowNs - member.lastSeenNs());
        return progress.isTrailing() && progress.wasKeepingUp() &&
            silenceNs >= PAUSE_NS + 2 * member.path().rtt().timeoutNs();
    }

    private static boolean isSlow(final Peer member)
    {
        final PeerProgress progress = member.broadcastProgress();
        final RttEstimator rtt = member.path().rtt();
        // A thin link shows in the variation of its RTT even while it is idle, and so before the next burst.
        return progress.isTrailing() || rtt.hasSample() && rtt.timeoutNs() - 2 * rtt.minNs() > SLOW_TIMEOUT_NS;
    }

    private double rateOf(final Peer member, final Pace pace, final long nowNs)
    {
        final long previousNs = Math.min(previousIntervalNs, 2 * BACKLOG_NS);
        if (pace == Pace.STARVED)
        {
            // The member's silences are part of its pace, so the current one counts too.
            return (previousRate * previousNs + intervalLength) /
                (previousNs + Math.max(BACKLOG_NS, nowNs - intervalStartNs));
        }

        // A link that has just become slow shows its new rate in its window and its RTT first. A member that is
        // behind seems faster than that whenever it fills a hole.
        final NetworkPath path = member.path();
        final double windowRate = path.isCongested() || member.broadcastProgress().isBehind() ?
            (double)path.congestionWindow() / path.rtt().recentNs() : Double.MAX_VALUE;
        final double currentRate = (double)intervalLength / previousNs;
        return Math.min(windowRate, Math.max(previousRate, currentRate));
    }

    /** Returns the rate at which publishing continues while the backlog is above its target. */
    private static double drainRate(final Peer member, final Pace pace, final double measured, final long retained)
    {
        final double rate = Math.max(MIN_RATE, measured);
        final boolean isUrgent = member.broadcastProgress().isInSync() && retained > rate * URGENT_NS;
        return Math.max(pace == Pace.CONGESTED ? 0 : MIN_RATE / 2, isUrgent ? measured / 5 : rate / 2);
    }

    private double target(final Peer member, final Pace pace, final double rate, final long nowNs)
    {
        final long waitingNs = nowNs - member.broadcastProgress().stalledSinceNs();
        final long backlogNs = BACKLOG_NS + 2 * member.rttNs();
        // The window may be outdated, or belong to a fast member while the slow one has briefly caught up.
        final long window = Math.min(
            member.path().congestionWindow(), nowNs - trailedNs < LINGER_NS ? MAX_TRAILING_WINDOW : Long.MAX_VALUE);
        return pace == Pace.STARVED ? Math.max(window, rate * backlogNs) : window + rate * (backlogNs + waitingNs);
    }
}
