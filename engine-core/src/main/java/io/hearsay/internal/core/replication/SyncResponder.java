package io.hearsay.internal.core.replication;

import java.util.ArrayList;
import java.util.function.LongPredicate;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.publish.Outbox;
import io.hearsay.internal.core.publish.Publisher;
import io.hearsay.internal.core.table.DifferenceScan;
import io.hearsay.internal.core.table.TableHealth;
import io.hearsay.internal.core.table.TableReplica;
import io.hearsay.internal.core.table.TableSummary;
import io.hearsay.internal.core.wire.TableSyncFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;

/** Serves the sync sessions that peers request, one session per duty cycle in round-robin order. */
final class SyncResponder
{
    private static final int NO_COMPARISON = -1;
    private static final int MAX_SESSIONS = 8;
    private static final int MAX_REFUSALS = 1_024;

    /** The limit for the summaries of all sessions, which the two longest possible summaries just reach. */
    private static final int MAX_SUMMARIES_LENGTH = 2 * TableSummary.MAX_LENGTH;
    private static final int MAX_REUSED_LENGTH = 128 * 1024;

    private final CycleClock clock;
    private final WorkBudget budget;
    private final Topology topology;
    private final TableReplica replica;
    private final Publisher publisher;
    private final EngineCounters counters;
    private final SyncChannel refusals;
    private final LongPredicate hasReleased;
    private final TableHealth health;

    /** Pairs of a session number and a peer ID that await a refusal. A requester that gets none times out. */
    private final LongArrayList refused = new LongArrayList();

    /** The first {@link #activeCount} sessions are in progress. The others are kept for reuse. */
    private final ArrayList<Session> sessions = new ArrayList<>();
    private int activeCount;
    private int next;

    private enum State
    {
        RECEIVING, SCANNING, FLUSHING
    }

    private final class Session
    {
        private final SyncChannel channel = new SyncChannel(publisher);
        private final DifferenceScan scan = new DifferenceScan(replica);
        private State state;
        private long activeNs;

        /** The time up to which the session's progress has paid. A new session number does not reset it. */
        private long progressNs;

        /** The bucket bits if the peer has requested only a summary, and otherwise {@link #NO_COMPARISON}. */
        private int comparisonBits;

        /** The most memory that the two summaries have needed since this object was created. */
        private int reservedLength;
    }

    SyncResponder(
        final Env env,
        final Topology topology,
        final TableReplica replica,
        final Publisher publisher,
        final LongPredicate hasReleased,
        final TableHealth health)
    {
        clock = env.clock();
        budget = env.budget();
        this.topology = topology;
        this.replica = replica;
        this.publisher = publisher;
        counters = env.counters();
        refusals = new SyncChannel(publisher);
        this.hasReleased = hasReleased;
        this.health = health;
    }

    /** Handles a COMPARE or one part of a REQUEST. Either replaces an earlier session with the same peer. */
    void onRequest(final long peerId, final DirectBuffer buffer, final int offset, final int length)
    {
        final int number = TableSyncFlyweight.session(buffer, offset);
        final boolean isComparison = TableSyncFlyweight.type(buffer, offset) == TableSyncFlyweight.COMPARE;
        displaceSlowSessions(peerId);
        final Session session = findOrOpen(peerId, number);
        if (session == null)
        {
            // Nothing can be appended to the log while a packet is being read, so the refusal is sent later.
            if (isComparison || TableSyncFlyweight.partOffset(buffer, offset) == 0)
            {
                counters.increment(CounterDescriptor.REQUESTS_REJECTED);
                reportBusy(peerId);
                if (refused.size() < 2 * MAX_REFUSALS)
                {
                    refused.addLong(number);
                    refused.addLong(peerId);
                }
            }
        }
        else if (session.channel.session() == number && session.state == State.RECEIVING)
        {
            session.activeNs = clock.nowNs();
            final long earnedNs = Math.max(0, length - TableSyncFlyweight.PART_OFFSET) * SyncRequester.NS_PER_BYTE;
            session.progressNs = Math.min(clock.nowNs(), session.progressNs + earnedNs);
            if (isComparison)
            {
                onCompare(session, TableSyncFlyweight.bits(buffer, offset));
            }
            else if (!reserve(session, TableSyncFlyweight.summaryLength(buffer, offset)))
            {
                reportBusy(peerId);
                refuse(session);
            }
            else if (!session.scan.remote().addPart(buffer, offset, length))
            {
                refuse(session);
            }
        }
    }

    /**
     * Ends the slow sessions if a peer needs a new session. A session that ended at a timeout instead could be opened
     * again before the next attempt of any other peer.
     */
    private void displaceSlowSessions(final long peerId)
    {
        for (int i = activeCount - 1; i >= 0; i--)
        {
            if (clock.nowNs() - sessions.get(i).progressNs > SyncRequester.TIMEOUT_NS && !isServing(peerId))
            {
                close(i);
            }
        }
    }

