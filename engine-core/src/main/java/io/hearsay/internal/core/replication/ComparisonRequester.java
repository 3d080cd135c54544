package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.table.ReplicaComparison;
import io.hearsay.internal.core.table.ReplicaComparison.Verdict;
import io.hearsay.internal.core.table.TableMaintenance;
import io.hearsay.internal.core.wire.TableSyncFlyweight;
import org.agrona.DirectBuffer;

/** Requests the summaries for a {@link ReplicaComparison}. A slow or busy peer is no sign of a divergence. */
final class ComparisonRequester
{
    /** The time in which a write in flight arrives, and in which both replicas expire a value. */
    private static final long ROUND_PAUSE_NS = 2 * TableMaintenance.TICK_US * 1_000;

    /** The longest comparison, which outlasts any backlog that a publisher still delivers. */
    private static final long TIMEOUT_NS = 20_000 * CycleClock.MS_NS;

    private enum State
    {
        IDLE, PAUSING, RECEIVING, REFUSED, MALFORMED
    }

    private final CycleClock clock;
    private final Timer timer;
    private final SyncChannel channel;
    private final ReplicaComparison comparison;
    private State state = State.IDLE;
    private long peerId;

    /** The latest peer that has refused or ignored a request, unless it has sent a summary since. */
    private long refusingPeerId;
    private long nextRoundNs;
    private long deadlineNs;
    private long responseDeadlineNs;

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
        deadlineNs = clock.nowNs() + TIMEOUT_NS;
        state = State.PAUSING;
    }

    void reset()
    {
        state = State.IDLE;
    }

    void onResponse(final long sourceId, final DirectBuffer buffer, final int offset, final int length)
    {
        if (state != State.RECEIVING || sourceId != peerId)
        {
            return;
        }

        responseDeadlineNs = clock.nowNs() + SyncRequester.TIMEOUT_NS;
        if (TableSyncFlyweight.session(buffer, offset) == channel.session())
        {
            final byte type = TableSyncFlyweight.type(buffer, offset);
            if (type == TableSyncFlyweight.REFUSED)
            {
                state = State.REFUSED;
            }
            else if (type != TableSyncFlyweight.SUMMARY || !comparison.remote().addPart(buffer, offset, length))
            {
                state = State.MALFORMED;
            }
        }
    }

    /** Advances the comparison in progress. The caller must reset it once it is decided. */
    Verdict advance()
    {
        if (state == State.RECEIVING && comparison.remote().isReceived())
        {
            if (refusingPeerId == peerId)
            {
                refusingPeerId = 0;
            }
            final Verdict verdict = comparison.endRound();
            if (verdict != Verdict.UNDECIDED)
            {
                return verdict;
            }
            nextRoundNs = clock.nowNs() + ROUND_PAUSE_NS;
            state = State.PAUSING;
        }
        if (state == State.MALFORMED)
        {
            return Verdict.DIVERGED;
        }
        if (state == State.REFUSED || state == State.RECEIVING && timer.await(responseDeadlineNs))
        {
            // A peer that never compares must still be pulled from.
            final boolean isRepeated = refusingPeerId == peerId;
            refusingPeerId = peerId;
            return isRepeated ? Verdict.DIVERGED : Verdict.ABANDONED;
        }
        if (timer.await(deadlineNs))
        {
            return comparison.awaitsFirstBaseline() ? Verdict.DIVERGED : Verdict.ABANDONED;
        }

        if (state == State.PAUSING && timer.await(nextRoundNs))
        {
            channel.open(peerId, channel.session() + 1);
            channel.addCompare(comparison.bits());
            responseDeadlineNs = clock.nowNs() + SyncRequester.TIMEOUT_NS;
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
