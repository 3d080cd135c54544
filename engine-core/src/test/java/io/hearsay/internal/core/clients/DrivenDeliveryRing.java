package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Exposes the package-private {@link DeliveryRing} to benchmarks. Not thread-safe.
 */
public final class DrivenDeliveryRing
{
    private final DeliveryRing ring;

    /** Creates a writer, which must be the ring's only producer. */
    public DrivenDeliveryRing(final RingBuffer ring)
    {
        this.ring = new DeliveryRing(ring);
    }

    /** Writes a batch and returns the number of messages written, which is 0 if the ring is full. */
    public int writeBatch(final UnsafeBuffer buffer, final int offset, final int length)
    {
        return ring.writeBatch(
            DeliveryDescriptor.BATCH_TYPE_ID, buffer, offset, length, 0, offset + BatchFlyweight.HEADER_LENGTH,
            BatchFlyweight.count(buffer, offset));
    }
}
