package io.hearsay.internal.simnet.cluster;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.KeyPrefix;
import io.hearsay.internal.core.table.TableIterator;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * A client of a simulated node that writes to a replicated table and reads the node's replica.
 */
public final class TableClient implements PublishingClient
{
    private static final byte[] NAME = "limits".getBytes(StandardCharsets.UTF_8);

    private final SimulatedNode node;
    private final ManyToOneRingBuffer ring = new ManyToOneRingBuffer(
        new UnsafeBuffer(ByteBuffer.allocateDirect(1024 * 1024 + RingBufferDescriptor.TRAILER_LENGTH)));
    private boolean isChecked = true;
    private long confirmedPosition;
    private long failedPosition = -1;

    /** Creates a client and attaches it to the node with the given index. */
    public TableClient(final SimulatedCluster cluster, final int index)
    {
        node = cluster.node(index);
        if (!node.agent().attach(this))
        {
            throw new AssertionError(node.address() + " rejected the table client.");
        }
    }

    /** Stops recording this client's writes for the receipt oracle, which is too slow for millions of writes. */
    public TableClient unchecked()
    {
        isChecked = false;
        return this;
    }

    /** Writes a table value. Returns false if the publication ring is full. */
    public boolean put(final String key, final String value)
    {
        return write(key, value, 0, 0);
    }

    /** Writes a table value that expires. Returns false if the publication ring is full. */
    public boolean put(final String key, final String value, final long ttlUs)
    {
        return write(key, value, EntryFlyweight.HAS_EXPIRY, ttlUs);
    }

    /** Removes a table key. Returns false if the publication ring is full. */
    public boolean remove(final String key)
    {
        return write(key, "", EntryFlyweight.REMOVED, 0);
    }

    private boolean write(final String key, final String value, final int flags, final long ttlUs)
    {
        final UnsafeBuffer keyBuffer = new UnsafeBuffer(key.getBytes(StandardCharsets.UTF_8));
        final int payload = PublicationDescriptor.PAYLOAD_OFFSET;
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[payload + 100 + key.length() + value.length()]);
        final int valueAt = EntryFlyweight.put(buffer, payload, flags, NAME, keyBuffer, 0, keyBuffer.capacity());
        if (flags == EntryFlyweight.HAS_EXPIRY)
        {
            EntryFlyweight.expiry(buffer, payload, node.agent().state().env.clock().nowUs() + ttlUs);
        }
        final int length = valueAt - payload + buffer.putStringWithoutLengthAscii(valueAt, value);
        buffer.putInt(PublicationDescriptor.TOPIC_OFFSET, BatchFlyweight.TABLE_TOPIC);
        final boolean isWritten = length > BatchFlyweight.MAX_PAYLOAD_LENGTH ?
            Fragmenter.write(ring, BatchFlyweight.TABLE_TOPIC, 0, buffer, payload, length) > 0 :
            ring.write(PublicationDescriptor.MESSAGE_TYPE_ID, buffer, 0, payload + length);
        if (isWritten && isChecked)
        {
            node.receipts().onOffered(
                this, BatchFlyweight.TABLE_TOPIC, Arrays.copyOfRange(buffer.byteArray(), payload, payload + length));
        }
        node.wake();
        return isWritten;
    }

    /** Returns the visible keys and values in a node's table replica. */
    public static Map<String, String> values(final SimulatedNode node)
    {
        final Map<String, String> values = new TreeMap<>();
        final TableIterator entries = new TableIterator(node.agent().state().table.newReader(), new KeyPrefix(NAME));
        while (entries.next())
        {
            final DirectBuffer buffer = entries.buffer();
            final int offset = 0;
            final int valueOffset = EntryFlyweight.valueOffset(buffer, offset);
            values.put(
                buffer.getStringWithoutLengthAscii(
                offset + EntryFlyweight.HEADER_LENGTH + NAME.length, EntryFlyweight.keyLength(buffer, offset)),
                buffer.getStringWithoutLengthAscii(offset + valueOffset, entries.length() - valueOffset));
        }
        return values;
    }

    /** Returns whether the latest write was confirmed. */
    public boolean isConfirmed()
    {
        return confirmedPosition == ring.producerPosition();
    }

    /** Returns whether the receipt of the latest write failed. */
    public boolean hasFailed()
    {
        return failedPosition == ring.producerPosition();
    }

    @Override
    public long confirmedPosition()
    {
        return confirmedPosition;
    }

    @Override
    public long unconfirmedPosition()
    {
        return failedPosition;
    }

    @Override
    public void onSettled(final long confirmed, final long unconfirmed, final int memberCount)
    {
        confirmedPosition = confirmed;
        failedPosition = unconfirmed;
    }

    @Override
    public long id()
    {
        return 1_000_000;
    }

    @Override
    public RingBuffer publication()
    {
        return ring;
    }

    @Override
    public RingBuffer delivery()
    {
        return ring;
    }

    @Override
    public int[] topics()
    {
        return new int[0];
    }

    @Override
    public void onClosed(final int reason)
    {
    }
}
