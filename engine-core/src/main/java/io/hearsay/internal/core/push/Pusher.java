package io.hearsay.internal.core.push;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.pull.HotOrigins;
import io.hearsay.internal.core.reliability.AckWindows;
import io.hearsay.internal.core.reliability.CongestionWindow;
import io.hearsay.internal.core.reliability.PushContent;
import io.hearsay.internal.core.reliability.RetransmitBuffer;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.BatchSlice;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads new messages from the log, packs them into datagrams, and pushes them to peers. Each datagram is encrypted once
 * and sent to a few random peers. In a full mesh, it is sent to all peers, by multicast where possible.
 * <p>
 * Messages that have already traveled <code>eagerHops</code> hops are not pushed further. They are advertised through
 * anti-entropy, so that peers can request them.
 */
public final class Pusher
{
    private static final int MAX_PACKETS_PER_CYCLE = 32;
    private static final int MIXED = -2;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Topology topology;
    private final RttStats rtt;
    private final MessageLog log;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final AckWindows ackWindows;
    private final HotOrigins hotOrigins;
    private final RetransmitBuffer retransmitBuffer;
    private final Publisher publisher;
    private final CongestionWindow congestionWindow;
    private final LogCursor cursor = new LogCursor();
    private final PushContent content = new PushContent();
    private final BatchSlice slice = new BatchSlice();
    private final int[] targets;
    private final int[] expectedPeers;

    /** Number of messages of the current log record that have already been pushed. */
    private int passedCount;
    private int commonSource;
    private int commonOrigin;

    /**
     * The point-to-point stream whose messages the current packet carries, as an index into the {@link OriginTable}.
     * The value is {@link Origin#NONE} for a broadcast packet.
     */
    private int pointToPointStream;

