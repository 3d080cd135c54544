package io.hearsay.internal.core.reliability;

import java.util.ArrayList;

import io.hearsay.internal.core.congestion.RttEstimator;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.LimitCause;
import io.hearsay.internal.core.counters.TopicTable;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.MemberState;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.Warning;

/**
 * Attributes the time for which publishing has to wait to the member that causes the wait. All such time is added to
 * the member's {@code limiting-time} metric. A wait that lasts for seconds is a <em>limit</em>, whose member, topic and
 * cause are logged and shown in the counters.
 * <p>
 * The monitor also names the <em>awaited</em> member, for which receipts have waited for a second. That needs no limit,
 * because a light load fits into the windows of a member that acknowledges late.
 * <p>
 * The members and the topic are each elected by the majority vote of Boyer and Moore, weighted by time and by length.
 */
public final class SlowMemberMonitor
{
    /** A burst also makes publishing wait, so only a wait of this length is reported as a limit. */
    private static final long REPORT_AFTER_NS = 3_000 * CycleClock.MS_NS;
    private static final long MAX_LEAD_NS = 500 * CycleClock.MS_NS;
    private static final long MAX_LEAD_LENGTH = 128 * 1024;

    /** The suspect stands out if its backlog is this many times as long as that of another member. */
    private static final int BACKLOG_RATIO = 16;

    /** The longest duty cycle that is counted in full. A longer cycle is a pause of this node. */
    private static final long MAX_CYCLE_NS = 20 * CycleClock.MS_NS;

    /** A message of this age delays its receipt by about a second, including its time in the client. */
    private static final long SLOW_RECEIPT_NS = 900 * CycleClock.MS_NS;

    /** After a pause of this node, old messages are acknowledged before any member has gained this lead. */
    private static final long MIN_AWAITED_LEAD_NS = 100 * CycleClock.MS_NS;

    /** The time for which a member remains named, which bridges the breaks of an intermittent fault. */
    private static final long AWAITED_NOTICE_NS = 10_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Timer timer;
    private final Conditions conditions;
    private final EngineCounters counters;
    private final LocalNode localNode;
    private final PeerTable peers;
    private Peer limiting;
    private boolean isBackPressure;

    /** The time by which the recent waits exceed the time without any. */
    private long waitedNs;
    private Peer suspect;
    private Peer closed;
    private long closedNs;
    private long leadNs;

    /** The time by which the waits for all members alike exceed the waits in which the suspect stood out. */
    private long sharedNs;
    private int topic;
    private long leadLength;
    private long pacingMemberId;
    private int pacedTopic;

    private Peer awaited;
    private long awaitedLeadNs;
    private long watermarkNs;

    public SlowMemberMonitor(final Env env, final LocalNode localNode, final PeerTable peers)
    {
        clock = env.clock();
        timer = env.timer(TimerId.SLOW_MEMBER).handler(this::onCycle);
        conditions = env.conditions();
        counters = env.counters();
        this.localNode = localNode;
        this.peers = peers;
    }

    /**
     * Records that publishing waits for a member in this duty cycle.
     *
     * @param isMemberFull true if the cause is a closed receive window or unacknowledged messages, and false if it is
     *     the speed of the path.
     */
    public void onLimited(final Peer member, final boolean isMemberFull)
    {
        if (member.broadcastProgress().isLagging())
        {
            return; // The member has been reported as out of sync, and broadcasts do not wait for it.
        }

        timer.armDeferrable(0);
        if (isMemberFull || !isBackPressure)
        {
            limiting = member;
            isBackPressure = isMemberFull;
        }
    }

    public void onPublished(final int batchTopic, final int length)
    {
        if (waitedNs == 0)
        {
            leadLength = 0;
        }
        if (leadLength == 0)
        {
            topic = batchTopic;
        }
        leadLength = Math.max(0, Math.min(MAX_LEAD_LENGTH, leadLength + (batchTopic == topic ? length : -length)));
    }

