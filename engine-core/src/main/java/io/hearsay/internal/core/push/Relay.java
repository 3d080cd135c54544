package io.hearsay.internal.core.push;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.congestion.NetworkPath;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.peer.MemberRing;
import io.hearsay.internal.core.peer.MemberState;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.reliability.AckWindows;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RouteFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.options.ProtocolParameters.ACK_DELAY_NS;
import static io.hearsay.internal.core.options.ProtocolParameters.FANOUT;

/**
 * Sends routed pushes, both for this node's broadcasts and on behalf of other publishers.
 * <p>
 * A routed push assigns its receiver an <em>arc</em> of the members of its zone. The receiver cuts the arc at its own
 * position and into parts, and pushes to one member of each part, which does the same. Every part is smaller than the
 * arc, so no packet can loop, even if the nodes disagree about the members. The choice within a part is pseudorandom
 * and changes with every burst, which spreads the load over all uplinks.
 * <p>
 * A relay keeps no state and never waits. A member that it fails to reach pulls the messages.
 */
public final class Relay
{
    private static final int BATCHES_OFFSET = PacketFlyweight.BODY_OFFSET + RouteFlyweight.LENGTH;
    private static final long MIN_ACK_WINDOW_NS = 5 * CycleClock.MS_NS;
    /** A candidate with at most this delay is good enough, which ends the search for a relay. */
    private static final long TOLERATED_DELAY_NS = 20 * CycleClock.MS_NS;
    /** Ranks a relay that may lose the packet after those that would only delay it. */
    private static final long LOSS_PENALTY_NS = 1_000 * CycleClock.MS_NS;
    private static final long AVOID_INTERVAL_NS = 10 * CycleClock.MS_NS;
    private static final long MAX_AVOID_NS = 10_000 * CycleClock.MS_NS;
    /** A slow member looks healthy once it stops relaying, so it is avoided for longer than it was omitted. */
    private static final int AVOID_FACTOR = 16;

    /**
     * The number of usable members that compete to be a relay. Only relaying renews a member's delay, so comparing all
     * members would concentrate the load on a few (Mitzenmacher, "How Useful Is Old Information?", 2000).
     */
    private static final int MAX_CHOICES = 3;

    /** The entries for packets in flight that other publishers' messages must leave to this node's messages. */
    private static final int RESERVED_PACKETS = 4 * Topology.MAX_DIRECT_MEMBERS;

    private final CycleClock clock;
    private final OriginTable origins;
    private final PeerTable peers;
    private final MemberRing ring;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final AckWindows ackWindows;

    /** The batches of the current push. Sealing encrypts in place, so each packet needs a new copy. */
    private final UnsafeBuffer batches = new UnsafeBuffer(new byte[PacketFlyweight.MAX_PACKET_LENGTH]);
    private final ArrayList<Peer> leaves = new ArrayList<>();
    private final int[] omittedTags = new int[RouteFlyweight.MAX_OMITTED];
    private long avoidedNs;
    private int length;
    private int reserve;
    private long publisher;
    private int burst;
    private int copyCount;
    private long firstNumber;
    private int relayCount;
    private long timeoutNs;

    public Relay(
        final Env env,
        final OriginTable origins,
        final PeerTable peers,
        final PacketSender sender,
        final AckWindows ackWindows)
    {
        clock = env.clock();
        this.origins = origins;
        this.peers = peers;
        this.ring = peers.ring();
        this.sender = sender;
        counters = env.counters();
        this.ackWindows = ackWindows;
    }

    /**
     * Sends this node's batches, which are at the start of the sender's packet body, to all zones.
     *
     * @param hasBacklog true to optimize for throughput, in which case the publisher sends only one copy per zone.
     * @param omitted the members to which no relay may send the batches.
     */
    void publish(final int batchesLength, final int burstNumber, final boolean hasBacklog, final List<Peer> omitted)
    {
        for (int i = 0; i < omittedTags.length; i++)
        {
            omittedTags[i] = i < omitted.size() ? RouteFlyweight.tag(omitted.get(i).position()) : 0;
        }
        avoidOmitted();
        begin(sender.packet(), PacketFlyweight.BODY_OFFSET, batchesLength, burstNumber);
        reserve = 0;
        final ArrayList<Peer> local = ring.local();
        if (hasBacklog)
        {
            delegate(local, 0, local.size(), 0, RouteFlyweight.MAX_POSITION, FANOUT);
        }
        else
        {
            cut(0, RouteFlyweight.MAX_POSITION, latencyFanout(local.size()));
        }

        for (int i = 0; i < ring.remote().size(); i++)
        {
            final ArrayList<Peer> zone = ring.remote().get(i);
            final int fanout = hasBacklog ? FANOUT : latencyFanout(zone.size());
            delegate(zone, 0, zone.size(), 0, RouteFlyweight.MAX_POSITION, fanout);
        }
        for (int i = 0; i < ring.unassigned().size(); i++)
        {
            addLeaf(ring.unassigned().get(i));
        }
        end();
    }

