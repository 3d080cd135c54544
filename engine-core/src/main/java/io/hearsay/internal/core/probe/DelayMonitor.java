package io.hearsay.internal.core.probe;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.MemberRing;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.Warning;
import org.jspecify.annotations.NullMarked;

import java.util.concurrent.TimeUnit;

/**
 * Notices that the round trips to all neighbors take seconds. This node may then be outdated, and cannot rely on the
 * publishers to report that, because their lag notices are delayed too.
 */
@NullMarked
public final class DelayMonitor
{
    private static final long INTERVAL_NS = 500 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Conditions conditions;
    private final Timer timer;
    private final EngineCounters counters;
    private final MemberRing ring;
    private final Prober prober;

    /** By default, this is below the time from a publisher's first lag notice to its first receipt without the node. */
    private final long limitNs;
    private long probeDueNs;
    private int nextNeighbor;

    public DelayMonitor(final Env env, final PeerTable peers, final Prober prober)
    {
        clock = env.clock();
        conditions = env.conditions();
        timer = env.timer(TimerId.DELAY_MONITOR).handler(this::onCycle);
        counters = env.counters();
        ring = peers.ring();
        this.prober = prober;
        limitNs = Math.max(env.settings().get(EngineOption.PEER_TIMEOUT) / 4 * 3, 2 * INTERVAL_NS);
    }

    /** Every change of a peer's liveness also runs the timer. */
    private int onCycle()
    {
        timer.armDeferrable(INTERVAL_NS);
        long shortestNs = ring.neighborCount() == 0 ? 0 : Long.MAX_VALUE;
        for (int i = 0; i < ring.neighborCount(); i++)
        {
            final Peer peer = ring.neighbor(i);
            shortestNs = Math.min(shortestNs, Math.max(peer.probeDelayNs(), peer.path().rtt().recentNs()));
        }

        final boolean isDelayed = shortestNs > limitNs;
        counters.set(EngineField.ROUND_TRIP_DELAY, isDelayed ? shortestNs : 0);
        report(isDelayed, TimeUnit.NANOSECONDS.toSeconds(shortestNs));

        // Nothing else probes a peer whose packets keep arriving, so nothing would show the end of the delay.
        if (isDelayed && timer.await(probeDueNs))
        {
            nextNeighbor = (nextNeighbor + 1) % ring.neighborCount();
            prober.tryProbe(ring.neighbor(nextNeighbor).address());
            probeDueNs = clock.nowNs() + INTERVAL_NS;
            timer.arm(probeDueNs);
        }
        return 0;
    }

    private void report(final boolean isDelayed, final long seconds)
    {
        if (!isDelayed)
        {
            conditions.clear(Warning.Code.ROUND_TRIPS_DELAYED);
        }
        else if (!conditions.isRaised(Warning.Code.ROUND_TRIPS_DELAYED, 0, seconds))
        {
            conditions.raise(new Warning(Warning.Code.ROUND_TRIPS_DELAYED, "This node may be outdated and bypasses " +
                "its caches, because round trips to the other members take at least " + seconds + " s. Check this " +
                "node's network link."), seconds);
        }
    }
}
