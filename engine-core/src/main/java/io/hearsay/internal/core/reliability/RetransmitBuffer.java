package io.hearsay.internal.core.reliability;

import java.util.ArrayList;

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
 * Keeps reliable local messages in the log until enough peers acknowledge them or <code>deliveryTimeout</code> expires.
 * An undeliverable point-to-point message is reported to the client that sent it.
 * <p>
 * Unacknowledged records may use half of the log, and point-to-point records a quarter. Each point-to-point stream may
 * use only as much of that quarter as remains free, so a stalled destination cannot block messages to other nodes.
 */
public final class RetransmitBuffer
{
    static final String ALONE = "No other node acknowledged the latest messages, so they may be lost (counter " +
        "delivery-timeouts). Check that other nodes are running, reachable, and listed in hearsay.discovery.";

    private static final int NONE = UnackedStream.NONE;
    private static final int MAX_VISITED = 256;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final Topology topology;
    private final RttStats rtt;
    private final MessageStore store;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final Settings settings;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final UnackedStream everyone;
    private final AwaitedPeers awaitedPeers;
    private final Holders holders;
    private final Receipts receipts;
    /** The broadcast stream at index 0, followed by reusable entries for point-to-point streams. */
    private final ArrayList<UnackedStream> streams = new ArrayList<>();
    private final long holdTimeoutNs;
    private final long ackTimeoutNs;
    private int next;
    private long lastNoRoomNs = Long.MIN_VALUE / 2;
    private boolean isAlone;
    /**
     * Number of reliable messages that were published while no peer was live. It is reset when a peer advertises the
     * last of them.
     */
    private long unheldCount;
    private long lastUnheld;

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
        this.rtt = rtt;
        this.store = store;
        this.log = store.log();
        this.retainedIndex = store.index();
        this.origins = store.origins();
        this.peers = peers;
        this.sender = sender;
        this.settings = settings;
        this.counters = counters;
        this.errorHandler = errorHandler;
        everyone = new UnackedStream(clock, localNode, topology, rtt, store, peers, settings);
        everyone.begin(localNode.origin(), 1);
        streams.add(everyone);
        awaitedPeers = new AwaitedPeers(clock, topology, peers, settings);
        holders = new Holders(topology, rtt, log, staleBits, awaitedPeers, everyone);
        receipts = new Receipts(clock, staleBits, settings, awaitedPeers, everyone);
        holdTimeoutNs = settings.get(EngineOption.DELIVERY_TIMEOUT);
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    /**
     * Returns true if the reliable messages of a stream must be buffered, because another node is expected to receive
     * them.
     */
    public boolean isHeld(final Origin stream)
    {
        return stream.isPointToPoint() ? stream.isOutbound() :
            peers.candidateCount() > 0 || peers.isFirstExpected() && !isAlone;
    }

    public boolean hasRoom(final Origin stream, final int recordLength)
    {
        long free = log.capacity() / 4;
        for (int i = 1; i < streams.size(); i++)
        {
            final UnackedStream held = streams.get(i);
            free -= held.stream == stream ? 2 * held.length : held.length;
        }

        return log.unackedLength() + recordLength <= log.capacity() / 2 &&
            (stream == localNode.origin() || recordLength <= free);
    }

    /**
     * Starts tracking newly published messages.
     *
     * @param record the offset of the log record that contains the messages.
     * @param heldLength the number of bytes that the messages added to the retransmit buffer.
     */
    public void onPublished(
        final Origin stream, final int record, final int count, final long clientId, final long heldLength)
    {
        final boolean isHeld = isHeld(record);
        if (isHeld)
        {
            hold(stream, record).length += heldLength;
        }
        if (stream.isPointToPoint())
        {
            log.buffer().putLong(record + RecordDescriptor.CLIENT_OFFSET, clientId);
        }
        else if (isHeld)
        {
            holders.onPublished(record);
        }
        else if (!RecordDescriptor.is(log.buffer(), record, RecordDescriptor.BEST_EFFORT))
        {
            if (isOnlyMember())
            {
                counters.add(CounterDescriptor.MESSAGES_CONFIRMED, count);
                return;
            }
            unheldCount += count;
            lastUnheld = last(record);
            receipts.onGivenUp(lastUnheld);
        }
    }

    /**
     * Returns true if this node is the whole cluster, so that its messages need no ACK. Always returns false while this
     * node is leaving, because it then marks peers as departed although they keep running.
     */
    private boolean isOnlyMember()
    {
        return peers.candidateCount() == 0 && !peers.isAnybodyMissed() && !sender.isLeaving();
    }

    public Receipts receipts()
    {
        return receipts;
    }

