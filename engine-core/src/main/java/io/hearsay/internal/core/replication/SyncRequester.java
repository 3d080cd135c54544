package io.hearsay.internal.core.replication;

import java.util.function.LongPredicate;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.table.EarlyWrites;
import io.hearsay.internal.core.table.MergeResult;
import io.hearsay.internal.core.table.Reconciliation;
import io.hearsay.internal.core.table.TableHealth;
import io.hearsay.internal.core.wire.TableSyncFlyweight;
import org.agrona.DirectBuffer;

/** Runs the one sync session in which this node pulls from a peer, and passes the response to a reconciliation. */
final class SyncRequester
{
    /** A session ends if its peer is silent for this long. Retransmission is left to the point-to-point stream. */
    static final long TIMEOUT_NS = 5_000 * CycleClock.MS_NS;

    /** The time that each byte of progress earns, which demands at least 1 kB/s. */
    static final long NS_PER_BYTE = CycleClock.MS_NS;
    private static final int MAX_BACKOFF = 8;
    private static final int UNKNOWN = -1;

    enum State
    {
        IDLE, RECEIVING, SWEEPING, FINISHED, FAILED
    }

    private final CycleClock clock;
    private final WorkBudget budget;
    private final SyncChannel channel;
    private final Reconciliation reconciliation;
    private final EarlyWrites earlyWrites;
    private final TableHealth health;
    private final LongPredicate isAvailable;
    private final EngineCounters counters;
    private State state = State.IDLE;
    private long activeNs;

    /** The time up to which the session's progress has paid. Messages that change nothing do not count. */
    private long progressNs;

    /** The number of consecutive sessions that were too slow. Each doubles the time that the next may fall behind. */
    private int slowCount;
    private long slowPeerId;
    private long avoidedUntilNs;
    private int receivedCount;
    private int expectedCount;
    private boolean isSourcePartial;
    private long overheadLength;

    SyncRequester(
        final Env env,
        final SyncChannel channel,
        final Reconciliation reconciliation,
        final EarlyWrites earlyWrites,
        final TableHealth health,
        final LongPredicate isAvailable)
    {
        clock = env.clock();
        budget = env.budget();
        this.channel = channel;
        this.reconciliation = reconciliation;
        this.earlyWrites = earlyWrites;
        this.health = health;
        this.isAvailable = isAvailable;
        counters = env.counters();
    }

    State state()
    {
        return state;
    }

    long peerId()
    {
        return channel.peerId();
    }

    /** Returns true if the source of the latest finished session was missing entries for which it had no space. */
    boolean isSourcePartial()
    {
        return isSourcePartial;
    }

    /** Returns the number of bytes in the session's response that were not new entries. */
    long overheadLength()
    {
        return overheadLength;
    }

    void start(final long peerId)
    {
        channel.open(peerId, channel.session() + 1);
        channel.addSummary(TableSyncFlyweight.REQUEST, reconciliation.begin(peerId));
        state = State.RECEIVING;
        activeNs = clock.nowNs();
        progressNs = clock.nowNs();
        receivedCount = 0;
        expectedCount = UNKNOWN;
        overheadLength = 0;
        counters.increment(CounterDescriptor.TABLE_SYNCS);
    }

    /** Acknowledges that the session has finished or failed. */
    void reset()
    {
        health.onReconciled(reconciliation, channel.peerId());
        if (state == State.FINISHED)
        {
            slowCount = 0;
        }
        state = State.IDLE;
    }

    /** Returns true while other peers get their turn, after a session with this one was too slow. */
    boolean isAvoided(final long peerId)
    {
        return peerId == slowPeerId && clock.nowNs() < avoidedUntilNs;
    }

    void onResponse(
        final long peerId, final long peerUs, final DirectBuffer buffer, final int offset, final int length)
    {
        if (state != State.RECEIVING || peerId != channel.peerId())
        {
            return;
        }

        // The rest of an abandoned session precedes the current one in the stream, so it also counts as activity.
        activeNs = clock.nowNs();
        final long progress = reconciliation.progress();
        if (TableSyncFlyweight.session(buffer, offset) == channel.session() && !read(buffer, offset, length, peerUs))
        {
            state = State.FAILED;
        }
        if (reconciliation.progress() != progress)
        {
            progressNs = Math.min(clock.nowNs(), progressNs + length * NS_PER_BYTE);
        }
    }

    private boolean read(final DirectBuffer buffer, final int offset, final int length, final long peerUs)
    {
        overheadLength += length;
        final byte type = TableSyncFlyweight.type(buffer, offset);
        receivedCount += type == TableSyncFlyweight.ENTRY || type == TableSyncFlyweight.KEY ? 1 : 0;
        if (type == TableSyncFlyweight.ENTRY)
        {
            final int entry = offset + TableSyncFlyweight.BODY_OFFSET;
            earlyWrites.onCopied(buffer, entry, length - TableSyncFlyweight.BODY_OFFSET);
            final MergeResult result =
                reconciliation.onEntry(buffer, entry, length - TableSyncFlyweight.BODY_OFFSET, peerUs);
            health.onMerged(result, channel.peerId(), buffer, entry);
            if (result == MergeResult.STORED)
            {
                overheadLength -= length;
            }
            return true;
        }
        if (type == TableSyncFlyweight.END)
        {
            expectedCount = TableSyncFlyweight.count(buffer, offset);
            isSourcePartial = TableSyncFlyweight.isPartial(buffer, offset, length);
            return true;
        }
        if (type == TableSyncFlyweight.REFUSED)
        {
            return false;
        }
        return check(type == TableSyncFlyweight.SUMMARY ?
            reconciliation.remote().addPart(buffer, offset, length) :
            reconciliation.onKey(TableSyncFlyweight.digest(buffer, offset), buffer,
                offset + TableSyncFlyweight.KEY_OFFSET, length - TableSyncFlyweight.KEY_OFFSET));
    }

    private boolean check(final boolean isWellFormed)
    {
        if (!isWellFormed)
        {
            health.onMalformed();
        }
        return isWellFormed;
    }

    int onCycle()
    {
        if (state == State.SWEEPING)
        {
            // The sweep is a separate step, so that the sessions that this node serves cannot starve it.
            budget.beginStep();
            if (reconciliation.sweep())
            {
                state = State.FINISHED;
            }
            return 1;
        }
        if (state != State.RECEIVING)
        {
            return 0;
        }
        if (receivedCount == expectedCount && reconciliation.remote().isReceived())
        {
            state = check(reconciliation.beginSweep()) ? State.SWEEPING : State.FAILED;
            return 1;
        }
        if (channel.outbox().isBroken() || !isAvailable.test(channel.peerId()) ||
            clock.nowNs() - activeNs >= TIMEOUT_NS)
        {
            state = State.FAILED;
            return 0;
        }

        if (clock.nowNs() - progressNs > TIMEOUT_NS << slowCount)
        {
            slowCount = Math.min(MAX_BACKOFF, slowCount + 1);
            slowPeerId = channel.peerId();
            avoidedUntilNs = clock.nowNs() + TIMEOUT_NS;
            state = State.FAILED;
            return 0;
        }

        final int work = channel.flush();
        if (work > 0)
        {
            activeNs = clock.nowNs();
            progressNs = clock.nowNs();
        }
        return work;
    }
}
