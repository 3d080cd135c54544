package io.hearsay.internal.core.replication;

import java.nio.ByteOrder;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.pull.SyncWriter;
import io.hearsay.internal.core.table.EntryReceiver;
import io.hearsay.internal.core.table.TableStore;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs anti-entropy for the replicated table. Entries are grouped into buckets by key hash, and nodes compare digests
 * of bucket ranges, as in a Merkle tree. Periodic sync packets carry the digest of the whole table. A node whose digest
 * differs requests the digests of 16 subranges, then the digests of single buckets, and finally the entries of the
 * buckets that differ. {@link TablePublisher} sends those entries. A node syncs with one peer at a time, so that a new
 * node downloads the table only once.
 */
public final class TableSync
{
    private static final int SUBRANGE_COUNT = 16;
    private static final int LAST_BUCKET = TableStore.BUCKET_COUNT - 1;

    /**
     * A node syncs its replicated table with one peer at a time. After this long without sync activity, the node may
     * switch to another peer.
     */
    private static final long IDLE_TIMEOUT_NS = 200 * CycleClock.MS_NS;

    /**
     * The number of points at which a hash bucket of the replicated table counts as synced after startup. A bucket
     * earns three points when its digest matches a peer's digest. It earns one point each time this node requests its
     * entries from a peer. Requests earn points because the digest of a continuously updated bucket might never match.
     */
    private static final int COMPARED = 3;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final PacketSender sender;
    private final TableStore table;
    private final EntryReceiver entryReceiver;
    private final EngineCounters counters;
    private final SyncWriter writer;
    private final TablePublisher tablePublisher;
    private final UnsafeBuffer wanted = new UnsafeBuffer(new byte[SUBRANGE_COUNT * RangeFlyweight.LENGTH]);
    private int wantedLength;
    private long syncPeerId;

    /** The last time at which this node sent a table sync request or received table entries in response. */
    private long activeNs;
    private long receivedCount;

    /**
     * The progress of the initial table sync, or null if that sync is not in progress. Each hash bucket of the table
     * has a score, which increases as the bucket is compared with a peer's copy. A bucket is synced when its score
     * reaches {@link #COMPARED}.
     */
    private byte[] comparisons;
    private int comparedCount;

