package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.IntArrayQueue;

/**
 * Advertises new messages that pushing may not have delivered to every node. An origin (publisher) with such messages
 * is called <em>hot</em>. The messages are advertised in syncs, which are packets that list the available sequence
 * ranges. One sync can cover several hot origins.
 * <p>
 * A few peers receive a sync immediately. One random peer then receives a sync in each of the next <code>⌈ln n⌉ +
 * 3</code> sync intervals, where <code>n</code> is the cluster size. Intervals are shorter while no new messages
 * arrive.
 * <p>
 * Syncs are normally limited to <code>fanout</code> per interval, and by a token bucket to an average of
 * <code>fanout</code> per millisecond. The bucket holds enough tokens to advertise a single message without delay.
 * Under load, every {@value #UPDATES_PER_BUDGET} calls to {@link #onNewMessages} within an interval allow
 * <code>fanout</code> more syncs, regardless of both limits.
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
     * The time at which the token bucket that rate-limits sync packets is considered to have been empty. The bucket has
     * gained one token every {@link #syncCostNs} since then.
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
        targets = new int[topology.maxFanout()];
        budget = topology.syncFanout();
        syncCostNs = Math.max(1, ALLOWANCE_INTERVAL_NS / topology.syncFanout());
    }

    /**
     * Schedules anti-entropy syncs that advertise an origin's new messages. Called when this node does not forward the
     * messages by push, or when too few peers acknowledged the push.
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

    /**
     * Sends the given peers a sync that lists the available messages of a stream that this node publishes. Each peer
     * can then request the messages that it is missing or confirm that it has them. Skips peers that were already sent
     * a sync in the current sync interval.
     *
     * @return the number of datagrams sent.
     */
    public int advertiseLocal(final Origin localStream, final int[] addresses, final int count)
    {
        writer.begin();
        writer.add(localStream, true, true);
        writer.seal();
        int sent = 0;
        for (int i = 0; i < count; i++)
        {
            final Peer peer = peers.at(addresses[i]);
            if (peer != null && clock.nowNs() - peer.lastSyncSentNs() >= rtt.syncIntervalNs() &&
                writer.sendTo(addresses[i]))
            {
                sent++;
            }
        }

        return sent;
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

    private void restoreBudget(final int count)
    {
        budget = count;
        updateCount = 0;
    }

    /**
     * Returns the number of sync packets that the rate limit currently allows. A new message is advertised in several
     * rounds of sync packets. The maximum burst covers all rounds for one message and the first round for the next
     * message.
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
                if (writer.add(origin, true, fresh.isEmpty() && rotation.size() <= 1))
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
                writer.add(origin, true, rotation.size() <= 1);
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
        // Take one token from the rate limiter for each sync packet sent. A burst can send more packets than there are
        // tokens, so keep the token count from going negative.
        allowanceUsedNs = Math.min(clock.nowNs(), allowanceUsedNs + selected * syncCostNs);
        return selected;
    }
}
