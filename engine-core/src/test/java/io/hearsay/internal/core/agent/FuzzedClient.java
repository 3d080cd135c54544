package io.hearsay.internal.core.agent;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.BufferUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A client that asserts that delivered messages are well-formed, unique and, if it requested ordering, in order. Its
 * buffers are reused across fuzz inputs.
 */
final class FuzzedClient
{
    static final int RING_LENGTH = 64 * 1024;

    private final UnsafeBuffer publicationMemory = memory();
    private final UnsafeBuffer deliveryMemory = memory();
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[1 << 14]);
    private final Map<Long, Set<Long>> received = new HashMap<>();
    private final Map<Long, Long> lastSequences = new HashMap<>();
    private final Map<Long, Integer> finalMessageCounts = new HashMap<>();
    private TestPort port;

    /** Resets this instance to a new client with empty ring buffers. */
    FuzzedClient reset(final long id, final boolean isRetained, final boolean deliversLocal)
    {
        publicationMemory.setMemory(0, publicationMemory.capacity(), (byte)0);
        deliveryMemory.setMemory(0, deliveryMemory.capacity(), (byte)0);
        port = new TestPort(new ManyToOneRingBuffer(publicationMemory), new ManyToOneRingBuffer(deliveryMemory))
            .id(id).retained(isRetained).deliverLocal(deliversLocal);
        received.clear();
        lastSequences.clear();
        finalMessageCounts.clear();
        return this;
    }

    TestPort port()
    {
        return port;
    }

    /** Offers a message whose payload starts with the given marker. Returns false if the publication ring is full. */
    boolean offer(final int length, final int flags, final int marker)
    {
        payload.putInt(PublicationDescriptor.TOPIC_OFFSET, 0);
        payload.putInt(PublicationDescriptor.FLAGS_OFFSET, flags);
        payload.putInt(PublicationDescriptor.PAYLOAD_OFFSET, marker);
        if (length > BatchFlyweight.MAX_PAYLOAD_LENGTH)
        {
            return Fragmenter.write(
                port.publication(), 0, flags, payload, PublicationDescriptor.PAYLOAD_OFFSET, length) > 0;
        }

        return port.publication().write(
            PublicationDescriptor.MESSAGE_TYPE_ID, payload, 0, PublicationDescriptor.PAYLOAD_OFFSET + length);
    }

    int poll(final int limit)
    {
        return port.delivery().read(this::onRecord, limit);
    }

    /** Returns the number of messages received from an origin during the final connectivity check. */
    int count(final long origin)
    {
        return finalMessageCounts.getOrDefault(origin, 0);
    }

    private void onRecord(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (typeId == DeliveryDescriptor.MEMBER_TYPE_ID)
        {
            return;
        }
        if (typeId == DeliveryDescriptor.GAP_TYPE_ID)
        {
            assertEquals(DeliveryDescriptor.GAP_LENGTH, length);
            final long first = buffer.getLong(index + DeliveryDescriptor.GAP_FIRST_OFFSET);
            final long end = buffer.getLong(index + DeliveryDescriptor.GAP_LAST_OFFSET);
            assertTrue(first >= 1 && first <= end, "Invalid gap from " + first + " to " + end);
            return;
        }

        assertTrue(DeliveryDescriptor.isBatch(typeId));
        assertEquals(
            index + length, PacketValidator.endOfBatch(buffer, index, index + length),
            "The delivered record is not a valid message batch");
        final long origin = BatchFlyweight.origin(buffer, index);
        final long first = BatchFlyweight.firstSequence(buffer, index);
        final int count = BatchFlyweight.count(buffer, index);
        int at = index + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            final boolean isMarked = BatchFlyweight.entryLength(buffer, at) >= Integer.BYTES &&
                !BatchFlyweight.isFragment(buffer, at);
            onMessage(origin, first + i, isMarked ? buffer.getInt(at + BatchFlyweight.ENTRY_HEADER_LENGTH) : 0);
            at = BatchFlyweight.skipEntries(buffer, at, 1);
        }
    }

    private void onMessage(final long origin, final long sequence, final int marker)
    {
        assertTrue(
            received.computeIfAbsent(origin, key -> new HashSet<>()).add(sequence),
            () -> "delivered twice: " + sequence + " of " + origin);
        final Long before = lastSequences.put(origin, sequence);
        assertTrue(
            before == null || before < sequence,
            "A client received a message out of order");
        if (marker >= FuzzedWorld.FINAL_MARKER)
        {
            finalMessageCounts.merge(origin, 1, Integer::sum);
        }
    }

    private static UnsafeBuffer memory()
    {
        return new UnsafeBuffer(
            BufferUtil.allocateDirectAligned(RING_LENGTH + RingBufferDescriptor.TRAILER_LENGTH, 64));
    }
}
