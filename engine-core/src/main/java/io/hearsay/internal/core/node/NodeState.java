package io.hearsay.internal.core.node;

import java.util.random.RandomGenerator;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.log.EvictionHandler;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.origin.RetainedRanges;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerHandler;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.table.EntryReceiver;
import io.hearsay.internal.core.table.TableStore;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.config.EngineOption.FULL_MESH_MAX_PEERS;
import static io.hearsay.internal.core.config.EngineOption.EAGER_HOPS;
import static io.hearsay.internal.core.config.EngineOption.FANOUT;

/**
 * State that the activities of one node share: the log, the known origins and peers, the time of this cycle, and values
 * that follow from the size of the cluster.
 */
public final class NodeState implements EvictionHandler, PeerHandler
{
    public static final long MS_NS = 1_000_000L;

    /** Where an engine's time begins, whatever the clock says, so that 0 is long ago for every timer. */
    public static final long START_NS = 86_400_000_000_000L;

    private static final int GAP_STEPS = 16;

    /** Changes with {@link #renewId()}. */
    public long nodeId;
    public final Settings settings;
    public final EngineCounters counters;
    public final ErrorHandler errorHandler;
    public final RandomGenerator random;
    public final MessageLog log;
    public final TableStore table;
    public final EntryReceiver entryReceiver;
    public final RetainedIndex index;
    public final OriginTable origins;
    public final RetainedRanges ranges;
    /** Null without a journal. */
    public final MessageJournal journal;
    /** Null without proofs of origin. */
    public final OriginAuthenticator authenticator;
    public Origin own;
    public final PeerTable peers;
    public final PacketSender sender;
    /** Null if the cluster's key serves all nodes. */
    public final SenderKeys keys;

    /** Sequences of the own message that says who this node is, or of its parts. */
    private long entryFirst;
    private long entryLast;
    private boolean isPublishingMemberEntry;

    private final int fanout;
    private final int fullMeshMaxPeers;
    private final int configuredEagerHops;

    /** Monotonic time of this cycle. */
    public long nowNs;
    /** Microseconds since the epoch, at this cycle. */
    public long nowUs;
    /** Milliseconds since the epoch, at this cycle. */
    public long nowMs;
    public Shortage shortage = Shortage.NONE;

    /** Bits of forgotten peers, which no longer count as holders of own messages. */
    public long forgottenHolders;

    public final RtoEstimator answerTime = new RtoEstimator();

    /** Messages of an origin that become missing one after the other within this time may be declared lost together. */
    public final long gapStepNs;
    private final long ackDelayNs;
    private final long ackTimeoutNs;
    private int lastEvictedOrigin = Origin.NONE;
    private int lastForgotten;
    private long forgettingNs = Long.MIN_VALUE;
    private int visitsLeft;
    private int clusterSize;
    private int eagerHops;
    private int rounds;
    private long roundTripNs;

    public NodeState(final GossipContext context)
    {
        keys = context.protection().senderKeys();
        nodeId = keys == null ? context.nodeId() : keys.nodeId(context.nodeId());
        settings = context.settings();
        counters = context.counters();
        errorHandler = context.errorHandler();
        random = context.random();
        fanout = settings.getInt(FANOUT);
        fullMeshMaxPeers = settings.getInt(FULL_MESH_MAX_PEERS);
        configuredEagerHops = settings.getInt(EAGER_HOPS);

        final int logLength = settings.getInt(EngineOption.LOG_LENGTH);
        final int maxOrigins = settings.getInt(EngineOption.MAX_ORIGINS);
        log = context.logMemory() == null ? new MessageLog(logLength, this) :
            new MessageLog(requireLength(context.logMemory(), logLength), this);
        table = new TableStore(
            settings.getInt(EngineOption.TABLE_LENGTH), context.tableMemory(), counters, errorHandler);
        entryReceiver = new EntryReceiver(table, counters, errorHandler);
        index = new RetainedIndex(RetainedIndex.pageCount(logLength, maxOrigins));
        journal = context.journal();
        authenticator = context.proof();
        ranges = new RetainedRanges(index, journal);
        origins = new OriginTable(maxOrigins, settings.getInt(EngineOption.ORIGIN_TOMBSTONES), journal != null);
        own = origins.add(nodeId, 0, START_NS);
        peers = new PeerTable(context.transport(), settings, random, counters, this);

        final int configured = settings.getInt(EngineOption.MAX_DATAGRAM_LENGTH);
        final int maxDatagramLength = configured > 0 ? configured : context.transport().maxDatagramLength();
        sender = new PacketSender(
            nodeId, context.transport(), context.protection(), authenticator, peers, counters, maxDatagramLength);
        gapStepNs = settings.get(EngineOption.GAP_TIMEOUT) / GAP_STEPS;
        ackDelayNs = settings.get(EngineOption.ACK_DELAY);
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
        onClusterSize();
    }

