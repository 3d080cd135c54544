package io.hearsay.internal.core.status;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.Warning;

/**
 * Reports the effects of the lag limit: the members for which this node no longer waits, whether a publisher no
 * longer waits for this node, and the time up to which this node is current.
 */
public final class LagReporter
{
    private static final long MAX_INTERVAL_NS = 250 * CycleClock.MS_NS;
    private static final int AGES_PER_TIMEOUT = 64;

    private final CycleClock clock;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final PeerTable peers;
    private final LongSupplier outrunningPublisher;
    private final LongSupplier insistingPublisher;
    private final LongPredicate isStillLagging = this::isLagging;
    private final long maxLagNs;
    private final long renewalIntervalNs;
    private final long ageUnitNs;
    private final int[] peerCountByAge = new int[AGES_PER_TIMEOUT];
    private long behindNs;
    private long reportDueNs;
    private long renewalDueNs;

    /**
     * Creates a reporter.
     *
     * @param outrunningPublisher returns the ID of a publisher that does not wait for this node, or 0.
     * @param insistingPublisher returns the ID of a publisher that keeps sending lag notices, or 0.
     */
    public LagReporter(
        final Env env,
        final PeerTable peers,
        final LongSupplier outrunningPublisher,
        final LongSupplier insistingPublisher)
    {
        clock = env.clock();
        counters = env.counters();
        conditions = env.conditions();
        this.peers = peers;
        this.outrunningPublisher = outrunningPublisher;
        this.insistingPublisher = insistingPublisher;
        maxLagNs = env.settings().get(EngineOption.MAX_LAG);
        final long peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
        final long leaseNs = (maxLagNs == 0 ? peerTimeoutNs : Math.min(maxLagNs, peerTimeoutNs)) / 2;
        renewalIntervalNs = leaseNs / EngineField.UPDATES_PER_LEASE;
        ageUnitNs = peerTimeoutNs / AGES_PER_TIMEOUT;
        counters.set(EngineField.MAX_LAG, maxLagNs);
        counters.set(EngineField.CACHE_LEASE, leaseNs);
    }

    long dueNs()
    {
        // Only the lease needs its own timer. The regular status cycle is frequent enough for the reports.
        return renewalDueNs;
    }

    void onCycle()
    {
        reportSelf();
        renewCacheLease();
        renewalDueNs = clock.nowNs() + renewalIntervalNs;
        if (clock.nowNs() >= reportDueNs)
        {
            reportDueNs = clock.nowNs() + Math.min(MAX_INTERVAL_NS, renewalIntervalNs);
            reportLagging();
        }
    }

    /** Publishes the current time, unless datagrams may be unread after a pause, or delayed in the network. */
    void renewCacheLease()
    {
        if (clock.receiveDelayNs() == 0 && counters.get(EngineField.ROUND_TRIP_DELAY) == 0)
        {
            counters.set(EngineField.CURRENT_AT, clock.nowMs());
            reportQuorum();
        }
    }

    /** Unlike the verdicts of the failure detector, the reported time shows a partition before any member reacts. */
    private void reportQuorum()
    {
        Arrays.fill(peerCountByAge, 0);
        final ArrayList<Peer> members = peers.ring().all();
        for (int i = 0; i < members.size(); i++)
        {
            final long age = Math.max(0, Math.ceilDiv(clock.nowNs() - members.get(i).aliveNs(), ageUnitNs));
            if (age < AGES_PER_TIMEOUT)
            {
                peerCountByAge[(int)age]++;
            }
        }

        final long size = counters.get(EngineField.MEMBERS) + counters.get(EngineField.MISSING_MEMBERS);
        long awaitedCount = Math.max(Math.ceilDiv(size, 2), counters.get(EngineField.REQUIRED_MEMBERS)) - 1;
        for (int age = 0; age < AGES_PER_TIMEOUT; age++)
        {
            awaitedCount -= peerCountByAge[age];
            if (awaitedCount <= 0)
            {
                counters.set(EngineField.QUORUM_AT, clock.nowMs() - age * ageUnitNs / CycleClock.MS_NS);
                return;
            }
        }
    }

    private void reportSelf()
    {
        final long outrunningId = outrunningPublisher.getAsLong();
        counters.set(CounterDescriptor.LAGGING, outrunningId == 0 ? 0 : 1);
        // Any member can send lag notices, so one that keeps caches out of use is named even if this node is in sync.
        final long publisherId = outrunningId != 0 ? outrunningId : insistingPublisher.getAsLong();
        final long revision = outrunningId != 0 ? publisherId : ~publisherId;
        if (publisherId != 0 || counters.get(EngineField.CATCHING_UP) != 0)
        {
            behindNs = clock.nowNs();
        }

        // The notices that would contradict the end are missing during a pause or a partition, so it needs a packet.
        if (publisherId == 0 && !conditions.rows().isEmpty() && peers.hasSeenMemberSince(behindNs))
        {
            conditions.clear(Warning.Code.NODE_LAGGING);
        }
        else if (publisherId != 0 && !conditions.isRaised(Warning.Code.NODE_LAGGING, 0, revision))
        {
            final String text = outrunningId != 0 ? describeOutrun(publisherId) : describeInsisting(publisherId);
            conditions.raise(new Warning(Warning.Code.NODE_LAGGING, publisherId, text).about(0), revision);
        }
    }

    private String describeOutrun(final long publisherId)
    {
        return "This node is out of sync: it trails too far, so member " + conditions.nameOf(publisherId) +
            " no longer waits for it. It bypasses its caches and can miss messages. Check its network link, CPU " +
            "and readers" + (maxLagNs == 0 ? "." : ", or increase hearsay.maxLag.");
    }

    private String describeInsisting(final long publisherId)
    {
        return "Member " + conditions.nameOf(publisherId) + " keeps reporting that this node trails its messages, so " +
            "this node bypasses the caches that the member may invalidate. Check this node's network link, CPU " +
            "and readers. If they are healthy, investigate that member.";
    }

    private void reportLagging()
    {
        final ArrayList<Peer> members = peers.ring().all();
        int count = 0;
        for (int i = 0; i < members.size(); i++)
        {
            final Peer member = members.get(i);
            final boolean isLagging = member.broadcastProgress().isLagging();
            count += isLagging ? 1 : 0;
            if (isLagging && !conditions.isRaised(Warning.Code.MEMBER_LAGGING, member.id()))
            {
                conditions.raise(new Warning(Warning.Code.MEMBER_LAGGING, member.id(),
                    "Member " + conditions.nameOf(member.id()) + " is out of sync: " + describeLimit() + ", so " +
                    "broadcasts and receipts no longer wait for it, and it can miss messages. Check its network " +
                    "link, CPU and readers, or publish less."));
            }
        }
        counters.set(CounterDescriptor.LAGGING_MEMBERS, count);
        conditions.retain(Warning.Code.MEMBER_LAGGING, isStillLagging);
    }

    private String describeLimit()
    {
        return maxLagNs == 0 ? "it trails by almost hearsay.deliveryTimeout" :
            "it has exceeded hearsay.maxLag=" + EngineOption.MAX_LAG.unit().format(maxLagNs);
    }

    private boolean isLagging(final long memberId)
    {
        final Peer member = peers.find(memberId);
        return member != null && peers.isLive(member) && !member.broadcastProgress().isInSync();
    }
}
