package io.hearsay.internal.core.status;

import java.util.ArrayList;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Warning;
import org.agrona.ErrorHandler;
import org.agrona.collections.Long2LongHashMap;

/**
 * Reports the effects of the lag limit: the members for which this node no longer waits, whether a publisher no
 * longer waits for this node, and the time up to which this node is current. A return is logged no sooner than ten
 * seconds after the warning, which limits the rate of both. It also needs a later packet, because the notices that
 * would contradict it are missing during a pause or a partition.
 */
public final class LagReporter
{
    private static final long MAX_INTERVAL_NS = 250 * CycleClock.MS_NS;
    private static final long MIN_EPISODE_NS = 10_000 * CycleClock.MS_NS;
    private static final long NOT_REPORTED = 0;

    private final CycleClock clock;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final PeerTable peers;
    private final LongSupplier outrunningPublisher;
    private final LongSupplier insistingPublisher;
    private final LongFunction<String> describer;
    private final long maxLagNs;
    private final long renewalIntervalNs;
    private final Long2LongHashMap reportedNsByMember = new Long2LongHashMap(NOT_REPORTED);
    private long selfReportedNs = NOT_REPORTED;
    private long selfLaggedNs;
    private long reportedInsistingId;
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
        final LongSupplier insistingPublisher,
        final LongFunction<String> describer)
    {
        clock = env.clock();
        counters = env.counters();
        errorHandler = env.errorHandler();
        this.peers = peers;
        this.outrunningPublisher = outrunningPublisher;
        this.insistingPublisher = insistingPublisher;
        this.describer = describer;
        maxLagNs = env.settings().get(EngineOption.MAX_LAG);
        final long peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
        final long leaseNs = (maxLagNs == 0 ? peerTimeoutNs : Math.min(maxLagNs, peerTimeoutNs)) / 2;
        renewalIntervalNs = leaseNs / EngineField.UPDATES_PER_LEASE;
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
        reportInsisting();
        renewCacheLease();
        renewalDueNs = clock.nowNs() + renewalIntervalNs;
        if (clock.nowNs() >= reportDueNs)
        {
            reportDueNs = clock.nowNs() + Math.min(MAX_INTERVAL_NS, renewalIntervalNs);
            reportLagging();
            reportReturned();
        }
    }

    /** Publishes the current time, unless datagrams may be unread after a pause, or delayed in the network. */
    void renewCacheLease()
    {
        if (clock.receiveDelayNs() == 0 && counters.get(EngineField.ROUND_TRIP_DELAY) == 0)
        {
            counters.set(EngineField.CURRENT_AT, clock.nowMs());
        }
    }

    private void reportSelf()
    {
        final long publisherId = outrunningPublisher.getAsLong();
        counters.set(CounterDescriptor.LAGGING, publisherId == 0 ? 0 : 1);
        final boolean isBehind = publisherId != 0 || counters.get(EngineField.CATCHING_UP) != 0;
        if (isBehind)
        {
            selfLaggedNs = clock.nowNs();
        }
        if (publisherId != 0 && selfReportedNs == NOT_REPORTED)
        {
            selfReportedNs = clock.nowNs();
            errorHandler.onError(new Warning(Warning.Code.NODE_LAGGING, publisherId,
                "This node is out of sync: it trails too far, so member " + describer.apply(publisherId) +
                " no longer waits for it. It bypasses its caches and can miss messages. Check its network link, CPU " +
                "and readers" + (maxLagNs == 0 ? "." : ", or increase hearsay.maxLag.")));
        }
        else if (selfReportedNs != NOT_REPORTED &&
            peers.hasSeenMemberSince(Math.max(selfLaggedNs, selfReportedNs + MIN_EPISODE_NS)))
        {
            selfReportedNs = NOT_REPORTED;
            EventLog.log(errorHandler, "This node is in sync again.");
        }
    }

    /** Any member can send lag notices, so one that keeps caches out of use is named even if this node is in sync. */
    private void reportInsisting()
    {
        final long publisherId = insistingPublisher.getAsLong();
        if (publisherId != 0 && publisherId != reportedInsistingId && selfReportedNs == NOT_REPORTED)
        {
            errorHandler.onError(new Warning(Warning.Code.NODE_LAGGING, publisherId,
                "Member " + describer.apply(publisherId) + " keeps reporting that this node trails its messages, so " +
                "this node bypasses the caches that the member may invalidate. Check this node's network link, CPU " +
                "and readers. If they are healthy, investigate that member."));
        }
        reportedInsistingId = publisherId;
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
            if (isLagging && !reportedNsByMember.containsKey(member.id()))
            {
                reportedNsByMember.put(member.id(), clock.nowNs());
                errorHandler.onError(new Warning(Warning.Code.MEMBER_LAGGING, member.id(),
                    "Member " + describer.apply(member.id()) + " is out of sync: " + describeLimit() + ", so " +
                    "broadcasts and receipts no longer wait for it, and it can miss messages. Check its network " +
                    "link, CPU and readers, or publish less."));
            }
        }
        counters.set(CounterDescriptor.LAGGING_MEMBERS, count);
    }

    private String describeLimit()
    {
        return maxLagNs == 0 ? "it trails by almost hearsay.deliveryTimeout" :
            "it has exceeded hearsay.maxLag=" + EngineOption.MAX_LAG.unit().format(maxLagNs);
    }

    private void reportReturned()
    {
        for (final Long2LongHashMap.KeyIterator ids = reportedNsByMember.keySet().iterator(); ids.hasNext();)
        {
            final long id = ids.nextValue();
            final Peer member = peers.find(id);
            if (member == null)
            {
                ids.remove();
            }
            else if (peers.isLive(member) && member.broadcastProgress().isInSync() &&
                member.lastSeenNs() - reportedNsByMember.get(id) >= MIN_EPISODE_NS)
            {
                ids.remove();
                EventLog.log(errorHandler, "Member " + describer.apply(id) + " is in sync again.");
            }
        }
    }
}
