package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.IntArrayQueue;

/**
 * Advertises new messages, so that nodes that missed them can request them. An advertisement is a <em>sync</em> packet,
 * which lists the available sequence numbers of one or more publishers. A publisher whose new messages are being
 * advertised is called <em>hot</em>.
 * <p>
 * When new messages arrive, this node immediately sends a sync to a few peers. It then sends a sync to one random peer
 * per interval, for <code>⌈ln n⌉ + 3</code> intervals in a cluster of <code>n</code> nodes. The intervals are shorter
 * while no further messages arrive.
 * <p>
 * The <code>fanout</code> option determines the rate limits:
 * <ul>
 * <li>At most <code>fanout</code> syncs are sent per interval.</li>
 * <li>A token bucket limits the average rate to <code>fanout</code> syncs per millisecond. The bucket is large enough
 * to advertise a single message without delay.</li>
 * <li>Under load, both limits can be exceeded. Every {@value #UPDATES_PER_BUDGET} calls to {@link #onNewMessages}
 * within one interval allow <code>fanout</code> extra syncs.</li>
 * </ul>
 */
public final class HotOrigins
{
    private static final int MIXED = -2;
    private static final int UPDATES_PER_BUDGET = 64;
    private static final long ALLOWANCE_INTERVAL_NS = 1_000_000;

    private final CycleClock clock;
    private final Topology topology;
    private final RttStats rtt;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final SyncWriter writer;
    private final IntArrayList fresh = new IntArrayList(16, Origin.NONE);
    private final IntArrayQueue rotation = new IntArrayQueue(Origin.NONE);
    private final int[] targets;
    private final long syncCostNs;
    private long intervalStartNs;
    /**
     * The state of the token bucket that rate-limits anti-entropy packets, stored as a timestamp. The number of
     * available tokens is the time elapsed since this timestamp, divided by {@link #syncCostNs}.
     */
    private long allowanceUsedNs = Long.MIN_VALUE / 2;
    private int budget;
    private boolean isRoundDue;
    private int updateCount;
    private boolean hasUpdates;

    public HotOrigins(
        final CycleClock clock,
        final Topology topology,
        final RttStats rtt,
        final OriginTable origins,
        final PeerTable peers,
        final PacketSender sender,
        final EngineCounters counters,
        final SyncWriter writer)
    {
        this.clock = clock;
        this.topology = topology;
        this.rtt = rtt;
        this.origins = origins;
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.writer = writer;
        targets = new int[topology.syncFanout()];
        budget = topology.syncFanout();
        syncCostNs = Math.max(1, ALLOWANCE_INTERVAL_NS / topology.syncFanout());
    }

    /**
     * Schedules sync packets that advertise a publisher's new messages, so that peers can request them. Called when
     * this node does not push the messages to peers, or when it pushed them but received too few ACKs.
     *
     * @param source the address from which the messages arrived, or {@link PacketTransport#NULL_ADDRESS}.
     */
    public void onNewMessages(final int originIndex, final int source)
    {
        final Origin origin = origins.at(originIndex);
        // Skip point-to-point messages, which must not be advertised to any node other than their destination.
        if (origin == null || origin.isPointToPoint())
        {
            return;
        }

        hasUpdates = true;
        updateCount++;
        if (!origin.sync.isFresh())
        {
            fresh.addInt(originIndex);
        }
        if (!origin.sync.isHot())
        {
            rotation.addInt(originIndex);
        }
        origin.sync.markHot(topology.rounds(), source);
    }

