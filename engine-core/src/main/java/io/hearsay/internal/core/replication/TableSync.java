package io.hearsay.internal.core.replication;

import java.nio.ByteOrder;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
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
     * The idle timeout for synchronizing the replicated table with a peer. A node synchronizes with one peer at a time,
     * and may switch to another peer when this timeout expires.
     */
    private static final long IDLE_TIMEOUT_NS = 200 * CycleClock.MS_NS;

    /**
     * The score that each hash bucket of the replicated table must reach to complete its initial sync. A bucket reaches
     * this score immediately when its digest matches a peer's digest. However, the digest of a continuously updated
     * bucket might never match. The score therefore also increases by one each time this node requests the bucket's
     * entries from a peer.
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

    /**
     * The time before which this node does not conclude that no node has the tables. Members that knew its address
     * before a restart probe it once per <code>probeInterval</code>.
     */
    private final long contactDeadlineNs;
    private int wantedLength;
    private long syncPeerId;

    /** The last time at which this node sent a table sync request or received table entries in response. */
    private long activeNs;
    private long receivedCount;

    /**
     * The progress of the initial table sync, with one counter for each hash bucket of the table. A counter increases
     * when this node compares the bucket with a peer's copy. The bucket is synced once its counter reaches
     * {@link #COMPARED}. The array is null when no initial sync is in progress.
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
        final Settings settings,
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
        contactDeadlineNs = CycleClock.START_NS +
            Math.min(2 * settings.get(EngineOption.PROBE_INTERVAL), settings.get(EngineOption.PEER_TIMEOUT));
    }

    /** Completes the initial sync if this node is the only member. */
    public void onCycle()
    {
        if (!table.isComplete() && clock.nowNs() >= contactDeadlineNs && !peers.expectsOtherNodes())
        {
            complete();
        }
    }

    private void complete()
    {
        comparisons = null;
        table.complete();
        sender.onInitialSyncComplete();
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
            if (first == last && table.digest(first, last) != 0 && !table.isFull())
            {
                // A request for a bucket that is still empty does not count, because the peer may not have served it.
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
     * Records that hash buckets <code>first</code> to <code>last</code> of the replicated table have been compared with
     * a peer's copy. This node's initial sync of the table is complete once every bucket has either matched a peer's
     * copy or been requested {@link #COMPARED} times. The sync does not wait for the entire copies to match at one
     * moment, because continuous writes could prevent that forever.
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
            complete();
        }
    }

    /**
     * Returns true if another node may have a complete copy of the replicated table. This is the case if a live peer
     * has finished its initial table sync, if a newly discovered address has not responded yet, or if a member may not
     * have had time to make contact.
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

        return clock.nowNs() < contactDeadlineNs;
    }

    /**
     * Returns true if this node may request the table entries in hash buckets <code>first</code> to <code>last</code>
     * from the given peer. While a transfer of entries is in progress, this node may send requests only to the peer
     * that serves the transfer, and only for part of the table. At other times, any request is allowed.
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
     * Requests the parts of the replicated table whose digests differ between a peer and this node. Called after this
     * node has compared all digests in the peer's sync packet.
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
     * Handles a peer's request to synchronize parts of the replicated table. Each part is a range of hash buckets, and
     * is handled by the first rule that applies:
     * <ol>
     * <li>If both nodes have the same digest for the range, send nothing.</li>
     * <li>If the range is a single bucket or is empty on the peer, send the local entries in the range.</li>
     * <li>In all other cases, split the range and send the digests of the subranges.</li>
     * </ol>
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
