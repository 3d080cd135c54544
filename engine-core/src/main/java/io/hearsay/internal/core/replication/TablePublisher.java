package io.hearsay.internal.core.replication;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Predicate;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.table.EntryConsumer;
import io.hearsay.internal.core.table.TableStore;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Publishes table entries and member records on behalf of the engine. Table entries that a peer requests are sent as
 * point-to-point messages, and requesting peers are served round-robin. This class attaches to the engine as an
 * internal client, in order to reuse the retransmission, fragmentation and flow control of client messages.
 */
public final class TablePublisher implements ClientPort
{
    /** The client ID that is reserved for the engine's internal table publisher. */
    public static final long ID = -1;

    private static final int RING_LENGTH = 256 * 1024;

    /** Table transfers stop filling the ring at this level, so that they cannot hold up member records for long. */
    private static final int MAX_TRANSFER_BACKLOG = RING_LENGTH / 4;
    private static final int MAX_PEERS = 16;
    private static final int ENTRIES_PER_CYCLE = 256;
    private static final int[] NO_TOPICS = {};

    private final Topology topology;
    private final TableStore table;
    private final EngineCounters counters;
    private final Predicate<ClientPort> clients;
    private final Transfer[] transfers = new Transfer[MAX_PEERS];
    private final EntryConsumer writer = this::transfer;
    private int count;
    private int next;
    private long to;
    private int written;

    /** The ring buffer that passes table entries to the engine for publication. */
    private final ManyToOneRingBuffer ring = new ManyToOneRingBuffer(
        new UnsafeBuffer(ByteBuffer.allocateDirect(RING_LENGTH + RingBufferDescriptor.TRAILER_LENGTH)));
    private boolean isAttachRequested;
    private boolean isClosed;

    /**
     * Creates a publisher that attaches itself to the engine on first use.
     *
     * @param clients a callback that attaches this publisher to the engine as a client. The callback returns false if
     *     the engine is shutting down.
     */
    public TablePublisher(
        final Topology topology,
        final TableStore table,
        final EngineCounters counters,
        final Predicate<ClientPort> clients)
    {
        this.topology = topology;
        this.table = table;
        this.counters = counters;
        this.clients = clients;
    }

    /** Schedules a transfer to a peer of all table entries whose keys hash into the given range of buckets. */
    void add(final Peer peer, final int firstBucket, final int lastBucket)
    {
        final Transfer transfer = isClosed ? null : find(peer.id());
        if (transfer == null)
        {
            counters.increment(CounterDescriptor.REQUESTS_REJECTED);
            return;
        }

        transfer.hasRequest = true;
        for (int i = firstBucket; i <= lastBucket; i++)
        {
            transfer.requested[i / Long.SIZE] |= 1L << i;
        }
    }

    private Transfer find(final long peerId)
    {
        for (int i = 0; i < count; i++)
        {
            if (transfers[i].peerId == peerId)
            {
                return transfers[i];
            }
        }
        if (count == MAX_PEERS || !isAttached())
        {
            return null;
        }

        transfers[count] = transfers[count] == null ? new Transfer() : transfers[count];
        transfers[count].peerId = peerId;
        transfers[count].position = transfers[count].end;
        return transfers[count++];
    }

    private boolean isAttached()
    {
        if (!isAttachRequested)
        {
            isAttachRequested = true;
            isClosed = !clients.test(this);
        }
        return !isClosed;
    }

    /**
     * Broadcasts a best-effort message, relying on anti-entropy to repair any loss. Returns false if the ring buffer is
     * full or the engine is shutting down.
     */
    public boolean publish(final int topic, final DirectBuffer message, final int length)
    {
        return isAttached() && write(0, topic, PublicationDescriptor.BEST_EFFORT, message, 0, length);
    }

    /** Returns false if the peer has departed or the engine is shutting down. */
    public boolean canSendTo(final long peerId)
    {
        return !isClosed && !topology.isAbsent(peerId);
    }

    /** Sends a point-to-point message. Returns false if the ring buffer is full or {@link #canSendTo} is false. */
    public boolean sendTo(final long peerId, final int topic, final DirectBuffer message, final int length)
    {
        return isAttached() && canSendTo(peerId) &&
            write(peerId, topic, PublicationDescriptor.POINT_TO_POINT, message, 0, length);
    }