    /** Records the member whose listener has been slowing a client's topic down for seconds, or 0 for none. */
    public void onPaced(final long memberId, final int topicNumber)
    {
        if (memberId != 0 || pacingMemberId != 0)
        {
            // The value comes from shared memory.
            pacingMemberId = memberId == localNode.id() || peers.find(memberId) != null ? memberId : 0;
            pacedTopic = topicNumber;
            update();
        }
    }

    /** Attributes the time since the previous update of the watermark to a member, if receipts are overdue. */
    void onWatermark(final BroadcastStream stream)
    {
        final long elapsedNs = Math.min(MAX_CYCLE_NS, clock.nowNs() - watermarkNs);
        watermarkNs = clock.nowNs();
        final long ageNs = stream.unsettledAgeNs();
        if (ageNs < SLOW_RECEIPT_NS / 2)
        {
            awaitedLeadNs = 0;
            return;
        }

        // All members are missing a message that has not been pushed, but only one of them delays the push.
        final boolean isUnsent = stream.origin().sendWindow().sent() <= stream.settled();
        final Peer member = isUnsent && waitedNs > 0 ? suspect : stream.awaitedMember();
        if (awaitedLeadNs == 0)
        {
            awaited = member;
        }
        final long voteNs = member == awaited ? elapsedNs : -elapsedNs;
        awaitedLeadNs = Math.max(0, Math.min(MAX_LEAD_NS, awaitedLeadNs + voteNs));

        if (awaited != null && ageNs >= SLOW_RECEIPT_NS && awaitedLeadNs >= MIN_AWAITED_LEAD_NS)
        {
            reportAwaited(awaited);
        }
    }

    int onCycle()
    {
        final long elapsedNs = Math.min(MAX_CYCLE_NS, clock.elapsedNs());
        if (suspect != null && (suspect.hasDeparted() || suspect.broadcastProgress().isLagging()))
        {
            // The next member in line must not be blamed for the time that was spent waiting for this one.
            suspect = null;
            waitedNs = 0;
            leadNs = 0;
        }
        if (limiting != null)
        {
            limiting.onLimiting(elapsedNs);
            if (leadNs == 0)
            {
                suspect = limiting;
            }
            if (limiting == suspect && limiting.path().isResponsive() && !limiting.path().isOpen())
            {
                closed = limiting; // The window of a slow reader keeps opening a little.
                closedNs = clock.nowNs();
            }
            leadNs = Math.max(0, Math.min(MAX_LEAD_NS, leadNs + (limiting == suspect ? elapsedNs : -elapsedNs)));
            if (waitedNs < REPORT_AFTER_NS / 2)
            {
                sharedNs = 0;
            }
            else
            {
                sharedNs = Math.max(0, Math.min(2 * MAX_LEAD_NS, sharedNs + (isWaitShared() ? elapsedNs : -elapsedNs)));
            }
        }

        // The margin above the threshold keeps a short break from ending a limit.
        waitedNs = limiting == null ? Math.max(0, waitedNs - clock.elapsedNs()) :
            Math.min(REPORT_AFTER_NS + MAX_LEAD_NS, waitedNs + elapsedNs);
        if (waitedNs == 0)
        {
            leadNs = 0;
        }
        update();
        limiting = null;
        isBackPressure = false;
        if (waitedNs > 0)
        {
            timer.armDeferrable(0);
        }
        return 0;
    }

