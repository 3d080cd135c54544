package io.hearsay.internal.core.reliability;

import java.util.ArrayList;
import java.util.function.IntSupplier;
import java.util.function.LongToIntFunction;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.peer.AckState;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.collections.ArrayListUtil;

import static io.hearsay.internal.core.options.ProtocolParameters.ACK_DELAY_NS;

/**
 * Sends cumulative ACKs, each of which also advertises the receive window. An ACK is sent in the same duty cycle if the
 * peer requested that or has not been sent an ACK recently. Under load, one ACK per interval covers all packets.
 */
public final class AckSender
{
    private static final int QUICK_ACK_COUNT = 16;
    private static final long CONGESTED_INTERVAL_NS = 4 * ACK_DELAY_NS;

    private final CycleClock clock;
    private final Timer timer;
    private final LocalNode localNode;
    private final Topology topology;
    private final MessageStore store;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final OriginTable origins;
    private final IntSupplier socketBufferLength;

    /** The peers that have a pending ACK or are waiting for the window to open. */
    private final ArrayList<Peer> queue = new ArrayList<>();
    private final UnknownPublishers unknownPublishers = new UnknownPublishers();
    private final WindowShares shares = new WindowShares();
    private LongToIntFunction memberAddresses = (id) -> PacketTransport.NULL_ADDRESS;
    private long delayedNs = CycleClock.NEVER;

    /**
     * Creates the sender.
     *
     * @param socketBufferLength the size of the socket receive buffer that the kernel granted.
     */
    public AckSender(
        final Env env,
        final LocalNode localNode,
        final Topology topology,
        final MessageStore store,
        final PeerTable peers,
        final PacketSender sender,
        final IntSupplier socketBufferLength)
    {
        clock = env.clock();
        timer = env.timer(TimerId.ACK).handler(this::onCycle);
        this.localNode = localNode;
        this.topology = topology;
        this.store = store;
        this.peers = peers;
        this.sender = sender;
        counters = env.counters();
        origins = store.origins();
        this.socketBufferLength = socketBufferLength;
    }

    /**
     * Sets the function that returns the address in a node's member entry, or {@link PacketTransport#NULL_ADDRESS}.
     */
    public void memberAddresses(final LongToIntFunction addressById)
    {
        memberAddresses = addressById;
    }

    /**
     * Schedules the ACK of a packet. The length is that of the body if the packet carries messages, and otherwise 0.
     */
    public void onPacket(final Peer peer, final long packetNumber, final int length, final boolean requestsAck)
    {
        peer.acks().onPacket(packetNumber, length, requestsAck, clock.nowNs());
        enqueue(peer);
    }

    /** Charges messages to their publisher's share of the receive window. The publisher is null if it is unknown. */
    public void onData(final Peer publisher, final int length)
    {
        if (publisher != null)
        {
            final long flightNs = publisher.path().rtt().smoothedNs() + ACK_DELAY_NS;
            shares.onData(publisher.acks(), length, flightNs, clock.nowNs());
        }
    }

    /** The interval grows with the path's queue, because ACKs alone can saturate a slow uplink (RFC 3449). */
    private long intervalNs(final Peer peer)
    {
        final long minNs = peer.acks().hasUnackedPackets() ? ACK_DELAY_NS : topology.relayedAckIntervalNs();
        return peer.path().isCongested() ? Math.max(minNs, CONGESTED_INTERVAL_NS) : minNs;
    }

    /** Schedules an ACK to the publisher of a stream whose released sequence number has advanced. */
    public void onProgress(final Origin origin)
    {
        final Peer publisher = peers.find(origin.publisher());
        if (publisher == null)
        {
            unknownPublishers.add(origin.publisher(), clock.nowNs());
            timer.arm(unknownPublishers.dueNs());
        }
        else if (!publisher.hasDeparted())
        {
            publisher.acks().onProgress();
            enqueue(publisher);
        }
    }

    private void enqueue(final Peer peer)
    {
        if (!peer.acks().isQueued())
        {
            peer.acks().isQueued(true);
            queue.add(peer);
        }
        timer.wake();
    }

    /** Acknowledges a probe immediately. */
    public void ackProbe(final long nodeId, final int address, final long packetNumber)
    {
        if (sender.isReady(clock.nowNs()))
        {
            AckFlyweight.putHeader(sender.packet(), PacketFlyweight.BODY_OFFSET, nodeId, packetNumber);
            send(address, AckFlyweight.PROBE_LENGTH);
        }
        else
        {
            counters.increment(CounterDescriptor.SEND_FAILED);
        }
    }

    /** Returns true if no ACK is waiting to be sent. */
    public boolean isEmpty()
    {
        return queue.isEmpty();
    }

    /** Returns the time at which the first delayed ACK is due. The timer does not wake the agent for that ACK. */
    public long deadlineNs()
    {
        return delayedNs;
    }