    /** Sends the batches of the last {@link #publish} to an omitted member. Returns false if that is not possible. */
    boolean pushTo(final Peer member)
    {
        final long nowNs = clock.nowNs();
        if (!MemberState.of(member, nowNs).isReachable() || !member.acceptsBroadcast(nowNs) ||
            member.isBelowMinimumMtu() || member.path().isCongested() || !sender.isReady(nowNs))
        {
            return false;
        }

        sender.packet().putBytes(PacketFlyweight.BODY_OFFSET, batches, 0, length);
        final boolean requestsAck = member.path().needsAck(length);
        final long number = sender.seal(PacketFlyweight.PUSH_MESSAGE, length, requestsAck, clock.nowUs());
        counters.add(CounterDescriptor.PUSHES_SENT, sender.sendTo(member.address(), nowNs) ? 1 : 0);
        member.path().onSent(number, length, requestsAck, nowNs);
        member.path().onPushed();
        return true;
    }

    /** Reads the omitted members from the route of any routed push. This must precede {@link #forward}. */
    public void onRoute(final DirectBuffer buffer, final int body)
    {
        for (int i = 0; i < omittedTags.length; i++)
        {
            omittedTags[i] = RouteFlyweight.omitted(buffer, body, i);
        }
        avoidOmitted();
    }

    /** A member with a slow uplink looks healthy as soon as it stops relaying, so it is avoided for much longer. */
    private void avoidOmitted()
    {
        if (omittedTags[0] != 0 && clock.nowNs() - avoidedNs >= AVOID_INTERVAL_NS)
        {
            avoidedNs = clock.nowNs();
            for (int i = 0; i < ring.all().size(); i++)
            {
                if (RouteFlyweight.isOmitted(omittedTags, ring.all().get(i).position()))
                {
                    ring.all().get(i).avoid(AVOID_FACTOR * AVOID_INTERVAL_NS, MAX_AVOID_NS, avoidedNs);
                }
            }
        }
    }

    /** Forwards the valid body of a routed push to the arc in its route. */
    public void forward(final DirectBuffer buffer, final int body, final int bodyLength)
    {
        final int burstNumber = RouteFlyweight.burst(buffer, body);
        begin(buffer, body + RouteFlyweight.LENGTH, bodyLength - RouteFlyweight.LENGTH, burstNumber);
        reserve = RESERVED_PACKETS;
        for (int at = 0; at < length; at = PacketValidator.endOfBatch(batches, at, length))
        {
            BatchFlyweight.hops(batches, at, Math.min(BatchFlyweight.hops(batches, at) + 1, 255));
        }
        cut(RouteFlyweight.first(buffer, body), RouteFlyweight.last(buffer, body), RouteFlyweight.fanout(buffer, body));
        end();
    }

    /** Returns the fanout that reaches a zone soonest: one hop if the zone is small, and otherwise two. */
    private static int latencyFanout(final int size)
    {
        return size <= Topology.MAX_DIRECT_MEMBERS ? Topology.MAX_DIRECT_MEMBERS : (int)Math.ceil(Math.sqrt(size));
    }

    private void begin(final DirectBuffer buffer, final int offset, final int batchesLength, final int burstNumber)
    {
        batches.putBytes(0, buffer, offset, batchesLength);
        length = batchesLength;
        publisher = BatchFlyweight.origin(batches, 0);
        burst = burstNumber;
        copyCount = 0;
        relayCount = 0;
        timeoutNs = MIN_ACK_WINDOW_NS;
    }

    private void cut(final long first, final long last, final int fanout)
    {
        final int count = MemberRing.indexOf(ring.local(), last + 1) - MemberRing.indexOf(ring.local(), first);
        final int partSize = Math.max(1, (count + fanout - 1) / fanout);
        split(first, Math.min(last, ring.localPosition() - 1), partSize, fanout);
        split(Math.max(first, ring.localPosition() + 1), last, partSize, fanout);
    }

    /**
     * Delegates a range in parts that leave no position out, because a relay may know members that this node does not.
     */
    private void split(final long first, final long last, final int partSize, final int fanout)
    {
        final ArrayList<Peer> zone = ring.local();
        final int end = MemberRing.indexOf(zone, last + 1);
        long partFirst = first;
        for (int from = MemberRing.indexOf(zone, first); from < end;)
        {
            final long partLast = from + partSize < end ? zone.get(from + partSize - 1).position() : last;
            final int to = MemberRing.indexOf(zone, partLast + 1);
            delegate(zone, from, to, partFirst, partLast, fanout);
            partFirst = partLast + 1;
            from = to;
        }
    }