    private static UnsafeBuffer requireLength(final UnsafeBuffer memory, final int logLength)
    {
        if (memory.capacity() != logLength + MessageLog.TRAILER_LENGTH)
        {
            throw new IllegalArgumentException("memory of " + memory.capacity() + " bytes for a log of " + logLength);
        }

        return memory;
    }

    /** Called when a duty cycle begins. */
    public void onCycle(final long cycleNs, final long cycleUs)
    {
        nowNs = cycleNs;
        nowUs = cycleUs;
        nowMs = cycleUs / 1_000;
        shortage = Shortage.NONE;
        if (peers.clusterSize() != clusterSize)
        {
            onClusterSize();
        }
    }

    /** Bytes that the proof of an own run takes, with its header. */
    public int authenticatorLength()
    {
        return authenticator == null ? 0 : BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH + authenticator.length();
    }

    /** The engine published a table entry or a fragment of one. Only its member entry is retained in the log. */
    public void onEntryPublished(final long sequence, final boolean isBeginning, final boolean beginsMemberEntry)
    {
        isPublishingMemberEntry = isBeginning ? beginsMemberEntry : isPublishingMemberEntry;
        entryFirst = beginsMemberEntry ? sequence : entryFirst;
        entryLast = isPublishingMemberEntry ? sequence : entryLast;
    }

    /** Returns the first sequence of the latest local member entry. */
    public long entryFirst()
    {
        return entryFirst;
    }

    /** Returns the last sequence of the latest local member entry, which can have several fragments. */
    public long entryLast()
    {
        return entryLast;
    }

    /** The table lacks nothing that other nodes had when this one started. */
    public void onTableComplete()
    {
        table.complete();
        sender.settle();
    }

    /** Number of nodes, including this one. */
    int clusterSize()
    {
        return clusterSize;
    }

    /** Number of hops that messages make by push. */
    public int eagerHops()
    {
        return eagerHops;
    }

    /** See {@link Formulas#rounds}. */
    public int rounds()
    {
        return rounds;
    }

    /** Number of peers that a push goes to. */
    public int fanout()
    {
        return isFullMesh() ? Math.max(fanout, peers.candidateCount()) : fanout;
    }

    /** Number of peers that a fresh sync goes to. */
    public int syncFanout()
    {
        return fanout;
    }

    /** Most peers that a push may go to, whatever the size of the cluster. */
    public int maxFanout()
    {
        return Math.max(fanout, fullMeshMaxPeers);
    }

    /** Whether every push goes to all peers. */
    public boolean isFullMesh()
    {
        return Math.max(clusterSize - 1, peers.candidateCount()) <= Math.max(fanout, fullMeshMaxPeers);
    }

    /** Smoothed round trip; 0 if unknown. */
    public long roundTripNs()
    {
        return roundTripNs;
    }

    /** Round trip to a peer, or the smoothed one if that is unknown; 0 if both are. */
    public long roundTripNs(final Peer peer)
    {
        final long peersNs = peer.roundTripNs();
        return peersNs == 0 ? roundTripNs : peersNs;
    }

    /**
     * Time within which a push should be acknowledged.
     *
     * @param slowestNs round trip to the slowest asked peer, 0 if unknown.
     */
    public long rtoNs(final long slowestNs)
    {
        return Math.max(
            Formulas.ackDeadlineNs(slowestNs, ackDelayNs, ackTimeoutNs),
            Math.min(ackTimeoutNs, answerTime.overdueNs()));
    }

    public long quietSyncIntervalNs()
    {
        return Formulas.quietSyncIntervalNs(roundTripNs);
    }

    public long syncIntervalNs()
    {
        return Formulas.syncIntervalNs(roundTripNs);
    }

    /** Time that a message which was pushed to a few takes to nearly all. */
    public long spreadNs()
    {
        return Formulas.spreadNs(rounds, syncIntervalNs(), ackTimeoutNs);
    }

    public void onRoundTrip(final Peer peer, final long sampleNs)
    {
        peer.onRoundTrip(sampleNs, nowNs);
        // a single late answer, after a pause of either node, must not slow down all syncs
        final long smallest = roundTripNs == 0 ? peer.roundTripNs() : Math.min(peer.roundTripNs(), 8 * roundTripNs);
        roundTripNs = roundTripNs == 0 ? smallest : Math.max(1, roundTripNs + (smallest - roundTripNs) / 8);
    }

