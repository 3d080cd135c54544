package io.hearsay.internal.shm;

import io.hearsay.internal.core.spi.PublicationPort;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

import static io.hearsay.internal.shm.ClientFileDescriptor.CONGESTED_COUNT_OFFSET;
import static io.hearsay.internal.shm.ClientFileDescriptor.CONGESTED_OFFSET;

/** One publication ring of a {@link ClientFile}, and the header page in which the engine reports on its messages. */
public final class PublicationMemory
{
    private final UnsafeBuffer header;
    private final ManyToOneRingBuffer ring;
    private final ReceiptHistory receipts;

    PublicationMemory(final UnsafeBuffer memory, final int ringLength)
    {
        header = new UnsafeBuffer(memory, 0, PageAlignment.PAGE_SIZE);
        receipts = new ReceiptHistory(header);
        ring = new ManyToOneRingBuffer(new UnsafeBuffer(
            memory, ClientFileDescriptor.PUBLICATION_RING_OFFSET, ringLength + RingBufferDescriptor.TRAILER_LENGTH));
    }

    public ManyToOneRingBuffer ring()
    {
        return ring;
    }

    public ReceiptHistory receipts()
    {
        return receipts;
    }

    /** Replaces the congested destinations. A concurrent reader may see parts of both lists. */
    public void congested(final LongArrayList nodeIds)
    {
        for (int i = 0; i < nodeIds.size(); i++)
        {
            header.putLongRelease(CONGESTED_OFFSET + i * Long.BYTES, nodeIds.getLong(i));
        }
        header.putIntRelease(CONGESTED_COUNT_OFFSET, nodeIds.size());
    }

    public boolean isCongested(final long nodeId)
    {
        final int count = Math.min(PublicationPort.MAX_CONGESTED, header.getIntVolatile(CONGESTED_COUNT_OFFSET));
        for (int i = 0; i < count; i++)
        {
            if (header.getLongVolatile(CONGESTED_OFFSET + i * Long.BYTES) == nodeId)
            {
                return true;
            }
        }
        return false;
    }
}
