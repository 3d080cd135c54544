package io.hearsay.internal.core.failuredetection;

import java.util.function.Consumer;

/**
 * Decides whether each peer is live, based on timeouts and direct probes. A peer is in one of three states:
 * <ul>
 * <li><em>Healthy</em>: the peer sent a packet within the last half of <code>peerTimeout</code>.</li>
 * <li><em>Suspect</em>: the peer has been silent for longer. It is still live, and is probed every hundredth of
 * <code>peerTimeout</code>.</li>
 * <li><em>Failed</em>: the peer has been silent for <code>peerTimeout</code> or has left. It is not live, and is probed
 * every <code>probeInterval</code>. For one more <code>peerTimeout</code> after a failure, it is probed ten times as
 * often, because after a short outage the peer can still catch up from the log.</li>
 * </ul>
 * Each state has a queue in deadline order, so only the head of each queue has to be checked. The caller polls the
 * queues and sends the probes. {@link LocalHealth} extends the suspicion period while this node suffers pauses.
 *
 * @param <P> the type that represents a peer.
 */
public final class FailureDetector<P extends Liveness<P>>
{
    private static final long US_NS = 1_000L;
    private static final int PROBES_PER_TIMEOUT = 100;
    private static final int RECENT_PROBES_PER_INTERVAL = 10;
    /**
     * The divisor that caps how much one unacknowledged probe counts toward declaring a peer failed. The failure
     * detector sums the time spent waiting for ACKs, but counts at most <code>peerTimeout / WAITS_PER_TIMEOUT</code>
     * per probe. Without this cap, one long pause of the local process could make a healthy peer appear to have failed.
     */
    private static final int WAITS_PER_TIMEOUT = 10;

    private final Liveness.Queue<P> healthy = new Liveness.Queue<>();
    private final Liveness.Queue<P> suspect = new Liveness.Queue<>();
    private final Liveness.Queue<P> recentlyFailed = new Liveness.Queue<>();
    private final Liveness.Queue<P> failed = new Liveness.Queue<>();
    private final ExpectedPeers expected = new ExpectedPeers();
    private final Consumer<P> failureHandler;
    private final LocalHealth localHealth;
    private final long suspectAfterNs;
    private final long retryIntervalNs;
    private final long maxWaitNs;
    private final long probeIntervalNs;

    public FailureDetector(final long peerTimeoutNs, final long probeIntervalNs, final Consumer<P> failureHandler)
    {
        this.probeIntervalNs = probeIntervalNs;
        this.failureHandler = failureHandler;
        suspectAfterNs = peerTimeoutNs / 2;
        retryIntervalNs = peerTimeoutNs / PROBES_PER_TIMEOUT;
        maxWaitNs = peerTimeoutNs / WAITS_PER_TIMEOUT;
        localHealth = new LocalHealth(maxWaitNs, peerTimeoutNs);
    }

    public int liveCount()
    {
        return healthy.size() + suspect.size();
    }

    public ExpectedPeers expected()
    {
        return expected;
    }

    public boolean isLive(final P peer)
    {
        return healthy.contains(peer) || suspect.contains(peer);
    }

    public boolean hasFailed(final P peer)
    {
        return failed.contains(peer) || recentlyFailed.contains(peer);
    }

    /** Must be called in every duty cycle in which this node can send probes, so that local pauses are noticed. */
    public void onCycle(final long nowNs)
    {
        localHealth.onCycle(nowNs);
        if (!expected.isEmpty())
        {
            expected.expire(nowNs);
        }
    }

    /** Returns the time at which {@link #onCycle} must be called again. */
    public long deadlineNs()
    {
        return Math.min(localHealth.deadlineNs(), expected.deadlineNs());
    }

    /** Returns true if probes to a peer have gone unacknowledged for a tenth of <code>peerTimeout</code>. */
    public boolean isUnresponsive(final P peer)
    {
        return peer.waitedUs() >= maxWaitNs / US_NS;
    }

    public void markHealthy(final P peer)
    {
        healthy.addLast(peer);
    }

    /**
     * Handles a peer's departure from the cluster by treating the peer as failed. This node keeps probing the peer's
     * address, in case another node starts there.
     */
    public void onDeparted(final P peer, final long nowNs)
    {
        peer.restartProbeTimer(nowNs);
        markFailed(peer, failed);
    }

    public void remove(final P peer)
    {
        Liveness.Queue.remove(peer);
    }

    /**
     * Returns a previously healthy peer that has been silent for half of <code>peerTimeout</code>, or null if there is
     * none. The peer becomes suspect, and the caller should probe it.
     */
    public P pollHealthy(final long nowNs)
    {
        final P peer = healthy.first();
        return peer == null || nowNs - peer.lastSeenNs() < suspectAfterNs ?
            null : onProbeDue(peer, nowNs - peer.lastSeenNs() - suspectAfterNs, nowNs);
    }

    /**
     * Returns a suspect (recently silent) peer that is due for another probe, or null if there is none. If the peer has
     * been silent for <code>peerTimeout</code>, also marks the peer as failed.
     */
    public P pollSuspect(final long nowNs)
    {
        final P peer = suspect.first();
        return peer == null || nowNs - peer.probedNs() < retryIntervalNs ?
            null : onProbeDue(peer, nowNs - peer.probedNs(), nowNs);
    }

    /** Returns a failed peer that is due for a probe, or null if there is none. */
    public P pollFailed(final long nowNs)
    {
        final P recent = recentlyFailed.first();
        final P peer = recent != null && nowNs - recent.probedNs() >= probeIntervalNs / RECENT_PROBES_PER_INTERVAL ?
            recent : failed.first();
        if (peer == null || peer != recent && nowNs - peer.probedNs() < probeIntervalNs)
        {
            return null;
        }
        peer.restartProbeTimer(nowNs);
        (peer == recent && nowNs - peer.lastSeenNs() < 4 * suspectAfterNs ? recentlyFailed : failed).addLast(peer);
        return peer;
    }

    /** Returns the earliest time at which one of the <code>poll</code> methods returns a peer. */
    public long probeDeadlineNs()
    {
        final P oldest = healthy.first();
        return Math.min(
            Math.min(
                oldest == null ? Long.MAX_VALUE : oldest.lastSeenNs() + suspectAfterNs,
                dueNs(suspect, retryIntervalNs)),
            Math.min(
                dueNs(recentlyFailed, probeIntervalNs / RECENT_PROBES_PER_INTERVAL), dueNs(failed, probeIntervalNs)));
    }

    private long dueNs(final Liveness.Queue<P> queue, final long intervalNs)
    {
        return queue.first() == null ? Long.MAX_VALUE : queue.first().probedNs() + intervalNs;
    }

    private P onProbeDue(final P peer, final long waitedNs, final long nowNs)
    {
        peer.restartProbeTimer(nowNs);
        peer.addWait((int)(Math.min(waitedNs, maxWaitNs) / US_NS / localHealth.multiplier()));
        if (peer.waitedUs() >= (suspectAfterNs - retryIntervalNs) / US_NS)
        {
            // The peer is marked as failed now, because its failure timeout would expire before the next probe is due.
            markFailed(peer, recentlyFailed);
        }
        else
        {
            peer.countProbe();
            suspect.addLast(peer);
        }
        return peer;
    }

    private void markFailed(final P peer, final Liveness.Queue<P> queue)
    {
        final boolean wasLive = isLive(peer);
        queue.addLast(peer);
        if (wasLive)
        {
            failureHandler.accept(peer);
        }
    }
}