    /**
     * Messages of a record were written to a client's ring. If their origin itself pushed them here, the time since
     * that push is about the time since their publication, and is recorded. Not so if the client asked for older
     * messages.
     */
    public void onDelivered(final int record, final long attachedAt)
    {
        final int others = RecordDescriptor.LOCAL | RecordDescriptor.BY_PULL | RecordDescriptor.MOVED;
        final int flags = RecordDescriptor.flags(log.buffer(), record);
        if ((flags & (RecordDescriptor.FROM_ORIGIN | others)) == RecordDescriptor.FROM_ORIGIN &&
            log.position(record) >= attachedAt)
        {
            counters.histogram(LatencyDescriptor.PUBLISH_TO_DELIVER).record(
                nowUs - log.buffer().getLong(record + RecordDescriptor.SENT_AT_OFFSET));
        }
    }

    /** Claim room for a record of messages in log and index. Returns its offset, or {@link MessageLog#FULL}. */
    public int claim(final int recordLength, final int sequenceCount)
    {
        return claim(recordLength, sequenceCount, 0);
    }

    /** Like {@link #claim(int, int)}, but <code>spare</code> bytes must stay free for others. */
    public int claim(final int recordLength, final int sequenceCount, final int spare)
    {
        final int offset = makeIndexRoom(sequenceCount) ? log.claim(recordLength, spare) : MessageLog.FULL;
        if (offset == MessageLog.FULL)
        {
            onRefused(spare);
        }

        return offset;
    }

    /** The log had no room for something, or would not have left <code>spare</code> bytes for others. */
    public void onRefused(final int spare)
    {
        if (spare == 0)
        {
            shortage = Shortage.FULL;
        }
        else
        {
            onReserved();
        }
    }

    /** Something was refused only because its room is reserved for others. */
    public void onReserved()
    {
        shortage = shortage == Shortage.NONE ? Shortage.RESERVED : shortage;
    }

    /**
     * Make room for another origin if there is none. Forgets one of which nothing is retained or missing; if there is
     * none, evicts the oldest records until there is one.
     */
    public boolean makeOriginRoom()
    {
        while (origins.isFull() && forgetIdleOrigin())
        {
            // more than one is too many after this node took a new id
        }

        final long lapEnd = log.head();
        while (origins.isFull())
        {
            lastEvictedOrigin = Origin.NONE;
            if (log.tail() >= lapEnd)
            {
                return false;
            }
            if (!log.evictOldest())
            {
                shortage = Shortage.FULL; // a cursor has not passed the oldest record
                return false;
            }

            final Origin candidate = lastEvictedOrigin == Origin.NONE ? null : origins.at(lastEvictedOrigin);
            if (candidate != null && isForgettable(candidate))
            {
                forget(candidate);
            }
        }

        return true;
    }

    /** Whether nothing is lost with an origin except stored messages, which are then no longer given to peers. */
    public boolean isForgettable(final Origin origin)
    {
        return origin != own && origin.retainedCount() == 0 && origin.gapCount == 0 &&
            origin.window.firstHole() == null && origin.advertisedRanges.next == null && origin.session < 0;
    }

    /** Continue under a new id. It needs no room: a silent node would wait for ever for what it cannot ask for. */
    public void renewId()
    {
        counters.table(CounterScope.ORIGIN).free(own.index());
        own.end(nowNs);
        do
        {
            // after a return to the same snapshot the generator repeats itself, but the time is another
            nodeId = (random.nextLong() ^ nowUs) & ~SenderKeys.MEMBER_MASK | nodeId & SenderKeys.MEMBER_MASK;
        }
        while (nodeId == 0 || origins.find(nodeId) != null || peers.find(nodeId) != null);

        own = origins.add(nodeId, 0, nowNs);
        sender.renewId(nodeId);
    }

    public void forget(final Origin origin)
    {
        origin.isHot = false;
        counters.add(CounterDescriptor.TOMBSTONES_EVICTED, origins.forget(origin));
        counters.increment(CounterDescriptor.ORIGINS_EVICTED);
    }

    /**
     * Tell a client of another node. Returns false if the log has no room.
     *
     * @param cause of {@link DeliveryDescriptor}.
     */
    public boolean report(final long clientId, final long about, final int count, final int cause)
    {
        final int length = RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.GAP_LENGTH;
        final int offset = claim(length, 0);
        if (offset == MessageLog.FULL)
        {
            return false;
        }

        DeliveryDescriptor.putGap(log.buffer(), offset + RecordDescriptor.BODY_OFFSET, about, 1, count, cause);
        log.append(offset, length, RecordDescriptor.GAP, 0, Origin.NONE, Origin.NONE, clientId);
        return true;
    }

    /** Whether another node will never get anything, as it ended, left, or was never heard from. */
    public boolean isGone(final long id)
    {
        final Peer peer = peers.find(id);
        return id != nodeId && (peer == null || peer.hasDeparted());
    }

