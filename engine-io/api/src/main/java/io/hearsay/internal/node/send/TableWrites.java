package io.hearsay.internal.node.send;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.client.RingClient;

import static io.hearsay.internal.shm.ClientFileDescriptor.MAIN_RING;

/**
 * Tracks which of a node's table writes and cache invalidations are still in the main ring. The engine appends a write
 * to its stream before it frees the write's space, so a broadcast that enters any ring afterward follows that write.
 * <p>
 * The positions of a new connection are above those of a lost connection, whose writes therefore count as published. An
 * engine that still has those writes publishes them before it reads the new connection. Thread-safe.
 */
final class TableWrites
{
    private static final BooleanSupplier NONE_PENDING = () -> true;

    private final RingClient client;
    private final AtomicLong acceptedPosition = new AtomicLong();

    /** A lower bound of the engine's position, which saves reading a cache line that the engine's thread writes. */
    private volatile long publishedPosition;

    TableWrites(final RingClient client)
    {
        this.client = client;
    }

    /** Records the position after a write. Concurrent writers can call this method in any order. */
    void onAccepted(final long position)
    {
        acceptedPosition.accumulateAndGet(position, Math::max);
    }

    /** Returns the bytes that the engine has yet to read. */
    long backlogLength()
    {
        return acceptedPosition.get() - client.publishedPosition(MAIN_RING);
    }

    /** Returns a condition that holds once the writes so far are in the stream. Allocates only if any are pending. */
    BooleanSupplier barrier()
    {
        final long position = acceptedPosition.get();
        return isPublished(position) ? NONE_PENDING : () -> isPublished(position);
    }

    private boolean isPublished(final long position)
    {
        if (position <= publishedPosition)
        {
            return true;
        }

        final long current = client.publishedPosition(MAIN_RING);
        publishedPosition = current;
        return position <= current;
    }
}
