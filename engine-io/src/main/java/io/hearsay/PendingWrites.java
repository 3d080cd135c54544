package io.hearsay;

import java.util.concurrent.atomic.AtomicLong;

import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Estimates how much table space is needed by the writes that a client has submitted but the engine has not read yet.
 * The estimate is reset once the engine has read all of those writes.
 * <p>
 * This class is thread-safe and lock-free. A write that races with the reset may go uncounted, and the table reserves
 * spare capacity for that case. The caller must keep the connection's shared memory mapped.
 */
final class PendingWrites
{
    private final RingBuffer publication;
    private final AtomicLong length = new AtomicLong();
    private volatile long endPosition;

    PendingWrites(final RingBuffer publication)
    {
        this.publication = publication;
    }

    void onOffered(final int storedLength)
    {
        endPosition = publication.producerPosition();
        length.addAndGet(storedLength);
    }

    /**
     * Returns the estimated size in bytes of the table writes that the engine has not read yet. Resets the estimate to
     * 0 if the engine has read all writes.
     */
    long update()
    {
        if (publication.consumerPosition() >= endPosition)
        {
            length.set(0);
        }
        return length.get();
    }
}