    /** Sends the batches to one of the members with the indexes from {@code from} to {@code to}, exclusive. */
    private void delegate(
        final ArrayList<Peer> zone, final int from, final int to, final long first, final long last, final int fanout)
    {
        if (to - from == 1)
        {
            addLeaf(zone.get(from));
            return;
        }

        final Peer relay = select(zone, from, to);
        if (relay == null || !prepare(first, last, fanout))
        {
            return;
        }

        final int bodyLength = RouteFlyweight.LENGTH + length;
        final NetworkPath path = relay.path();
        final boolean requestsAck = path.needsAck(bodyLength);
        final long number = sender.sealRouted(bodyLength, requestsAck, clock.nowUs());
        if (relayCount++ == 0)
        {
            firstNumber = number;
        }
        timeoutNs = Math.max(timeoutNs, path.rtt().timeoutNs() + ACK_DELAY_NS);
        copyCount += sender.sendTo(relay.address(), clock.nowNs()) ? 1 : 0;
        path.onRouted(number, bodyLength, requestsAck, clock.nowNs());
    }

    /**
     * Selects a relay, or returns null if there is none. Members are considered in pseudorandom order, and a member is
     * passed over only for a much better one, so that the load stays spread.
     */
    private Peer select(final ArrayList<Peer> zone, final int from, final int to)
    {
        final int count = to - from;
        final long seed = Hashing.hash(Hashing.hash(publisher + burst) + ring.localPosition() + from);
        Peer best = null;
        long bestNs = Long.MAX_VALUE;
        for (int i = 0, choices = 0; i < count && choices < MAX_CHOICES && bestNs > TOLERATED_DELAY_NS; i++)
        {
            final Peer peer = zone.get(from + Math.floorMod(seed + i, count));
            if (isReachable(peer) && !peer.isBelowMinimumMtu())
            {
                final long delayNs = expectedDelayNs(peer);
                choices += delayNs < LOSS_PENALTY_NS ? 1 : 0;
                if (delayNs < bestNs / 2)
                {
                    best = peer;
                    bestNs = delayNs;
                }
            }
        }

        return best;
    }

    private boolean isReachable(final Peer peer)
    {
        return peer.id() != publisher && !RouteFlyweight.isOmitted(omittedTags, peer.position()) &&
            MemberState.of(peer, clock.nowNs()).isReachable();
    }

    /** Estimates the delay that a relay would add. Its ACKs share an uplink with the packets that it forwards. */
    private long expectedDelayNs(final Peer peer)
    {
        final NetworkPath path = peer.path();
        final boolean mayLosePacket = MemberState.of(peer, clock.nowNs()).isSilent() || peer.isAvoided(clock.nowNs()) ||
            RouteFlyweight.LENGTH + length > sender.bodyLength(sender.pathMtu(peer));

        return path.recentQueueingNs(clock.nowNs()) + (mayLosePacket ? LOSS_PENALTY_NS : 0) +
            (path.inFlight() < path.congestionWindow() ? 0 : 2 * TOLERATED_DELAY_NS);
    }

    private void addLeaf(final Peer peer)
    {
        if (isReachable(peer))
        {
            leaves.add(peer);
        }
    }

    /** Writes the body of a packet. Returns false if the packet has to be dropped. */
    private boolean prepare(final long first, final long last, final int fanout)
    {
        if (!sender.isReady(clock.nowNs()) || fanout > 0 && peers.sentPackets().freeCount() <= reserve)
        {
            counters.increment(CounterDescriptor.SEND_FAILED);
            return false;
        }
        RouteFlyweight.put(sender.packet(), PacketFlyweight.BODY_OFFSET, first, last, fanout, burst);
        for (int i = 0; i < omittedTags.length && omittedTags[i] != 0; i++)
        {
            RouteFlyweight.omitted(sender.packet(), PacketFlyweight.BODY_OFFSET, i, omittedTags[i]);
        }
        sender.packet().putBytes(BATCHES_OFFSET, batches, 0, length);

        return true;
    }

    private void end()
    {
        if (!leaves.isEmpty() && prepare(0, 0, 0))
        {
            sender.sealRouted(RouteFlyweight.LENGTH + length, false, clock.nowUs());
            for (int i = 0; i < leaves.size(); i++)
            {
                copyCount += sender.sendTo(leaves.get(i).address(), clock.nowNs()) ? 1 : 0;
            }
        }
        leaves.clear();
        counters.add(CounterDescriptor.PUSHES_SENT, copyCount);

        final Origin origin = origins.find(publisher);
        if (relayCount > 0 && origin != null && ackWindows.isMostlyFree())
        {
            ackWindows.openRange(firstNumber, origin.index(), relayCount, clock.nowNs() + timeoutNs);
        }
    }
}