    public int onCycle()
    {
        if (clock.nowNs() - intervalStartNs >= (hasUpdates ? rtt.syncIntervalNs() : rtt.quietSyncIntervalNs()))
        {
            hasUpdates = false;
            intervalStartNs = clock.nowNs();
            isRoundDue = true;
            restoreBudget(Math.min(allowance(), topology.syncFanout()));
        }
        else if (updateCount >= UPDATES_PER_BUDGET)
        {
            restoreBudget(topology.syncFanout());
        }
        if (rotation.isEmpty() && fresh.isEmpty() || budget == 0 || peers.livePeerCount() == 0)
        {
            return 0;
        }

        if (!fresh.isEmpty())
        {
            return sender.isReady(clock.nowNs()) ? syncFresh() : 0;
        }

        return isRoundDue && allowance() > topology.syncFanout() && sender.isReady(clock.nowNs()) ? syncRound() : 0;
    }

    /** Returns the end of the current sync interval if any origin is hot. */
    public long deadlineNs()
    {
        return rotation.isEmpty() && fresh.isEmpty() || peers.livePeerCount() == 0 ? CycleClock.NEVER :
            intervalStartNs + (hasUpdates ? rtt.syncIntervalNs() : rtt.quietSyncIntervalNs());
    }

    private void restoreBudget(final int count)
    {
        budget = count;
        updateCount = 0;
    }

    /**
     * Returns how many sync packets the rate limit allows this node to send now. Sync packets advertise each new
     * message to peers over several rounds. Unused allowance accumulates until it is enough to advertise one message
     * fully and to start advertising a second message.
     */
    private int allowance()
    {
        final long mostNs = (2L * topology.syncFanout() + topology.rounds()) * syncCostNs;
        allowanceUsedNs = Math.max(allowanceUsedNs, clock.nowNs() - mostNs);
        return (int)((clock.nowNs() - allowanceUsedNs) / syncCostNs);
    }

    private int syncFresh()
    {
        int commonSource = PacketTransport.NULL_ADDRESS;
        int commonOrigin = PacketTransport.NULL_ADDRESS;
        int advertisedCount = 0;
        writer.begin();
        while (!fresh.isEmpty() && writer.hasCapacity())
        {
            final Origin origin = origins.at(fresh.removeAt(fresh.size() - 1));
            if (origin != null && origin.sync.isFresh())
            {
                origin.sync.clearFresh();
                if (writer.add(origin))
                {
                    final int address = peers.addressOf(origin.publisher());
                    commonSource =
                        advertisedCount == 0 || commonSource == origin.sync.latestSource() ?
                        origin.sync.latestSource() : MIXED;
                    commonOrigin = advertisedCount == 0 || commonOrigin == address ? address : MIXED;
                    advertisedCount++;
                }
            }
        }
        addFromRotation();
        return send(Math.min(budget, topology.syncFanout()), commonSource, commonOrigin);
    }

    private int syncRound()
    {
        writer.begin();
        addFromRotation();
        return send(1, PacketTransport.NULL_ADDRESS, PacketTransport.NULL_ADDRESS);
    }

    private void addFromRotation()
    {
        for (int left = rotation.size(); left > 0 && writer.hasCapacity(); left--)
        {
            final Origin origin = origins.at(rotation.pollInt());
            if (origin == null || !origin.sync.isHot())
            {
                continue;
            }
            if (isRoundDue && !origin.sync.takeRound())
            {
                origin.sync.clearHot();
                continue;
            }

            rotation.addInt(origin.index());
            if (!writer.contains(origin))
            {
                writer.add(origin);
            }
        }
        isRoundDue = false;
    }

    private int send(final int count, final int excluded, final int excluded2)
    {
        if (writer.length() == 0)
        {
            return 0;
        }

        final int selected = peers.select(targets, count, excluded, excluded2);
        if (selected > 0)
        {
            writer.seal();
        }
        for (int i = 0; i < selected; i++)
        {
            if (writer.sendTo(targets[i]))
            {
                counters.increment(CounterDescriptor.HOT_SYNCS_SENT);
            }
        }
        budget -= selected;
        // Deduct one rate limiter token for each sync packet sent. Stop at zero, because a burst can contain more
        // packets than there are tokens.
        allowanceUsedNs = Math.min(clock.nowNs(), allowanceUsedNs + selected * syncCostNs);
        return selected;
    }
}
