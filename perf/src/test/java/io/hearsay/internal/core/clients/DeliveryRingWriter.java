package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Exposes the package-private {@link DeliveryRing} to the client's stress tests. Not thread-safe.
 */
public final class DeliveryRingWriter
{
    /** The payload of each message is its sequence. */
    public static final int PAYLOAD_LENGTH = Long.BYTES;

    private static final int MAX_COUNT = 3;
    private static final int ENTRY_LENGTH = BatchFlyweight.ENTRY_HEADER_LENGTH + PAYLOAD_LENGTH;

    private final UnsafeBuffer log =
        new UnsafeBuffer(new byte[BatchFlyweight.HEADER_LENGTH + MAX_COUNT * ENTRY_LENGTH]);
    private final DeliveryRing ring;

    /** Creates a writer, which must be the ring's only producer. */
    public DeliveryRingWriter(final RingBuffer ring)
    {
        this.ring = new DeliveryRing(ring);
    }

    /**
     * Builds a batch of {@code count} messages and writes as many as fit into one record, omitting the first
     * {@code skipped}. Returns the number of messages written, which is 0 if the ring is full.
     */
    public int writeBatch(final long origin, final long firstSequence, final int skipped, final int count)
    {
        BatchFlyweight.putHeader(log, 0, origin, firstSequence, 0, 0, count);
        int at = BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            BatchFlyweight.entryLength(log, at, PAYLOAD_LENGTH);
            log.putLong(at + BatchFlyweight.ENTRY_HEADER_LENGTH, firstSequence + i);
            at += ENTRY_LENGTH;
        }
        final int entry = BatchFlyweight.skipEntries(log, BatchFlyweight.HEADER_LENGTH, skipped);
        return ring.writeBatch(DeliveryDescriptor.BATCH_TYPE_ID, log, 0, at, skipped, entry, count - skipped);
    }

    /** Writes a gap of one message. Returns false if the ring is full. */
    public boolean writeGap(final long origin, final long sequence)
    {
        return ring.writeGap(origin, sequence, sequence, DeliveryDescriptor.GAP_CAUSE_LOST);
    }

    /** Returns true if the client has written an invalid head position. */
    public boolean isCorrupt()
    {
        ring.used();
        return ring.isCorrupt();
    }
}