    /**
     * Returns the number of reliable local messages that could be lost if this node stopped now. Scans every
     * unacknowledged record.
     */
    public long unconfirmedCount()
    {
        long count = peers.isAnybodyMissed() ? unheldCount : 0;
        for (final UnackedStream held : streams)
        {
            for (int record = held.first(); record != NONE; record = held.next(record))
            {
                count += isHeld(record) ? count(record) : 0;
            }
        }

        return count;
    }

    /**
     * Handles a peer's ACK for a range of messages. Only an ACK for a whole record confirms the record. A record that
     * was split to fit the path MTU is confirmed by a later sync instead.
     */
    public void onHeldBy(final Peer peer, final int originIndex, final long first, final int count)
    {
        final UnackedStream held = find(origins.at(originIndex));
        if (held == everyone)
        {
            receipts.onHeld(peer.bit(), first, first + count - 1);
        }
        final int record = held == null ? NONE : retainedIndex.get(originIndex, first);
        if (record >= 0 && count(record) == count)
        {
            confirm(held, record, peer);
        }
    }

    /**
     * Treats a range of local messages that a peer advertised in a sync as acknowledged. The stream is null if unknown.
     */
    public void onNamed(final Peer peer, final Origin stream, final long first, final long last)
    {
        final UnackedStream held = find(stream);
        if (held == everyone)
        {
            unheldCount = last >= lastUnheld ? 0 : unheldCount;
            receipts.onHeld(peer.bit(), first, last);
        }
        if (held == null || held.length == 0)
        {
            return;
        }

        final long next = Math.max(held.from, held == everyone ? holders.confirmedTo(peer) + 1 : 0);
        int record = held.recordFrom(Math.max(first, next));
        for (int i = 0; i < MAX_VISITED && record != NONE && last(record) <= last; i++)
        {
            if (RecordDescriptor.first(log.buffer(), record) >= first)
            {
                confirm(held, record, peer);
            }
            if (held == everyone && first <= next)
            {
                holders.confirmedTo(peer, last(record));
            }
            record = held.next(record);
        }
    }

    private void confirm(final UnackedStream held, final int record, final Peer peer)
    {
        if (isHeld(record) && held == everyone)
        {
            isAlone = false;
            holders.onHeldBy(peer, record);
            releaseIfEnough(record);
        }
        else if (isHeld(record) && held.stream.wireId() == peer.id())
        {
            release(held, record);
        }
    }

    private boolean releaseIfEnough(final int record)
    {
        final boolean isEnough = holders.isEnough(record) || isOnlyMember();
        if (isEnough)
        {
            release(everyone, record);
            final long lacking = holders.lacking(record);
            receipts.onReleased(
                everyone.ageNs(record),
                lacking == Holders.ALL_PEERS ? 0 : lacking,
                RecordDescriptor.first(log.buffer(), record),
                last(record));
        }

        return isEnough;
    }

    private void release(final UnackedStream held, final int record)
    {
        held.release(record);
        counters.add(CounterDescriptor.MESSAGES_CONFIRMED, count(record));
    }

    /** Postpones delivery timeouts because a live peer has signaled back pressure. */
    public void onNoRoom()
    {
        lastNoRoomNs = clock.nowNs();
    }

    /**
     * Returns the log offset of the next record to retransmit, or {@link UnackedStream#NONE}.
     *
     * @param pushed the log position up to which all records have been pushed once.
     */
    public int nextOverdue(final long pushed)
    {
        int record = NONE;
        for (int i = 0; i < streams.size() && record == NONE; i++)
        {
            record = streams.get(i).nextOverdue(pushed);
        }

        return record;
    }

    /**
     * Returns true if a record should be retransmitted to a peer. Until <code>ackTimeout</code> expires, peers that
     * have been silent since the publication are skipped, because they may have failed.
     */
    public boolean isLackedBy(final Peer peer, final int record)
    {
        final long ageNs = everyone.ageNs(record);
        return (holders.lacking(record) >>> peer.bit() & 1) != 0 &&
            (ageNs >= ackTimeoutNs || peer.lastSeenNs() >= clock.nowNs() - ageNs);
    }

    /**
     * Releases records that are confirmed, have timed out, or have no destination left. Each call checks the broadcast
     * stream and at most one point-to-point stream.
     */
    public int onCycle()
    {
        receipts.onCycle();
        releaseSpread();
        next = next + 1 < streams.size() ? next + 1 : 0;
        final UnackedStream held = streams.get(next);
        return advance(everyone) + (held.length > 0 && held != everyone ? advance(held) : 0);
    }

    /** Releases records that had enough ACKs and were only waiting for the propagation time to pass. */
    private void releaseSpread()
    {
        int record = everyone.length == 0 || awaitedPeers.includesAll() ?
            NONE : everyone.recordFrom(Math.max(everyone.spreadTo, everyone.from));
        for (int i = 0; i < MAX_VISITED && record != NONE && holders.isSpread(record); i++)
        {
            everyone.spreadTo = last(record) + 1;
            if (isHeld(record))
            {
                releaseIfEnough(record);
            }
            record = everyone.recordFrom(everyone.spreadTo);
        }
    }