    public int onCycle()
    {
        if (count == 0)
        {
            return 0;
        }

        next = next + 1 < count ? next + 1 : 0;
        final Transfer transfer = transfers[next];
        to = transfer.peerId;
        written = 0;
        if (!canSendTo(to) || transfer.advance(table, writer))
        {
            Arrays.fill(transfer.requested, 0);
            transfer.hasRequest = false;
            transfers[next] = transfers[--count];
            transfers[count] = transfer;
        }
        return written;
    }

    /**
     * Queues a table entry for sending to the peer that requested it. Returns false if the queue is full or no more
     * entries may be queued in this duty cycle.
     */
    private boolean transfer(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isWritten = written < ENTRIES_PER_CYCLE && ring.size() < MAX_TRANSFER_BACKLOG &&
            write(to, BatchFlyweight.TABLE_TOPIC, PublicationDescriptor.POINT_TO_POINT, buffer, offset, length);
        written += isWritten ? 1 : 0;
        return isWritten;
    }

    private boolean write(
        final long destination,
        final int topic,
        final int flags,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        if (length > BatchFlyweight.MAX_PAYLOAD_LENGTH)
        {
            return Fragmenter.write(ring, topic, flags, destination, Fragmenter.NO_HEADER, buffer, offset, length) > 0;
        }

        final int payloadOffset = PublicationDescriptor.payloadOffset(flags);
        final int index = ring.tryClaim(PublicationDescriptor.MESSAGE_TYPE_ID, payloadOffset + length);
        if (index < 0)
        {
            return false;
        }

        ring.buffer().putInt(index + PublicationDescriptor.TOPIC_OFFSET, topic);
        ring.buffer().putInt(index + PublicationDescriptor.FLAGS_OFFSET, flags);
        // Write the destination node ID. A broadcast has no destination field, so for a broadcast the next statement
        // overwrites these bytes with the payload.
        ring.buffer().putLong(index + PublicationDescriptor.PAYLOAD_OFFSET, destination);
        ring.buffer().putBytes(index + payloadOffset, buffer, offset, length);
        ring.commit(index);
        return true;
    }

    @Override
    public long id()
    {
        return ID;
    }

    @Override
    public RingBuffer publication()
    {
        return ring;
    }

    @Override
    public RingBuffer delivery()
    {
        // Return the publication ring as a placeholder. This client subscribes to no topics, so it needs no ring for
        // incoming messages.
        return ring;
    }

    @Override
    public int[] topics()
    {
        return NO_TOPICS;
    }

    @Override
    public void onClosing(final int reason)
    {
        isClosed = true;
    }

    @Override
    public void onClosed(final int reason)
    {
        isClosed = true;
    }

    /**
     * The progress of sending table entries to one peer. The table is scanned for entries whose keys hash into the
     * buckets that the peer requested. Requests that arrive during a scan are served by the next scan.
     */
    private static final class Transfer
    {
        private final long[] requested = new long[TableStore.BUCKET_COUNT / Long.SIZE];
        private final long[] buckets = new long[TableStore.BUCKET_COUNT / Long.SIZE];
        private boolean hasRequest;
        private long peerId;
        private long position;
        private long end;

        /**
         * Continues scanning the table for the entries that a peer requested. Returns true once all of them have been
         * queued for sending.
         */
        private boolean advance(final TableStore table, final EntryConsumer consumer)
        {
            final boolean isNext = position >= end && hasRequest;
            if (isNext)
            {
                System.arraycopy(requested, 0, buckets, 0, requested.length);
                Arrays.fill(requested, 0);
                hasRequest = false;
            }
            // Restart the table scan for each new request. Also restart it if compaction has moved entries that were
            // not scanned yet, because those entries now lie beyond the position at which the scan ends.
            if (isNext || position < table.tail())
            {
                position = table.tail();
                end = table.head();
            }
            position = table.forEach(position, end, buckets, consumer);
            return position >= end && !hasRequest;
        }
    }
}
