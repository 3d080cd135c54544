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
 * Spreads news of origins that push does not carry further: a sync to a few peers at once, then to one random peer each
 * sync interval, for <code>⌈ln n⌉ + 3</code> rounds after the last news. An interval without news is followed by a
 * shorter one, so that the remaining rounds reach the last nodes sooner.
 * <p>
 * Hot origins share datagrams, newest first, then in rotation. At most <code>fanout</code> datagrams leave per
 * interval, and as many for each {@value #NEWS_PER_SYNCS} news within it. On a fast network they are also limited to
 * <code>fanout</code> per millisecond, or they would cost more than the messages. Unused
 * allowance is saved up, so that a single message spreads at full speed.
 */
public final class HotOrigins
{
    private static final int MIXED = -2;
    private static final int NEWS_PER_SYNCS = 64;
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
    /** The allowance since then is saved up. */
    private long allowanceUsedNs = Long.MIN_VALUE / 2;
    private int budget;
    private boolean isRoundDue;
    private int news;
    private boolean hasNews;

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
     * An origin has news that push does not carry further, or whose push was missed.
     *
     * @param source address that sent the news, or {@link PacketTransport#NULL_ADDRESS}.
     */
    public void onNewMessages(final int originIndex, final int source)
    {
        final Origin origin = origins.at(originIndex);
        if (origin == null || origin.isPointToPoint()) // of a directed stream no third node hears
        {
            return;
        }

        hasNews = true;
        news++;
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
     * Name messages that this node published to some peers, so that each asks for what it lacks or confirms what it
     * has. A peer that got a sync within the interval gets no other.
     *
     * @return the number of datagrams sent.
     */
    public int tellOwn(final Origin own, final int[] addresses, final int count)
    {
        writer.begin();
        writer.add(own, true, true);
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
        if (clock.nowNs() - intervalStartNs >= (hasNews ? rtt.syncIntervalNs() : rtt.quietSyncIntervalNs()))
        {
            hasNews = false;
            intervalStartNs = clock.nowNs();
            isRoundDue = true;
            restoreBudget(Math.min(allowance(), topology.syncFanout()));
        }
        else if (news >= NEWS_PER_SYNCS)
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
        news = 0;
    }

    /** Number of syncs saved up: at most enough to spread one message and to begin with the next. */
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
        int named = 0;
        writer.begin();
        while (!fresh.isEmpty() && writer.hasRoom())
        {
            final Origin origin = origins.at(fresh.removeAt(fresh.size() - 1));
            if (origin != null && origin.sync.isFresh())
            {
                origin.sync.clearFresh();
                if (writer.add(origin, true, fresh.isEmpty() && rotation.size() <= 1))
                {
                    final int address = peers.addressOf(origin.publisher());
                    commonSource =
                        named == 0 || commonSource == origin.sync.latestSource() ? origin.sync.latestSource() : MIXED;
                    commonOrigin = named == 0 || commonOrigin == address ? address : MIXED;
                    named++;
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
        for (int left = rotation.size(); left > 0 && writer.hasRoom(); left--)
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
        // a burst of news may exceed the allowance, but leaves no debt
        allowanceUsedNs = Math.min(clock.nowNs(), allowanceUsedNs + selected * syncCostNs);
        return selected;
    }
}
