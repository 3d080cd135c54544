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
 * Publishes entries of the table for this engine: what peers ask for, as messages to one node, and what the node says
 * of itself. A client like any other, so they are repeated until they arrive, and wait when there is no room. Peers
 * take turns.
 */
public final class TablePublisher implements ClientPort
{
    /** Among the clients of the engine. */
    public static final long ID = -1;

    private static final int RING_LENGTH = 256 * 1024;
    private static final int MAX_PEERS = 16;
    private static final int ENTRIES_PER_CYCLE = 256;
    private static final int[] NO_TOPICS = {};

    private final Topology topology;
    private final TableStore table;
    private final EngineCounters counters;
    private final Predicate<ClientPort> clients;
    private final Answer[] answers = new Answer[MAX_PEERS];
    private final EntryConsumer writer = this::answer;
    private int count;
    private int next;
    private long to;
    private int written;

    /** Null until a peer asks, and once the engine leaves. */
    private ManyToOneRingBuffer ring;
    private boolean isClosed;

    /** @param clients attaches this one; false if the engine leaves. */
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

    /** Gives a peer the entries in a range of buckets, in the following cycles. */
    void add(final Peer peer, final int firstBucket, final int lastBucket)
    {
        final Answer answer = isClosed ? null : find(peer.id());
        if (answer == null)
        {
            counters.increment(CounterDescriptor.REQUESTS_REJECTED);
            return;
        }

        answer.isAsked = true;
        for (int i = firstBucket; i <= lastBucket; i++)
        {
            answer.asked[i / Long.SIZE] |= 1L << i;
        }
    }

    private Answer find(final long peerId)
    {
        for (int i = 0; i < count; i++)
        {
            if (answers[i].peerId == peerId)
            {
                return answers[i];
            }
        }
        if (count == MAX_PEERS || !isAttached())
        {
            return null;
        }

        answers[count] = answers[count] == null ? new Answer() : answers[count];
        answers[count].peerId = peerId;
        answers[count].position = answers[count].end;
        return answers[count++];
    }

    private boolean isAttached()
    {
        if (ring == null)
        {
            ring = new ManyToOneRingBuffer(
                new UnsafeBuffer(ByteBuffer.allocateDirect(RING_LENGTH + RingBufferDescriptor.TRAILER_LENGTH)));
            isClosed = !clients.test(this);
        }
        return !isClosed;
    }

    /**
     * Publishes an entry to everyone. It is not held: who misses it finds it by the table's digests. Returns false if
     * there is no room now, or the engine leaves.
     */
    public boolean publish(final DirectBuffer entry, final int length)
    {
        return isAttached() && write(PublicationDescriptor.BEST_EFFORT, entry, 0, length);
    }

    public int onCycle()
    {
        if (count == 0)
        {
            return 0;
        }

        next = next + 1 < count ? next + 1 : 0;
        final Answer answer = answers[next];
        to = answer.peerId;
        written = 0;
        if (isClosed || topology.isGone(to) || answer.isOver(table, writer))
        {
            Arrays.fill(answer.asked, 0);
            answer.isAsked = false;
            answers[next] = answers[--count];
            answers[count] = answer;
        }
        return written;
    }

    /** Returns false if the ring is full, or this was enough for a cycle. */
    private boolean answer(final DirectBuffer buffer, final int offset, final int length)
    {
        final boolean isWritten =
            written < ENTRIES_PER_CYCLE && write(PublicationDescriptor.POINT_TO_POINT, buffer, offset, length);
        written += isWritten ? 1 : 0;
        return isWritten;
    }

    private boolean write(final int flags, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length > BatchFlyweight.MAX_PAYLOAD_LENGTH)
        {
            return Fragmenter.write(
                ring, BatchFlyweight.TABLE_TOPIC, flags, to, Fragmenter.NO_HEADER, buffer, offset, length) > 0;
        }

        final int payloadOffset = PublicationDescriptor.payloadOffset(flags);
        final int index = ring.tryClaim(PublicationDescriptor.MESSAGE_TYPE_ID, payloadOffset + length);
        if (index < 0)
        {
            return false;
        }

        ring.buffer().putInt(index + PublicationDescriptor.TOPIC_OFFSET, BatchFlyweight.TABLE_TOPIC);
        ring.buffer().putInt(index + PublicationDescriptor.FLAGS_OFFSET, flags);
        ring.buffer().putLong(index + PublicationDescriptor.PAYLOAD_OFFSET, to); // overwritten if it is to everyone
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
        return ring; // never used: there are no topics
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

    /** What a peer asked for: a pass through the table for the buckets that were asked for before it began. */
    private static final class Answer
    {
        private final long[] asked = new long[TableStore.BUCKET_COUNT / Long.SIZE];
        private final long[] buckets = new long[TableStore.BUCKET_COUNT / Long.SIZE];
        private boolean isAsked;
        private long peerId;
        private long position;
        private long end;

        /** Goes on, and returns whether the peer has everything. */
        private boolean isOver(final TableStore table, final EntryConsumer consumer)
        {
            final boolean isNext = position >= end && isAsked;
            if (isNext)
            {
                System.arraycopy(asked, 0, buckets, 0, asked.length);
                Arrays.fill(asked, 0);
                isAsked = false;
            }
            if (isNext || position < table.tail()) // entries not sent yet may have moved to the head
            {
                position = table.tail();
                end = table.head();
            }
            position = table.forEach(position, end, buckets, consumer);
            return position >= end && !isAsked;
        }
    }
}
