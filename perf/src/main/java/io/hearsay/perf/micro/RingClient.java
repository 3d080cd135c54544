package io.hearsay.perf.micro;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;

/**
 * A minimal benchmark client with a publication ring and a delivery ring. Like a real client, it iterates over every
 * delivered message. Not thread-safe.
 */
final class RingClient implements MessageHandler
{
    private static final int RING_LENGTH = 1024 * 1024;

    private final TestPort port = new TestPort(RING_LENGTH);
    private final ManyToOneRingBuffer delivery = port.delivery();
    private final UnsafeBuffer message;
    private long offeredCount;
    private long receivedCount;
    private long gapCount;
    private long sum;

    RingClient(final int messageLength)
    {
        message = new UnsafeBuffer(BufferUtil.allocateDirectAligned(messageLength, BitUtil.CACHE_LINE_LENGTH));
    }

    ClientPort port()
    {
        return port;
    }

    static ManyToOneRingBuffer newRing()
    {
        return TestPort.newRing(RING_LENGTH);
    }

    void offer()
    {
        message.putLong(0, offeredCount);
        offer(port.publication(), message);
        offeredCount++;
    }

    static void offer(final ManyToOneRingBuffer ring, final UnsafeBuffer message)
    {
        final int length = message.capacity();
        final int at = ring.tryClaim(
            PublicationDescriptor.MESSAGE_TYPE_ID, PublicationDescriptor.PAYLOAD_OFFSET + length);
        if (at < 0)
        {
            throw new IllegalStateException("Cannot offer a benchmark message because the publication ring is full.");
        }

        ring.buffer().putInt(at + PublicationDescriptor.TOPIC_OFFSET, 0);
        ring.buffer().putInt(at + PublicationDescriptor.FLAGS_OFFSET, PublicationDescriptor.RELIABLE);
        ring.buffer().putBytes(at + PublicationDescriptor.PAYLOAD_OFFSET, message, 0, length);
        ring.commit(at);
    }

    /** Reads all delivered messages. Returns a payload checksum to prevent dead-code elimination. */
    long poll()
    {
        while (delivery.consumerPosition() < delivery.producerPosition())
        {
            // Each read stops at the end of the buffer, so a wrapped ring needs a second read.
            delivery.read(this);
        }

        return sum;
    }

    @Override
    public void onMessage(final int typeId, final MutableDirectBuffer buffer, final int index, final int length)
    {
        if (typeId == DeliveryDescriptor.MEMBER_TYPE_ID)
        {
            return;
        }
        if (typeId == DeliveryDescriptor.GAP_TYPE_ID)
        {
            gapCount++;
            return;
        }

        final int count = BatchFlyweight.count(buffer, index);
        int at = index + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            sum += buffer.getLong(at + BatchFlyweight.ENTRY_HEADER_LENGTH);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH + BatchFlyweight.entryLength(buffer, at);
        }
        receivedCount += count;
    }

    long offeredCount()
    {
        return offeredCount;
    }

    long receivedCount()
    {
        return receivedCount;
    }

    long gapCount()
    {
        return gapCount;
    }
}