    /** Address of the peer with a node id, or {@link PacketTransport#NULL_ADDRESS}. */
    public int addressOf(final long id)
    {
        final Peer peer = peers.find(id);
        return peer == null ? PacketTransport.NULL_ADDRESS : peer.address();
    }

    /**
     * Keeps the newest own message. Otherwise a peer that missed it could never learn that anything is missing, once
     * the logs have moved on and this node publishes nothing more.
     * <p>
     * Also keeps the member entry while the message after it is unacknowledged, so that a peer which receives that
     * message late finds no gap before it. Keeping it longer would advertise the stream from its start, and new nodes
     * would wait for all the evicted messages in between.
     */
    @Override
    public boolean isKept(final int offset)
    {
        final UnsafeBuffer buffer = log.buffer();
        if (!RecordDescriptor.is(buffer, offset, RecordDescriptor.LOCAL) ||
            RecordDescriptor.originIndex(buffer, offset) != own.index())
        {
            return false;
        }

        final long last = RecordDescriptor.last(buffer, offset);
        return last >= own.window.highest() ||
            last >= entryFirst && RecordDescriptor.first(buffer, offset) <= entryLast &&
            isUnacknowledged(entryLast + 1);
    }

    private boolean isUnacknowledged(final long sequence)
    {
        final int record = index.get(own.index(), sequence);
        return record >= 0 && RecordDescriptor.is(log.buffer(), record, RecordDescriptor.UNACKED);
    }

    @Override
    public void onEvict(final int offset)
    {
        final UnsafeBuffer buffer = log.buffer();
        if (RecordDescriptor.isReport(buffer, offset))
        {
            return;
        }

        final int body = offset + RecordDescriptor.BODY_OFFSET;
        final int originIndex = RecordDescriptor.originIndex(buffer, offset);
        final Origin origin = origins.at(originIndex);
        lastEvictedOrigin = originIndex;
        if (RecordDescriptor.kind(buffer, offset) == RecordDescriptor.GAP)
        {
            index.remove(originIndex, buffer.getLong(body + DeliveryDescriptor.GAP_FIRST_OFFSET), 1);
            origin.gapCount--;
        }
        else
        {
            final long first = BatchFlyweight.firstSequence(buffer, body);
            final int count = BatchFlyweight.count(buffer, body);
            index.remove(originIndex, first, count);
            origin.evicted(index, first, count);
            if (!RecordDescriptor.is(buffer, offset, RecordDescriptor.JOURNALED))
            {
                origin.lost(first, first + count - 1);
            }
        }
    }

    @Override
    public void onMove(final int offset)
    {
        final UnsafeBuffer buffer = log.buffer();
        final int body = offset + RecordDescriptor.BODY_OFFSET;
        index.put(
            RecordDescriptor.originIndex(buffer, offset),
            BatchFlyweight.firstSequence(buffer, body),
            BatchFlyweight.count(buffer, body),
            offset);
    }

    @Override
    public void onNotLive(final Peer peer)
    {
        origins.holes().clearDenials(peer.bit());
    }

    @Override
    public void onForgotten(final Peer peer)
    {
        origins.holes().clearDenials(peer.bit());
        forgottenHolders |= 1L << peer.bit();
    }

    /**
     * Goes through the origins in rotation, so that one lap per cycle finds all that may be forgotten in it. Origins
     * with stored messages are forgotten only in a second lap.
     */
    private boolean forgetIdleOrigin()
    {
        final int lap = origins.indexLimit();
        if (forgettingNs != nowNs)
        {
            forgettingNs = nowNs;
            visitsLeft = journal == null ? lap : 2 * lap;
        }

        while (visitsLeft > 0)
        {
            visitsLeft--;
            lastForgotten = lastForgotten + 1 < origins.indexLimit() ? lastForgotten + 1 : 0;
            final Origin candidate = origins.at(lastForgotten);
            if (candidate != null && isForgettable(candidate) && (visitsLeft < lap || !ranges.isStored(candidate)))
            {
                forget(candidate);
                return true;
            }
        }

        return false;
    }

    private boolean makeIndexRoom(final int sequenceCount)
    {
        final long lapEnd = log.head();
        while (!index.hasRoom(sequenceCount))
        {
            if (log.tail() >= lapEnd || !log.evictOldest())
            {
                return false;
            }
        }

        return true;
    }

    private void onClusterSize()
    {
        clusterSize = peers.clusterSize();
        // a push that goes to all peers needs one hop, however small the fan-out is
        final int automatic = isFullMesh() ? 1 : Formulas.eagerHops(clusterSize, fanout);
        eagerHops = configuredEagerHops >= 0 ? configuredEagerHops : automatic;
        rounds = Formulas.rounds(clusterSize);
    }
}
