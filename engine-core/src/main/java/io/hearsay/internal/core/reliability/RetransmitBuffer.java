package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.StalePeerBits;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.ErrorHandler;

/**
 * Keeps this node's reliable messages in the log until enough peers acknowledge them or <code>deliveryTimeout</code>
 * expires. If a point-to-point message cannot be delivered, the client that sent it is notified.
 * <p>
 * Unacknowledged messages may fill at most half of the log.
 * <p>
 * Unacknowledged point-to-point messages are further limited to a quota of a quarter of the log. To keep a stalled
 * destination from exhausting this quota, each destination may use only about half of the space that the other
 * destinations leave free.
 */
public final class RetransmitBuffer
{
    static final String NO_ACK_ERROR = "No other node acknowledged the latest messages, so they may be lost (counter " +
        "delivery-timeouts). Check that other nodes are running, reachable, and listed in hearsay.discovery.";

    private static final int NONE = UnackedStream.NONE;
    private static final int MAX_VISITED = 256;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Topology topology;
    private final MessageStore store;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final UnackedStream broadcast;
    private final AwaitedPeers awaitedPeers;
    private final AckMasks ackMasks;
    private final Receipts receipts;
    private final UnackedStreams streams;
    private final long deliveryTimeoutNs;
    private final long ackTimeoutNs;
    private long lastBackPressureNs = Long.MIN_VALUE / 2;
    private boolean isIsolated;
    /**
     * The number of reliable messages that this node did not keep for retransmission, because no peer was live when
     * they were published. The count returns to 0 when a peer reports that it has the newest of these messages.
     */
    private long unbufferedCount;
    private long lastUnbuffered;

    public RetransmitBuffer(
        final CycleClock clock,
        final LocalNode localNode,
        final Topology topology,
        final RttStats rtt,
        final MessageStore store,
        final PeerTable peers,
        final StalePeerBits staleBits,
        final PacketSender sender,
        final Settings settings,
        final EngineCounters counters,
        final ErrorHandler errorHandler)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.topology = topology;
        this.store = store;
        this.log = store.log();
        this.retainedIndex = store.index();
        this.origins = store.origins();
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.errorHandler = errorHandler;
        streams =
            new UnackedStreams(log, () -> new UnackedStream(clock, localNode, topology, rtt, store, peers, settings));
        broadcast = streams.broadcast();
        broadcast.begin(localNode.origin(), 1);
        awaitedPeers = new AwaitedPeers(clock, topology, peers, settings);
        ackMasks = new AckMasks(topology, rtt, log, staleBits, awaitedPeers, broadcast);
        receipts = new Receipts(clock, staleBits, settings, awaitedPeers, broadcast);
        deliveryTimeoutNs = settings.get(EngineOption.DELIVERY_TIMEOUT);
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    /** Returns true if another node is expected to receive and acknowledge the reliable messages of a stream. */
    public boolean needsAck(final Origin stream)
    {
        return stream.isPointToPoint() ? stream.isOutbound() :
            peers.candidateCount() > 0 || peers.isAwaitingFirstPeer() && !isIsolated;
    }

    public boolean hasCapacity(final Origin stream, final int recordLength)
    {
        final long free = streams.freeQuota(stream);
        return log.unackedLength() + recordLength <= log.capacity() / 2 &&
            (stream == localNode.origin() || recordLength <= free);
    }

    /**
     * Starts tracking newly published messages.
     *
     * @param record the offset of the log record that contains the messages.
     * @param unackedLength the number of bytes that the messages added to the retransmit buffer.
     */
    public void onPublished(
        final Origin stream, final int record, final int count, final long clientId, final long unackedLength)
    {
        final boolean needsAck = needsAck(record);
        if (needsAck)
        {
            streams.track(stream, record).length += unackedLength;
        }
        if (stream.isPointToPoint())
        {
            log.buffer().putLong(record + RecordDescriptor.CLIENT_OFFSET, clientId);
        }
        else if (needsAck)
        {
            ackMasks.onPublished(record);
        }
        else if (!RecordDescriptor.is(log.buffer(), record, RecordDescriptor.BEST_EFFORT))
        {
            if (isOnlyMember())
            {
                counters.add(CounterDescriptor.MESSAGES_CONFIRMED, count);
                return;
            }
            unbufferedCount += count;
            lastUnbuffered = last(record);
            receipts.onUnconfirmed(lastUnbuffered);
        }
    }

    /**
     * Returns true if this node is the only cluster member, so that its messages need no ACK.
     * <p>
     * Always returns false while this node is leaving the cluster. During departure, the peer count excludes peers that
     * already know of the departure, so a count of zero does not prove that this node is alone.
     */
    private boolean isOnlyMember()
    {
        return peers.candidateCount() == 0 && !peers.expectsOtherNodes() && !sender.isLeaving();
    }

    public Receipts receipts()
    {
        return receipts;
    }