    private void close(final int index)
    {
        final Session session = sessions.get(index);
        sessions.set(index, sessions.set(--activeCount, session));
        if (session.reservedLength > MAX_REUSED_LENGTH)
        {
            sessions.remove(activeCount);
        }
    }

    private void reportBusy(final long peerId)
    {
        health.onSyncRefused(peerId, sessions.stream().limit(activeCount).mapToLong(each -> each.channel.peerId()));
    }

    private void onCompare(final Session session, final int bits)
    {
        session.comparisonBits = bits;
        if (!reserve(session, 0))
        {
            refuse(session);
        }
    }

    /** Returns false if the summaries of a session do not fit beside those of the others. */
    private boolean reserve(final Session session, final int remoteLength)
    {
        final long length = Math.max(session.reservedLength, (long)remoteLength + replica.maxSummaryLength());
        long total = length;
        for (int i = 0; i < activeCount; i++)
        {
            total += sessions.get(i) == session ? 0 : sessions.get(i).reservedLength;
        }
        if (total <= MAX_SUMMARIES_LENGTH)
        {
            session.reservedLength = (int)length;
        }
        return total <= MAX_SUMMARIES_LENGTH;
    }

    private Session findOrOpen(final long peerId, final int number)
    {
        int index = 0;
        while (index < activeCount && sessions.get(index).channel.peerId() != peerId)
        {
            index++;
        }
        if (index == MAX_SESSIONS)
        {
            return null;
        }
        if (index == sessions.size())
        {
            sessions.add(new Session());
        }

        final Session session = sessions.get(index);
        if (index == activeCount || number - session.channel.session() > 0)
        {
            if (index == activeCount)
            {
                session.progressNs = clock.nowNs();
            }
            activeCount = Math.max(activeCount, index + 1);
            session.channel.open(peerId, number);
            session.scan.remote().clear();
            session.comparisonBits = NO_COMPARISON;
            session.state = State.RECEIVING;
        }
        return session;
    }

    private void refuse(final Session session)
    {
        counters.increment(CounterDescriptor.REQUESTS_REJECTED);
        session.channel.addRefusal();
        session.state = State.FLUSHING;
    }

    int onCycle()
    {
        final int refusedCount = refused.isEmpty() ? 0 : sendRefusal();
        if (activeCount == 0)
        {
            return refusedCount;
        }

        next = next + 1 < activeCount ? next + 1 : 0;
        final Session session = sessions.get(next);
        final Outbox outbox = session.channel.outbox();
        // A request can arrive before its sender has replaced the previous node at its address in the peer table.
        final boolean isAbsent = topology.isAbsent(outbox.peerId()) || hasReleased.test(outbox.peerId());
        final int work = isAbsent || outbox.isBroken() ? 0 : serve(session);
        if (work > 0)
        {
            session.activeNs = clock.nowNs();
            session.progressNs = clock.nowNs();
        }
        final boolean isFlushed = session.state == State.FLUSHING && session.channel.isEmpty();
        final boolean isAbandoned = isAbsent && session.state != State.RECEIVING;
        final boolean hasTimedOut = clock.nowNs() - session.activeNs >= SyncRequester.TIMEOUT_NS;
        if (isFlushed || outbox.isBroken() || isAbandoned || hasTimedOut)
        {
            close(next);
        }
        return refusedCount + work;
    }

    boolean isServing(final long peerId)
    {
        return sessions.stream().limit(activeCount).anyMatch(session -> session.channel.peerId() == peerId);
    }

    /** Returns true if no session or refusal is in progress. */
    boolean isIdle()
    {
        return activeCount == 0 && refused.isEmpty();
    }

    private int sendRefusal()
    {
        refusals.open(refused.popLong(), (int)refused.popLong());
        refusals.addRefusal();
        return topology.isAbsent(refusals.peerId()) ? 0 : refusals.outbox().flush();
    }

    private int serve(final Session session)
    {
        final DifferenceScan scan = session.scan;
        final SyncChannel channel = session.channel;
        final boolean isComparison = session.comparisonBits != NO_COMPARISON;
        if (session.state == State.RECEIVING && (isComparison || scan.remote().isReceived()))
        {
            if (isComparison ? scan.summarize(session.comparisonBits) : scan.begin())
            {
                channel.addSummary(TableSyncFlyweight.SUMMARY, scan.local());
                session.state = isComparison ? State.FLUSHING : State.SCANNING;
            }
            else
            {
                refuse(session);
            }
        }

        final Outbox outbox = channel.outbox();
        final int flushed = channel.flush();
        if (session.state != State.SCANNING || !channel.isEmpty())
        {
            return flushed;
        }
        while (budget.hasRemaining() && !scan.isDone() && outbox.usedLength() < SyncChannel.MAX_QUEUED_LENGTH)
        {
            scan.advance(channel);
        }
        if (scan.isDone())
        {
            channel.addEnd(health.isMissingWrite());
            session.state = State.FLUSHING;
        }
        return flushed + 1 + outbox.flush();
    }
}