    /** Advances the start of a stream past the records that are confirmed or can be abandoned. */
    private int advance(final UnackedStream held)
    {
        final Origin stream = held.stream;
        final boolean isAwaited = held == everyone ?
            peers.candidateCount() > 0 || peers.isFirstExpected() :
            stream.publisher() == localNode.id() && !topology.isGone(stream.wireId());
        int work = 0;
        for (int record = held.recordFrom(held.from); record != NONE && work < MAX_VISITED;)
        {
            final long last = last(record);
            // Check the ACKs again, because a peer whose ACK was outstanding may have failed or left.
            if (isHeld(record) && !(held == everyone && releaseIfEnough(record)) &&
                (isAwaited && !isExpired(record) || !giveUp(held, record, last)))
            {
                break;
            }
            held.from = last + 1;
            record = held.recordFrom(held.from);
            work++;
        }

        return work;
    }

    private boolean isExpired(final int record)
    {
        return everyone.ageNs(record) >= holdTimeoutNs && clock.nowNs() - lastNoRoomNs >= holdTimeoutNs;
    }

    /** Abandons an unacknowledged record. Returns false if the log is too full to notify the client. */
    private boolean giveUp(final UnackedStream held, final int record, final long last)
    {
        if (held != everyone)
        {
            final long client = log.buffer().getLong(record + RecordDescriptor.CLIENT_OFFSET);
            final long reported = held.stream.reportedMessage();
            final int count = held.countUnreported(record);
            if (count > 0 && !report(client, held.stream.wireId(), count))
            {
                held.stream.markReported(reported);
                return false;
            }
            // Look up the record again, because appending the notification may have moved it in the log.
            held.release(retainedIndex.get(held.stream.index(), last));
            return true;
        }

        held.release(record);
        counters.add(CounterDescriptor.DELIVERY_TIMEOUTS, count(record));
        receipts.onGivenUp(last);
        if (!holders.isAny(record) && !isAlone && peers.isAnybodyMissed())
        {
            stopHolding(); // This also suppresses the error below until a peer acknowledges a message.
            errorHandler.onError(new IllegalStateException(ALONE));
        }
        return true;
    }

    /**
     * Notifies a client that some of its point-to-point messages are undeliverable. Returns false if the log is full.
     */
    public boolean report(final long clientId, final long to, final int count)
    {
        final boolean isReported = store.report(clientId, to, count, DeliveryDescriptor.GAP_CAUSE_UNDELIVERABLE);
        counters.add(CounterDescriptor.MESSAGES_UNDELIVERABLE, isReported ? count : 0);
        return isReported;
    }

    /** Releases all unacknowledged point-to-point messages of a client without reporting them. */
    public void discard(final long clientId)
    {
        for (final UnackedStream held : streams)
        {
            for (int record = held == everyone ? NONE : held.first(); record != NONE; record = held.next(record))
            {
                if (isHeld(record) && log.buffer().getLong(record + RecordDescriptor.CLIENT_OFFSET) == clientId)
                {
                    held.release(record);
                }
            }
        }
    }

    /** Stops buffering broadcasts for peers that have not appeared yet. The next ACK from any peer undoes this. */
    public void stopHolding()
    {
        isAlone = true;
    }

    /** Releases all unacknowledged broadcasts after this node has changed its ID. */
    public void onRenewal()
    {
        receipts.onRenewal(everyone.stream.window.highest(), everyone.length == 0);
        for (int record = everyone.first(); record != NONE; record = everyone.next(record))
        {
            log.clearUnacked(record);
        }
        everyone.begin(localNode.origin(), 1);
        holders.onRenewal();
        unheldCount = 0;
    }

    /** Returns the retransmission state of an origin, or null if there is none. */
    private UnackedStream find(final Origin stream)
    {
        for (int i = 0; i < streams.size(); i++)
        {
            if (streams.get(i).stream == stream)
            {
                return streams.get(i);
            }
        }

        return null;
    }

    private UnackedStream hold(final Origin stream, final int record)
    {
        UnackedStream held = find(stream);
        for (int i = 1; i < streams.size() && held == null; i++)
        {
            held = streams.get(i).length == 0 ? streams.get(i) : null;
        }
        if (held == null)
        {
            held = new UnackedStream(clock, localNode, topology, rtt, store, peers, settings);
            streams.add(held);
        }
        if (held.length == 0 && held != everyone)
        {
            held.begin(stream, RecordDescriptor.first(log.buffer(), record));
        }
        return held;
    }

    private boolean isHeld(final int record)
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