    public int onCycle()
    {
        delayedNs = CycleClock.NEVER;
        shares.advance(clock.nowNs());
        int sent = 0;
        while (timer.await(unknownPublishers.dueNs()) && sender.isReady(clock.nowNs()))
        {
            sent += ackUnknown(unknownPublishers.poll());
        }
        for (int i = queue.size() - 1; i >= 0; i--)
        {
            final Peer peer = queue.get(i);
            final AckState acks = peer.acks();
            final boolean isDue = acks.isDue(intervalNs(peer), clock.nowNs()) ||
                acks.isWindowClosed() && pushWindow(origins.find(peer.id()), inbound(peer), receiveWindow(acks)) > 0;
            if (isDue && sender.isReady(clock.nowNs()) && !peer.isRemoved())
            {
                sendAck(peer);
                sent++;
            }
            if (acks.isPending() ? isDue && peer.isRemoved() : !acks.isWindowClosed() || !peers.isLive(peer))
            {
                acks.isQueued(false);
                ArrayListUtil.fastUnorderedRemove(queue, i);
            }
            else
            {
                if (acks.isWindowClosed())
                {
                    timer.retry(); // A closed window is polled, because clients open it without notice.
                }
                schedule(acks.dueNs(intervalNs(peer)));
            }
        }
        return sent;
    }

    private void schedule(final long dueNs)
    {
        if (dueNs <= clock.nowNs())
        {
            timer.wake();
        }
        else if (dueNs < delayedNs)
        {
            delayedNs = dueNs;
            timer.armDeferrable(dueNs - clock.nowNs());
        }
    }

    private void sendAck(final Peer peer)
    {
        final AckState acks = peer.acks();
        final Origin broadcast = origins.find(peer.id());
        final Origin pointToPoint = inbound(peer);
        final int receiveWindow = receiveWindow(acks);
        final int pushWindow = pushWindow(broadcast, pointToPoint, receiveWindow);
        final int delayUs = (int)Math.min(Integer.MAX_VALUE, (clock.nowNs() - acks.largestNs()) / 1_000);
        final int body = PacketFlyweight.BODY_OFFSET;
        AckFlyweight.putHeader(sender.packet(), body, peer.id(), acks.largest());
        AckFlyweight.putPath(sender.packet(), body, acks.received(), delayUs, receiveWindow, pushWindow);
        putStream(body + AckFlyweight.BROADCAST_OFFSET, broadcast, peer.id());
        putStream(body + AckFlyweight.POINT_TO_POINT_OFFSET, pointToPoint,
            OriginTable.pointToPointId(peer.id(), localNode.id()));
        send(peer.address(), broadcast == null ? AckFlyweight.LENGTH : AckFlyweight.putOptional(
            sender.packet(), body, broadcast.window.heldCount(), broadcast.window.highestRefused(),
            broadcast.window.highestInvalid()));
        acks.onSent(pushWindow == 0, QUICK_ACK_COUNT, ACK_DELAY_NS, clock.nowNs());
    }

    /** Sends an ACK that covers no packets to the address in a publisher's member entry. */
    private int ackUnknown(final long publisherId)
    {
        final int address = memberAddresses.applyAsInt(publisherId);
        if (address == PacketTransport.NULL_ADDRESS || peers.find(publisherId) != null)
        {
            return 0; // A publisher that has made contact in the meantime requests an ACK itself.
        }

        final int body = PacketFlyweight.BODY_OFFSET;
        final int window = shares.equalShare(receiveSpace());
        AckFlyweight.putHeader(sender.packet(), body, publisherId, AckFlyweight.NONE);
        AckFlyweight.putPath(sender.packet(), body, 0, 0, window, window);
        final Origin origin = origins.find(publisherId);
        putStream(body + AckFlyweight.BROADCAST_OFFSET, origin, publisherId);
        AckFlyweight.putStream(sender.packet(), body + AckFlyweight.POINT_TO_POINT_OFFSET, AckFlyweight.NONE, 0);
        send(address, origin == null ? AckFlyweight.LENGTH : AckFlyweight.putOptional(
            sender.packet(), body, 0, origin.window.highestRefused(), origin.window.highestInvalid()));
        return 1;
    }

    private Origin inbound(final Peer peer)
    {
        return origins.findPointToPoint(peer.id(), localNode.id());
    }

    private void putStream(final int offset, final Origin origin, final long id)
    {
        if (origin != null && origin.window.isStarted())
        {
            AckFlyweight.putStream(sender.packet(), offset, origin.window.released(), origin.window.highestMissed());
        }
        else
        {
            final long tombstone = origins.tombstone(id);
            AckFlyweight.putStream(
                sender.packet(), offset, tombstone > 0 ? tombstone : AckFlyweight.NONE, origins.highestMissed(id));
        }
    }

    private int receiveWindow(final AckState peer)
    {
        return shares.share(peer, receiveSpace());
    }

    /** Returns the space that all senders share. Half of the log space allows for record headers. */
    private long receiveSpace()
    {
        final long space = store.budget().receiveSpace();
        if (space == 0)
        {
            store.onShortage();
        }
        // A quarter of the socket buffer is left for ACKs, syncs and the kernel's rounding of large datagrams.
        return Math.min(socketBufferLength.getAsInt() / 4 * 3, (space + 1) / 2);
    }

    /**
     * While a stream of the peer has unreleased messages, its pushes have to be held and are limited by the space for
     * such messages. A quarter of that space is reserved for pull responses that follow a lost response.
     */
    private int pushWindow(final Origin broadcast, final Origin pointToPoint, final int receiveWindow)
    {
        return isHolding(broadcast) || isHolding(pointToPoint) ?
            Math.min(receiveWindow, shares.equalShare(store.budget().pushReorderSpace())) : receiveWindow;
    }

    private static boolean isHolding(final Origin origin)
    {
        return origin != null && origin.window.released() < origin.window.highest();
    }

    private void send(final int address, final int bodyLength)
    {
        sender.sealAck(bodyLength, clock.isOverloaded(), clock.nowUs());
        sender.sendTo(address, clock.nowNs());
    }
}
