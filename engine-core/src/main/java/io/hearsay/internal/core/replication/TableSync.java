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
 * Anti-entropy for the replicated table, based on a hierarchy of digests over hash buckets. Periodic syncs carry the
 * digest of the whole table. A node with a different digest requests the digests of 16 subranges, then those of single
 * buckets, and finally the entries of the buckets that differ ({@link TablePublisher}). It syncs with one peer at a
 * time, so a new node downloads the table only once.
 */
public final class TableSync
{
    private static final int SUBRANGE_COUNT = 16;
    private static final int LAST_BUCKET = TableStore.BUCKET_COUNT - 1;

    /** The idle time after which a table sync with one peer is considered over and another peer may be used. */
    private static final long IDLE_TIMEOUT_NS = 200 * CycleClock.MS_NS;

    /**
     * The score at which a bucket's initial sync is complete. A matching digest reaches the score immediately. Each
     * request for the bucket adds one, so a bucket that is written continuously also completes.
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

    /** The time at which the last table request was sent or requested entries last arrived. */
    private long activeNs;
    private long receivedCount;

    /** The initial sync score of each bucket, up to {@link #COMPARED}. Null unless the initial sync is in progress. */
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

    /** Compares a digest from a peer with the local table, and queues a request for the bucket range if they differ. */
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
                // The peer will respond to this request with entries rather than more digests.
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
     * Records progress of the initial table sync. Buckets complete individually, because concurrent writes may prevent
     * all digests from matching at the same time.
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
     * Returns true if a live peer has a complete table, or a discovered node that has not yet responded might have one.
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
     * Returns true if a bucket range may be requested from a peer. While a sync is in progress, only subranges from the
     * same peer are requested.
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

    /** Requests the bucket ranges whose digests differed in the PullSync packet that was just processed. */
    public void onSyncRead(final Peer peer)
    {
        if (wantedLength > 0 && sendRequest(peer, wantedLength))
        {
            syncPeerId = peer.id();
            activeNs = clock.nowNs();
        }
        wantedLength = 0;
    }

    /** Requests the entries of one bucket from a peer, without waiting for its next digest. */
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
     * Handles a request for bucket ranges. For each range whose digest differs, sends either finer digests or the
     * entries.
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

    /** Returns true if the digest in a range record differs from the local digest of the same buckets. */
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