    public TableSync(
        final CycleClock clock,
        final LocalNode localNode,
        final PeerTable peers,
        final PacketSender sender,
        final TableStore table,
        final EntryReceiver entryReceiver,
        final EngineCounters counters,
        final SyncWriter writer,
        final TablePublisher tablePublisher)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.peers = peers;
        this.sender = sender;
        this.table = table;
        this.entryReceiver = entryReceiver;
        this.counters = counters;
        this.writer = writer;
        this.tablePublisher = tablePublisher;
    }

    /**
     * Compares a peer's digest for a range of the table's hash buckets with the local digest of the same range. If the
     * digests differ, queues a request to the peer for that range.
     */
    public void onDigest(final Peer peer, final DirectBuffer buffer, final int at)
    {
        table.correctFutureVersions(localNode.id(), clock.nowUs());
        final int first = bucket(RangeFlyweight.first(buffer, at));
        final int last = bucket(RangeFlyweight.last(buffer, at));
        if (!isDifferent(buffer, at, first, last))
        {
            onCompared(peer, first, last, COMPARED);
        }
        else if (wantedLength < wanted.capacity() && !(peer.isNew() && table.isComplete()) &&
            mayRequest(peer, first, last))
        {
            if ((first == last || table.digest(first, last) == 0) && !table.isFull())
            {
                // Count this request as progress of the initial table sync, because the peer will respond with table
                // entries rather than more digests. A peer sends entries if a request covers only one hash bucket, or
                // only buckets that are empty on this node.
                onCompared(peer, first, last, 1);
            }
            RangeFlyweight.put(
                wanted,
                wantedLength,
                table.digest(first, last),
                RangeFlyweight.first(buffer, at),
                RangeFlyweight.last(buffer, at));
            wantedLength += RangeFlyweight.LENGTH;
        }
    }

    /**
     * Records that a range of the table's hash buckets was compared with a peer's copy during the initial table sync.
     * Each bucket is tracked separately, because concurrent writes might keep the two tables from ever matching as a
     * whole.
     */
    private void onCompared(final Peer peer, final int first, final int last, final int weight)
    {
        if (table.isComplete() || peer.isNew() && mayHaveSyncedPeer())
        {
            return;
        }

        comparisons = comparisons == null ? new byte[TableStore.BUCKET_COUNT] : comparisons;
        for (int i = first; i <= last; i++)
        {
            comparedCount += comparisons[i] < COMPARED && comparisons[i] + weight >= COMPARED ? 1 : 0;
            comparisons[i] = (byte)Math.min(COMPARED, comparisons[i] + weight);
        }
        if (comparedCount == TableStore.BUCKET_COUNT)
        {
            comparisons = null;
            table.complete();
            sender.onInitialSyncComplete();
        }
    }

    /**
     * Returns true if another node may have a complete copy of the replicated table. This is the case if a live peer
     * has finished its initial table sync, or if a newly discovered address has not responded yet.
     */
    private boolean mayHaveSyncedPeer()
    {
        for (int i = 0; i < peers.candidateCount(); i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer == null || !peer.isNew())
            {
                return true;
            }
        }

        return false;
    }

    /**
     * Returns true if this node may request a range of the replicated table's hash buckets from a peer. Any request is
     * allowed if no table sync is in progress. During a sync, the request must go to the peer that this node is already
     * syncing with, and must cover less than the whole table.
     */
    private boolean mayRequest(final Peer peer, final int first, final int last)
    {
        if (entryReceiver.responseCount() != receivedCount)
        {
            receivedCount = entryReceiver.responseCount();
            activeNs = clock.nowNs();
        }

        return clock.nowNs() - activeNs >= IDLE_TIMEOUT_NS || peer.id() == syncPeerId && last - first < LAST_BUCKET;
    }

    /**
     * Called after a peer's sync packet has been processed. Requests the ranges of the replicated table for which the
     * digests in the packet differed from the local digests.
     */
    public void onSyncRead(final Peer peer)
    {
        if (wantedLength > 0 && sendRequest(peer, wantedLength))
        {
            syncPeerId = peer.id();
            activeNs = clock.nowNs();
        }
        wantedLength = 0;
    }

    /**
     * Requests the entries in one hash bucket of the replicated table from a peer, without waiting for periodic
     * anti-entropy to detect a difference.
     */
    public void request(final Peer peer, final int bucket)
    {
        final long sequence = RangeFlyweight.FIRST_BUCKET + bucket;
        RangeFlyweight.put(wanted, 0, table.digest(bucket, bucket), sequence, sequence);
        sendRequest(peer, RangeFlyweight.LENGTH);
    }

    private boolean sendRequest(final Peer peer, final int length)
    {
        if (!sender.isReady(clock.nowNs()))
        {
            return false;
        }

        final MutableDirectBuffer packet = sender.packet();
        packet.putLong(PacketFlyweight.BODY_OFFSET, peer.id(), ByteOrder.BIG_ENDIAN);
        packet.putBytes(PacketFlyweight.BODY_OFFSET + RangeFlyweight.TO_LENGTH, wanted, 0, length);
        sender.seal(PacketFlyweight.PULL_REQUEST, RangeFlyweight.TO_LENGTH + length, clock.nowUs());
        sender.sendTo(peer.address(), clock.nowNs());
        counters.increment(CounterDescriptor.REQUESTS_SENT);
        return true;
    }

    /**
     * Handles a peer's request for ranges of the table's hash buckets. Ranges with the same digest on both nodes are
     * skipped. If a range is a single bucket or is empty on the peer, this node sends its entries. For any other range,
     * this node sends the digests of smaller subranges.
     */
    public void onRequest(final Peer peer, final DirectBuffer buffer, final int offset, final int length)
    {
        table.correctFutureVersions(localNode.id(), clock.nowUs());
        for (int at = offset; at < offset + length && RangeFlyweight.isTable(buffer, at); at += RangeFlyweight.LENGTH)
        {
            final int first = bucket(RangeFlyweight.first(buffer, at));
            final int last = bucket(RangeFlyweight.last(buffer, at));
            if (isDifferent(buffer, at, first, last))
            {
                if (first == last || RangeFlyweight.origin(buffer, at) == 0)
                {
                    tablePublisher.add(peer, first, last);
                }
                else if (sender.isReady(clock.nowNs()))
                {
                    sendSubrangeDigests(peer, first, last);
                }
            }
        }
    }

    /** Returns true if a peer's digest for a range of the table's hash buckets differs from the local digest. */
    private boolean isDifferent(final DirectBuffer buffer, final int at, final int first, final int last)
    {
        return RangeFlyweight.origin(buffer, at) != table.digest(first, last);
    }

    private void sendSubrangeDigests(final Peer peer, final int first, final int last)
    {
        final int subrangeLength = (last - first + SUBRANGE_COUNT) / SUBRANGE_COUNT;
        writer.begin();
        for (int i = first; i <= last; i += subrangeLength)
        {
            writer.addBuckets(i, Math.min(last, i + subrangeLength - 1));
        }
        writer.seal();
        writer.sendTo(peer.address());
    }

    private static int bucket(final long sequence)
    {
        return (int)(sequence - RangeFlyweight.FIRST_BUCKET);
    }
}
