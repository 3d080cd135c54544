package io.hearsay.internal.core.pull;

import java.util.BitSet;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.peer.RttStats;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.PacketTransport;

import static io.hearsay.internal.core.options.ProtocolParameters.FANOUT;

/**
 * Sends a PullSync to <code>FANOUT</code> random peers when they may be missing messages that the publisher will not
 * point out to them: a push had no ACK majority, the publisher has left, or this node has pulled messages of a
 * publisher that it cannot reach. The peers pull the messages, and advertise them in turn if they cannot reach the
 * publisher either.
 */
public final class Advertiser
{
    private final CycleClock clock;
    private final Timer timer;
    private final RttStats rtt;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final SyncWriter writer;
    private final int[] targets;

    /** The indexes of the streams to advertise. */
    private final BitSet pending = new BitSet();
    private int cursor;
    private long dueNs;

    public Advertiser(
        final Env env,
        final RttStats rtt,
        final OriginTable origins,
        final PeerTable peers,
        final PacketSender sender,
        final SyncWriter writer)
    {
        clock = env.clock();
        timer = env.timer(TimerId.ADVERTISEMENT).handler(this::onCycle);
        this.rtt = rtt;
        this.origins = origins;
        this.peers = peers;
        this.sender = sender;
        counters = env.counters();
        this.writer = writer;
        targets = new int[FANOUT];
    }

    /** Schedules a sync for a broadcast stream. */
    public void advertise(final int originIndex)
    {
        pending.set(originIndex);
        timer.arm(dueNs);
    }

    /**
     * Starts advertising a departed publisher's messages to peers. The publisher can no longer retransmit, so peers
     * that missed a message must fetch it from the remaining nodes.
     */
    public void onPublisherLeft(final long originId)
    {
        final Origin origin = origins.find(originId);
        if (origin != null)
        {
            advertise(origin.index());
        }
    }

    private int onCycle()
    {
        if (pending.isEmpty() || peers.livePeerCount() == 0 || !timer.await(dueNs) || !sender.isReady(clock.nowNs()))
        {
            return 0;
        }

        writer.begin();
        while (!pending.isEmpty() && writer.hasCapacity())
        {
            final int following = pending.nextSetBit(cursor + 1);
            cursor = following >= 0 ? following : pending.nextSetBit(0);
            pending.clear(cursor);
            final Origin origin = origins.at(cursor);
            if (origin != null && !origin.isPointToPoint())
            {
                writer.add(origin);
            }
        }
        if (writer.length() == 0)
        {
            return 0;
        }

        dueNs = clock.nowNs() + Math.max(CycleClock.MS_NS, rtt.syncIntervalNs());
        timer.arm(pending.isEmpty() ? CycleClock.NEVER : dueNs);
        final int count =
            peers.select(targets, targets.length, PacketTransport.NULL_ADDRESS, PacketTransport.NULL_ADDRESS);
        writer.seal();
        for (int i = 0; i < count; i++)
        {
            // No window limits these packets, so they could keep an overloaded peer from ever draining its socket.
            if (peers.at(targets[i]).path().isResponsive() && writer.sendTo(targets[i]))
            {
                counters.increment(CounterDescriptor.TRIGGERED_SYNCS_SENT);
            }
        }

        return count;
    }
}