    /**
     * Returns the number of messages that this node published in reliable mode and that could be lost if it stopped
     * now. Each call scans all unacknowledged log records.
     */
    public long unconfirmedCount()
    {
        return (peers.expectsOtherNodes() ? unbufferedCount : 0) + streams.unackedCount();
    }

    /**
     * Handles a peer's ACK for a range of messages. A log record can contain several messages, and is marked as
     * received by the peer only if this ACK covers all of them. A record that was sent in several packets is instead
     * marked when the peer later advertises that it has the messages.
     */
    public void onAckedBy(final Peer peer, final int originIndex, final long first, final int count)
    {
        final UnackedStream pending = streams.find(origins.at(originIndex));
        if (pending == broadcast)
        {
            receipts.onAcked(peer.bit(), first, first + count - 1);
        }
        final int record = pending == null ? NONE : retainedIndex.get(originIndex, first);
        if (record >= 0 && count(record) == count)
        {
            confirm(pending, record, peer);
        }
    }

    /**
     * Treats locally published messages as acknowledged by a peer, because the peer has advertised that it has them.
     * Does nothing if <code>stream</code> is null.
     */
    public void onAdvertised(final Peer peer, final Origin stream, final long first, final long last)
    {
        final UnackedStream pending = streams.find(stream);
        if (pending == broadcast)
        {
            unbufferedCount = last >= lastUnbuffered ? 0 : unbufferedCount;
            receipts.onAcked(peer.bit(), first, last);
        }
        if (pending == null || pending.length == 0)
        {
            return;
        }

        final long next = Math.max(pending.from, pending == broadcast ? ackMasks.confirmedTo(peer) + 1 : 0);
        int record = pending.recordFrom(Math.max(first, next));
        for (int i = 0; i < MAX_VISITED && record != NONE && last(record) <= last; i++)
        {
            if (RecordDescriptor.first(log.buffer(), record) >= first)
            {
                confirm(pending, record, peer);
            }
            if (pending == broadcast && first <= next)
            {
                ackMasks.confirmedTo(peer, last(record));
            }
            record = pending.next(record);
        }
    }

    private void confirm(final UnackedStream pending, final int record, final Peer peer)
    {
        if (needsAck(record) && pending == broadcast)
        {
            isIsolated = false;
            ackMasks.onAckedBy(peer, record);
            releaseIfEnough(record);
        }
        else if (needsAck(record) && pending.stream.wireId() == peer.id())
        {
            release(pending, record);
        }
    }

    private boolean releaseIfEnough(final int record)
    {
        final boolean isEnough = ackMasks.isEnough(record) || isOnlyMember();
        if (isEnough)
        {
            release(broadcast, record);
            final long unackedPeers = ackMasks.unackedPeers(record);
            receipts.onReleased(
                broadcast.ageNs(record),
                unackedPeers == AckMasks.ALL_PEERS ? 0 : unackedPeers,
                RecordDescriptor.first(log.buffer(), record),
                last(record));
        }

        return isEnough;
    }

    private void release(final UnackedStream pending, final int record)
    {
        pending.release(record);
        counters.add(CounterDescriptor.MESSAGES_CONFIRMED, count(record));
    }

    /** Postpones delivery timeouts because a live peer has signaled back pressure. */
    public void onBackPressure()
    {
        lastBackPressureNs = clock.nowNs();
    }

    /**
     * Returns the log offset of the next record to retransmit, or {@link UnackedStream#NONE} if no retransmission is
     * due.
     *
     * @param pushed the log position up to which all records have been sent at least once.
     */
    public int nextOverdue(final long pushed)
    {
        return streams.nextOverdue(pushed);
    }

    /**
     * Returns true if a log record should be retransmitted to a peer that has yet to acknowledge it. A peer that has
     * been silent since the record was published may have failed. Retransmission to a silent peer is therefore
     * postponed until <code>ackTimeout</code> after publication.
     */
    public boolean shouldRetransmitTo(final Peer peer, final int record)
    {
        final long ageNs = broadcast.ageNs(record);
        return (ackMasks.unackedPeers(record) >>> peer.bit() & 1) != 0 &&
            (ageNs >= ackTimeoutNs || peer.lastSeenNs() >= clock.nowNs() - ageNs);
    }

    /**
     * Removes records from the retransmit buffer if they have been acknowledged, have timed out, or no longer have a
     * recipient. Each call checks the broadcast stream and at most one point-to-point stream.
     */
    public int onCycle()
    {
        receipts.onCycle();
        releaseSpread();
        final UnackedStream pending = streams.nextInTurn();
        return advance(broadcast) + (pending.length > 0 && pending != broadcast ? advance(pending) : 0);
    }

