package io.hearsay;

import java.util.concurrent.atomic.AtomicLong;

import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Estimates the table space needed by the writes that are still in a client's publication ring. The estimate is reset
 * when the engine has read the last of those writes. Thread-safe and lock-free; a race can omit concurrent writes, for
 * which the table has a reserve. The caller keeps the connection's memory mapped.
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
     * Returns the estimated bytes of pending table writes, after resetting the estimate if the engine has read them.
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
