package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.table.ReplicaComparison;
import io.hearsay.internal.core.table.ReplicaComparison.Verdict;
import io.hearsay.internal.core.table.TableMaintenance;
import io.hearsay.internal.core.wire.TableSyncFlyweight;
import org.agrona.DirectBuffer;

/** Requests the summaries for a {@link ReplicaComparison}. A comparison that fails counts as a divergence. */
final class ComparisonRequester
{
    /** The time in which a write in flight arrives, and in which both replicas expire a value. */
    private static final long ROUND_PAUSE_NS = 2 * TableMaintenance.TICK_US * 1_000;
    private static final long MIN_TIMEOUT_NS = 6 * ROUND_PAUSE_NS;
    private static final long MAX_TIMEOUT_NS = 2_000 * CycleClock.MS_NS;

    private enum State
    {
        IDLE, PAUSING, RECEIVING, FAILED
    }

    private final CycleClock clock;
    private final Timer timer;
    private final SyncChannel channel;
    private final ReplicaComparison comparison;
    private State state = State.IDLE;
    private long peerId;
    private long nextRoundNs;
    private long deadlineNs;

    /** The channel is that of the {@link SyncRequester}, because rounds and sessions share their numbers. */
    ComparisonRequester(
        final CycleClock clock, final Timer timer, final SyncChannel channel, final ReplicaComparison comparison)
    {
        this.clock = clock;
        this.timer = timer;
        this.channel = channel;
        this.comparison = comparison;
    }

    boolean isIdle()
    {
        return state == State.IDLE;
    }

    void start(final Peer peer)
    {
        comparison.begin();
        peerId = peer.id();
        nextRoundNs = clock.nowNs();
        deadlineNs = clock.nowNs() + Math.min(MAX_TIMEOUT_NS, MIN_TIMEOUT_NS + 6 * peer.rttNs());
        state = State.PAUSING;
    }

    void reset()
    {
        state = State.IDLE;
    }

    void onResponse(final long sourceId, final DirectBuffer buffer, final int offset, final int length)
    {
        if (state == State.RECEIVING && sourceId == peerId &&
            TableSyncFlyweight.session(buffer, offset) == channel.session())
        {
            final boolean isAdded = TableSyncFlyweight.type(buffer, offset) == TableSyncFlyweight.SUMMARY &&
                comparison.remote().addPart(buffer, offset, length);
            if (!isAdded)
            {
                state = State.FAILED;
            }
        }
    }

    /** Advances the comparison in progress. The caller must reset it once it is decided. */
    Verdict advance()
    {
        if (state == State.RECEIVING && comparison.remote().isReceived())
        {
            final Verdict verdict = comparison.endRound();
            if (verdict != Verdict.UNDECIDED)
            {
                return verdict;
            }
            nextRoundNs = clock.nowNs() + ROUND_PAUSE_NS;
            state = State.PAUSING;
        }
        if (state == State.FAILED || timer.await(deadlineNs))
        {
            return Verdict.DIVERGED;
        }

        if (state == State.PAUSING && timer.await(nextRoundNs))
        {
            channel.open(peerId, channel.session() + 1);
            channel.addCompare(comparison.bits());
            state = State.RECEIVING;
        }
        if (!channel.isEmpty() && !channel.outbox().isBroken())
        {
            channel.flush();
            timer.retry();
        }
        return Verdict.UNDECIDED;
    }
}