    /**
     * Removes broadcast messages from the retransmit buffer once they have the required ACKs and gossip has had time to
     * spread them through the cluster.
     */
    private void releaseSpread()
    {
        int record = broadcast.length == 0 || awaitedPeers.includesAll() ?
            NONE : broadcast.recordFrom(Math.max(broadcast.spreadTo, broadcast.from));
        for (int i = 0; i < MAX_VISITED && record != NONE && ackMasks.isSpread(record); i++)
        {
            broadcast.spreadTo = last(record) + 1;
            if (needsAck(record))
            {
                releaseIfEnough(record);
            }
            record = broadcast.recordFrom(broadcast.spreadTo);
        }
    }

    /**
     * Releases a stream's records from the retransmit buffer, oldest first. Stops at the first record that is still
     * waiting for ACKs.
     */
    private int advance(final UnackedStream pending)
    {
        final Origin stream = pending.stream;
        final boolean isAwaited = pending == broadcast ?
            peers.candidateCount() > 0 || peers.isAwaitingFirstPeer() :
            stream.publisher() == localNode.id() && !topology.isAbsent(stream.wireId());
        int work = 0;
        for (int record = pending.recordFrom(pending.from); record != NONE && work < MAX_VISITED;)
        {
            final long last = last(record);
            // Check again whether the record has enough ACKs. A peer that has failed or left since the last check no
            // longer needs to acknowledge the record.
            if (needsAck(record) && !(pending == broadcast && releaseIfEnough(record)) &&
                (isAwaited && !isExpired(record) || !abandon(pending, record, last)))
            {
                break;
            }
            pending.from = last + 1;
            record = pending.recordFrom(pending.from);
            work++;
        }

        return work;
    }

    private boolean isExpired(final int record)
    {
        return broadcast.ageNs(record) >= deliveryTimeoutNs && clock.nowNs() - lastBackPressureNs >= deliveryTimeoutNs;
    }

    /**
     * Stops retransmitting the messages in a log record. Broadcasts are marked as unconfirmed. For point-to-point
     * messages, a failure report for the sending client is appended to the log. Returns false if the log has no space
     * for that report.
     */
    private boolean abandon(final UnackedStream pending, final int record, final long last)
    {
        if (pending != broadcast)
        {
            final long client = log.buffer().getLong(record + RecordDescriptor.CLIENT_OFFSET);
            final long reported = pending.stream.reportedMessage();
            final int count = pending.countUnreported(record);
            if (count > 0 && !reportUndeliverable(client, pending.stream.wireId(), count))
            {
                pending.stream.markReported(reported);
                return false;
            }
            // Look up the record's offset again. reportUndeliverable() appends to the log, which can move existing
            // records.
            pending.release(retainedIndex.get(pending.stream.index(), last));
            return true;
        }

        pending.release(record);
        counters.add(CounterDescriptor.DELIVERY_TIMEOUTS, count(record));
        receipts.onUnconfirmed(last);
        if (!ackMasks.isAny(record) && !isIsolated && peers.expectsOtherNodes())
        {
            // Marking this node as isolated suppresses further "no ACK" errors until a peer acknowledges a message.
            markIsolated();
            errorHandler.onError(new IllegalStateException(NO_ACK_ERROR));
        }
        return true;
    }

    /**
     * Notifies a client that some point-to-point messages that it sent are undeliverable. The notification is queued in
     * the message log. Returns false if that log is full.
     */
    public boolean reportUndeliverable(final long clientId, final long to, final int count)
    {
        final boolean isReported =
            store.appendClientGap(clientId, to, count, DeliveryDescriptor.GAP_CAUSE_UNDELIVERABLE);
        counters.add(CounterDescriptor.MESSAGES_UNDELIVERABLE, isReported ? count : 0);
        return isReported;
    }

    /** Discards all unacknowledged point-to-point messages of a client without reporting them as undeliverable. */
    public void discard(final long clientId)
    {
        streams.discard(clientId);
    }

    /**
     * Marks this node as isolated from the cluster until the next ACK arrives. While the node is isolated and has no
     * known peers, new broadcasts are not kept for retransmission.
     */
    public void markIsolated()
    {
        isIsolated = true;
    }

    /** Removes all unacknowledged broadcasts from the retransmit buffer. Called after this node has changed its ID. */
    public void onRenewal()
    {
        receipts.onRenewal(broadcast.stream.window.highest(), broadcast.length == 0);
        for (int record = broadcast.first(); record != NONE; record = broadcast.next(record))
        {
            log.clearUnacked(record);
        }
        broadcast.begin(localNode.origin(), 1);
        ackMasks.onRenewal();
        unbufferedCount = 0;
    }

    private boolean needsAck(final int record)
    {
        return RecordDescriptor.is(log.buffer(), record, RecordDescriptor.UNACKED);
    }

    private long last(final int record)
    {
        return RecordDescriptor.last(log.buffer(), record);
    }

    private int count(final int record)
    {
        return BatchFlyweight.count(log.buffer(), record + RecordDescriptor.BODY_OFFSET);
    }
}