    public Pusher(
        final CycleClock clock,
        final LocalNode localNode,
        final Topology topology,
        final RttStats rtt,
        final MessageStore store,
        final PeerTable peers,
        final PacketSender sender,
        final EngineCounters counters,
        final AckWindows ackWindows,
        final HotOrigins hotOrigins,
        final RetransmitBuffer retransmitBuffer,
        final Publisher publisher,
        final CongestionWindow congestionWindow)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.topology = topology;
        this.rtt = rtt;
        this.log = store.log();
        this.origins = store.origins();
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.ackWindows = ackWindows;
        this.hotOrigins = hotOrigins;
        this.retransmitBuffer = retransmitBuffer;
        this.publisher = publisher;
        this.congestionWindow = congestionWindow;
        targets = new int[topology.maxFanout()];
        expectedPeers = new int[topology.maxFanout()];
        log.add(cursor, log.head());
    }

    public int onCycle()
    {
        int packets = retransmitOverdue();
        while (cursor.position() < log.head() && packets < MAX_PACKETS_PER_CYCLE)
        {
            if (!sender.isReady(clock.nowNs()))
            {
                break;
            }
            if (!ackWindows.hasCapacity())
            {
                counters.increment(CounterDescriptor.PUSHES_DELAYED);
                break;
            }

            final int bodyLength = assemble();
            if (bodyLength > 0)
            {
                push(bodyLength, select());
                packets++;
            }
        }

        return packets;
    }

    /**
     * Retransmits locally published messages whose ACKs are overdue.
     * <p>
     * Retransmission also recovers from lost ACKs, because the peer acknowledges the duplicate. The peer's periodic
     * advertisements of its stored messages confirm receipt too, but they are not sufficient: they omit messages that
     * the peer has already evicted.
     */
    private int retransmitOverdue()
    {
        int packets = 0;
        while (sender.isReady(clock.nowNs()) && ackWindows.hasCapacity())
        {
            final int record = retransmitBuffer.nextOverdue(cursor.position());
            if (record < 0)
            {
                break;
            }

            final UnsafeBuffer logBuffer = log.buffer();
            final int batchEnd = record + RecordDescriptor.length(logBuffer, record);
            slice.selectRest(logBuffer, record + RecordDescriptor.BODY_OFFSET, batchEnd, 0);
            content.clear();
            appendSlice(logBuffer, record, 0);
            content.markRetransmission();
            pointToPointStream = pointToPointStreamAt(logBuffer, record);
            final int count = pointToPointStream != Origin.NONE ? select() : retainUnacked(select(), record);
            if (count == 0)
            {
                continue;
            }

            final int bodyLength = slice.length();
            if (content.messageCount() > 1 && bodyLength > sender.bodyLength(minPathMtu(count)))
            {
                // The message batch exceeds the path MTU, so do not retransmit it. Instead, notify the peers that its
                // messages are available. The peers can then request the messages and receive them in smaller
                // datagrams.
                packets += hotOrigins.advertiseLocal(originAt(logBuffer, record), targets, count);
            }
            else
            {
                push(bodyLength, count);
                counters.increment(CounterDescriptor.RETRANSMITS);
                packets++;
            }
        }

        return packets;
    }

    /**
     * Fills the packet with the next messages of the log and returns the body length. Point-to-point messages share a
     * packet only with messages to the same destination.
     */
    private int assemble()
    {
        content.clear();
        pointToPointStream = Origin.NONE;
        commonSource = PacketTransport.NULL_ADDRESS;
        commonOrigin = Origin.NONE;
        final UnsafeBuffer logBuffer = log.buffer();
        int length = 0;
        while (cursor.position() < log.head())
        {
            final int record = log.offset(cursor.position());
            if (shouldPush(logBuffer, record))
            {
                final int stream = pointToPointStreamAt(logBuffer, record);
                if (length > 0 && stream != pointToPointStream)
                {
                    break;
                }
                pointToPointStream = stream;
                final int added = addBatch(logBuffer, record, length);
                length += added;
                if (added == 0 || passedCount > 0)
                {
                    break;
                }
            }
            cursor.position(log.next(cursor.position()));
        }

        return length;
    }

    private boolean shouldPush(final UnsafeBuffer logBuffer, final int record)
    {
        if (passedCount > 0)
        {
            return true; // Push the rest of a partly sent batch, even if the set of peers has changed.
        }
        if (RecordDescriptor.kind(logBuffer, record) != RecordDescriptor.BATCH ||
            RecordDescriptor.is(logBuffer, record, RecordDescriptor.MOVED))
        {
            return false;
        }

        if (BatchFlyweight.isPointToPoint(logBuffer, record + RecordDescriptor.BODY_OFFSET))
        {
            return shouldPushPointToPoint(logBuffer, record);
        }

        final int hops = BatchFlyweight.hops(logBuffer, record + RecordDescriptor.BODY_OFFSET);
        if (hops < topology.eagerHops() && peers.livePeerCount() > 0)
        {
            if (topology.isFullMesh() && peers.hasPendingCandidates())
            {
                hotOrigins.onNewMessages(RecordDescriptor.originIndex(logBuffer, record), sourceOf(logBuffer, record));
            }
            return true;
        }

        final int flags = RecordDescriptor.flags(logBuffer, record);
        if ((flags & RecordDescriptor.LOCAL) != 0)
        {
            publisher.onSent(entriesLength(logBuffer, record));
        }
        final boolean isCovered = topology.isFullMesh() && hops == 1 &&
            (flags & (RecordDescriptor.FROM_ORIGIN | RecordDescriptor.BY_PULL)) == RecordDescriptor.FROM_ORIGIN;
        if (!isCovered)
        {
            hotOrigins.onNewMessages(RecordDescriptor.originIndex(logBuffer, record), sourceOf(logBuffer, record));
        }
        return false;
    }

    /**
     * Returns true if a point-to-point record is addressed to another node and that node is live. If the destination is
     * down, the record is retransmitted after the destination recovers.
     */
    private boolean shouldPushPointToPoint(final UnsafeBuffer logBuffer, final int record)
    {
        final Origin stream = originAt(logBuffer, record);
        if (!stream.isOutbound())
        {
            return false;
        }

        final boolean isLive =
            stream.publisher() == localNode.id() && peers.isCandidate(peers.addressOf(stream.wireId()));
        if (!isLive)
        {
            publisher.onSent(entriesLength(logBuffer, record));
        }
        return isLive;
    }

    /**
     * Adds the unsent messages of the current batch to the packet, and returns the number of bytes added.
     * <p>
     * If the batch does not fit, it is left for the next packet. If it would not even fit into an empty packet, it is
     * split. However, a batch that carries the publisher's MACs is never split, because the MACs cover the whole batch.
     */
    private int addBatch(final UnsafeBuffer logBuffer, final int record, final int length)
    {
        final int batch = record + RecordDescriptor.BODY_OFFSET;
        final int capacity = sender.batchCapacity() - length;
        slice.selectRest(logBuffer, batch, record + RecordDescriptor.length(logBuffer, record), passedCount);
        if (slice.length() > capacity)
        {
            if (length > 0)
            {
                return 0;
            }
            if (!BatchFlyweight.hasAuthenticator(logBuffer, batch))
            {
                slice.select(logBuffer, batch, passedCount, slice.count(), capacity);
            }
        }

        appendSlice(logBuffer, record, length);
        if (RecordDescriptor.is(logBuffer, record, RecordDescriptor.LOCAL))
        {
            publisher.onSent(slice.length() - BatchFlyweight.HEADER_LENGTH);
        }
        passedCount += slice.count();
        if (passedCount == BatchFlyweight.count(logBuffer, batch))
        {
            passedCount = 0;
        }

        return slice.length();
    }

    /**
     * Appends the messages that {@code slice} selects to the outgoing packet. The <code>length</code> argument is the
     * number of bytes already in the packet body.
     */
    private void appendSlice(final UnsafeBuffer logBuffer, final int record, final int length)
    {
        final int hops = Math.min(BatchFlyweight.hops(logBuffer, record + RecordDescriptor.BODY_OFFSET) + 1, 255);
        slice.copyTo(sender.packet(), PacketFlyweight.BODY_OFFSET + length, hops);

        final boolean isLocal = RecordDescriptor.is(logBuffer, record, RecordDescriptor.LOCAL);
        final int originIndex = RecordDescriptor.originIndex(logBuffer, record);
        final int source = sourceOf(logBuffer, record);
        commonSource = content.size() == 0 || commonSource == source ? source : MIXED;
        commonOrigin = content.size() == 0 || commonOrigin == originIndex ? originIndex : MIXED;
        content.add(
            originIndex, slice.firstSequence(), slice.count(),
            isLocal ? slice.length() - BatchFlyweight.HEADER_LENGTH : 0);
    }

    /**
     * Selects the destinations of the packet and returns their number. If all messages in the packet were published by,
     * or received from, the same peer, that peer already has them and is not selected.
     */
    private int select()
    {
        if (pointToPointStream != Origin.NONE)
        {
            targets[0] = peers.addressOf(origins.at(pointToPointStream).wireId());
            return peers.isCandidate(targets[0]) ? 1 : 0;
        }

        final int origin = commonOrigin == MIXED || commonOrigin == localNode.origin().index() ?
            PacketTransport.NULL_ADDRESS : peers.addressOf(origins.at(commonOrigin).publisher());
        return peers.select(targets, Math.min(topology.fanout(), targets.length), commonSource, origin);
    }

    private void push(final int bodyLength, final int count)
    {
        if (count == 0)
        {
            return; // Skip sending, because no live peer needs the messages in this packet.
        }

        final long packetNumber = sender.seal(PacketFlyweight.PUSH_MESSAGE, bodyLength, clock.nowUs());
        final boolean isMulticast =
            multicastReachableCount(count) > 1 && sender.sendTo(PacketTransport.MULTICAST, clock.nowNs());
        counters.add(CounterDescriptor.PUSHES_SENT, isMulticast ? 1 : 0);
        int expectedCount = 0;
        long slowestNs = 0;
        for (int i = 0; i < count; i++)
        {
            final Peer peer = peers.at(targets[i]);
            final boolean needsCopy = !isMulticast || peer == null || !peer.isMulticastReachable();
            if (needsCopy && !sender.sendTo(targets[i], clock.nowNs()))
            {
                continue;
            }
            counters.add(CounterDescriptor.PUSHES_SENT, needsCopy ? 1 : 0);
            if (peer != null && (bodyLength < peer.ackLengthLimit() || pointToPointStream != Origin.NONE))
            {
                expectedPeers[expectedCount++] = targets[i];
                slowestNs = Math.max(slowestNs, rtt.rttNs(peer));
            }
        }

        if (expectedCount > 0)
        {
            content.bodyLength(bodyLength);
            openWindow(packetNumber, expectedCount, slowestNs);
        }
    }

    /** Returns how many of the peers selected for the current push are reachable by multicast. */
    private int multicastReachableCount(final int count)
    {
        int reachable = 0;
        for (int i = 0; i < count && topology.isFullMesh(); i++)
        {
            final Peer peer = peers.at(targets[i]);
            reachable += peer != null && peer.isMulticastReachable() ? 1 : 0;
        }

        return reachable;
    }

    /** Returns the smallest path MTU among the selected destinations. */
    private int minPathMtu(final int count)
    {
        int shortest = sender.interfaceLength();
        for (int i = 0; i < count; i++)
        {
            shortest = Math.min(shortest, sender.pathMtu(peers.at(targets[i])));
        }

        return shortest;
    }

    /**
     * Filters the destination list for a retransmission, and returns the number of destinations left. In a full-mesh
     * cluster, only the peers that need the log record again are kept. In any other topology, the list is unchanged.
     */
    private int retainUnacked(final int count, final int record)
    {
        int retained = 0;
        for (int i = 0; i < count; i++)
        {
            final Peer peer = peers.at(targets[i]);
            if (!topology.isFullMesh() || peer != null && retransmitBuffer.shouldRetransmitTo(peer, record))
            {
                targets[retained++] = targets[i];
            }
        }

        return retained;
    }

    private void openWindow(final long packetNumber, final int expectedCount, final long slowestNs)
    {
        final long timeoutNs = rtt.rtoNs(slowestNs);
        final boolean needsAllAcks = topology.isFullMesh() || pointToPointStream != Origin.NONE;
        ackWindows.open(packetNumber, content, expectedPeers, expectedCount, needsAllAcks, clock.nowNs(), timeoutNs);
        if (content.localLength() > 0)
        {
            // Do not count retransmissions against the congestion window. All peers share the window, so
            // retransmissions to one unresponsive peer would otherwise slow down traffic to the others.
            congestionWindow.onSent(content.isRetransmission() ? 0 : content.localLength());
        }
    }

    private Origin originAt(final UnsafeBuffer logBuffer, final int record)
    {
        return origins.at(RecordDescriptor.originIndex(logBuffer, record));
    }

    private static int pointToPointStreamAt(final UnsafeBuffer logBuffer, final int record)
    {
        return BatchFlyweight.isPointToPoint(logBuffer, record + RecordDescriptor.BODY_OFFSET) ?
            RecordDescriptor.originIndex(logBuffer, record) : Origin.NONE;
    }

    private static int sourceOf(final UnsafeBuffer logBuffer, final int record)
    {
        return RecordDescriptor.is(logBuffer, record, RecordDescriptor.LOCAL) ?
            PacketTransport.NULL_ADDRESS : RecordDescriptor.source(logBuffer, record);
    }

    private static int entriesLength(final UnsafeBuffer logBuffer, final int record)
    {
        return RecordDescriptor.length(logBuffer, record) - RecordDescriptor.BODY_OFFSET - BatchFlyweight.HEADER_LENGTH;
    }
}