    private void update()
    {
        if (waitedNs < REPORT_AFTER_NS)
        {
            show(pacingMemberId == 0 ? LimitCause.NONE : LimitCause.LISTENER, pacingMemberId, pacedTopic);
        }
        else if (MemberState.of(suspect, clock.nowNs()) == MemberState.SUSPENDED)
        {
            show(LimitCause.SILENT, suspect.id(), topic);
        }
        else if (closed == suspect && clock.nowNs() - closedNs < REPORT_AFTER_NS)
        {
            show(LimitCause.READER, suspect.id(), topic);
        }
        else if (suspect.path().isPeerOverloaded() || clock.isOverloaded() && sharedNs > MAX_LEAD_NS)
        {
            show(LimitCause.CPU, suspect.path().isPeerOverloaded() ? suspect.id() : localNode.id(), topic);
        }
        else
        {
            show(LimitCause.LINK, sharedNs > MAX_LEAD_NS ? localNode.id() : suspect.id(), topic);
        }
    }

    /**
     * Returns true if the cause appears to be local: no member keeps up, and either this node is overloaded or several
     * paths all have a similar queue. Queues alone prove nothing, because the RTT of an idle path can be outdated.
     */
    private boolean isWaitShared()
    {
        final ArrayList<Peer> members = peers.ring().all();
        long minNs = Long.MAX_VALUE;
        long maxNs = 0;
        for (int i = 0; i < members.size(); i++)
        {
            final Peer member = members.get(i);
            if (BACKLOG_RATIO * backlog(member) < backlog(suspect))
            {
                return false;
            }
            minNs = Math.min(minNs, queueingNs(member));
            maxNs = Math.max(maxNs, queueingNs(member));
        }
        final boolean areAllEquallySlow =
            members.size() > 1 && minNs > RttEstimator.GRANULARITY_NS && maxNs <= 2 * minNs;
        return clock.isOverloaded() || areAllEquallySlow;
    }

    private long backlog(final Peer member)
    {
        return Math.max(0, localNode.origin().window.highest() - member.broadcastProgress().position());
    }

    private static long queueingNs(final Peer member)
    {
        return member.path().rtt().smoothedNs() - member.path().rtt().minNs();
    }

    private void show(final LimitCause cause, final long memberId, final int topicNumber)
    {
        final long previous = counters.get(CounterDescriptor.LIMIT_CAUSE);
        final long previousId = counters.get(CounterDescriptor.LIMIT_MEMBER);
        if (previous != LimitCause.NONE.ordinal() && (previous != cause.ordinal() || previousId != memberId))
        {
            conditions.clear(codeOf(LimitCause.of(previous)), previousId);
        }
        counters.set(CounterDescriptor.LIMIT_MEMBER, memberId);
        counters.set(CounterDescriptor.LIMIT_TOPIC, cause == LimitCause.NONE ? 0 : topicNumber);
        counters.set(CounterDescriptor.LIMIT_CAUSE, cause.ordinal());
        if (cause != LimitCause.NONE && !conditions.isRaised(codeOf(cause), memberId, topicNumber))
        {
            final String topic = TopicTable.labelOf(topicNumber, counters.topics().read());
            conditions.raise(new Warning(
                codeOf(cause), memberId, topicNumber, cause.explain(topic, conditions.nameOf(memberId)) + "."),
                topicNumber);
        }
    }

    private void reportAwaited(final Peer member)
    {
        if (!conditions.tryRepeat(Warning.Code.RECEIPTS_DELAYED, member.id()))
        {
            conditions.report(new Warning(Warning.Code.RECEIPTS_DELAYED, member.id(),
                "Receipts have recently waited for a second or more for " + conditions.nameOf(member.id()) +
                ". Check that member's network link, CPU and listeners."), AWAITED_NOTICE_NS);
        }
    }

    private static Warning.Code codeOf(final LimitCause cause)
    {
        return switch (cause)
        {
            case LISTENER -> Warning.Code.LIMITED_BY_LISTENER;
            case READER -> Warning.Code.LIMITED_BY_READER;
            case LINK -> Warning.Code.LIMITED_BY_LINK;
            case CPU -> Warning.Code.LIMITED_BY_CPU;
            case SILENT -> Warning.Code.LIMITED_BY_SILENCE;
            case NONE -> throw new IllegalArgumentException("There is no limit to report.");
        };
    }
}
