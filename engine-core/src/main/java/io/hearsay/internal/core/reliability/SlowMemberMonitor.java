package io.hearsay.internal.core.reliability;

import java.util.function.Function;

import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Env;
import io.hearsay.internal.core.node.Timer;
import io.hearsay.internal.core.node.TimerId;
import io.hearsay.internal.core.peer.Peer;
import org.agrona.ErrorHandler;

/**
 * Attributes the time for which publishing has to wait to the member that causes the wait. All such time is added to
 * the member's {@code limiting-time} metric. A member that is short of capacity or has stopped acknowledging is also
 * named in the log.
 */
public final class SlowMemberMonitor
{
    private static final long REPORT_AFTER_NS = 1_000 * CycleClock.MS_NS;
    private static final long REPORT_INTERVAL_NS = 60_000 * CycleClock.MS_NS;

    /** The longest duty cycle that is counted in full. A longer cycle is a pause of this node. */
    private static final long MAX_CYCLE_NS = 20 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Timer timer;
    private final ErrorHandler errorHandler;
    private Function<Peer, String> describer = (peer) -> Long.toHexString(peer.id());
    private Peer limiting;
    private boolean isBackPressure;

    /**
     * The member that has recently caused most of the back pressure, and the time by which it leads all other causes.
     */
    private Peer suspect;
    private long leadNs;
    private Peer reported;
    private long reportedNs;

    public SlowMemberMonitor(final Env env)
    {
        clock = env.clock();
        timer = env.timer(TimerId.SLOW_MEMBER).handler(this::onCycle);
        errorHandler = env.errorHandler();
    }

    /** Sets the function that provides a member's name and address for the log. */
    public void describer(final Function<Peer, String> newDescriber)
    {
        describer = newDescriber;
    }

    /**
     * Records that publishing waits for a member in this duty cycle.
     *
     * @param isMemberFull true if the cause is a closed receive window or unacknowledged messages, and false if it is
     *     the speed of the path.
     */
    public void onLimited(final Peer member, final boolean isMemberFull)
    {
        timer.armDeferrable(0);
        if (isMemberFull || !isBackPressure)
        {
            limiting = member;
            isBackPressure = isMemberFull;
        }
    }

    int onCycle()
    {
        final long elapsedNs = Math.min(MAX_CYCLE_NS, clock.elapsedNs());
        if (limiting != null)
        {
            limiting.onLimiting(elapsedNs);
        }
        suspect = leadNs == 0 && isBackPressure ? limiting : suspect;
        leadNs = Math.max(0, leadNs + (isBackPressure && limiting == suspect ? elapsedNs : -elapsedNs));
        if (leadNs >= REPORT_AFTER_NS)
        {
            leadNs = 0;
            report();
        }
        limiting = null;
        isBackPressure = false;
        if (leadNs > 0)
        {
            timer.armDeferrable(0);
        }
        return 0;
    }

    private void report()
    {
        if (suspect != null && (suspect != reported || clock.nowNs() - reportedNs >= REPORT_INTERVAL_NS))
        {
            reported = suspect;
            reportedNs = clock.nowNs();
            errorHandler.onError(new IllegalStateException(
                "Publishing is slowed down by member " + describer.apply(suspect) + ", which is not accepting " +
                "messages fast enough. Check that member's clients, journal and network connection."));
        }
    }
}
