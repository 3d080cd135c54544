package io.hearsay.internal.node.send;

import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.internal.client.NodeClient;

import static io.hearsay.internal.shm.ClientFileDescriptor.MAIN_RING;

/**
 * Tracks which of a node's table writes and cache invalidations are still in the main ring. The engine appends a write
 * to its stream before it frees the write's space, so a broadcast that enters any ring afterward follows that write.
 * <p>
 * The positions of a new connection are above those of a lost connection, whose writes therefore count as published. An
 * engine that still has those writes publishes them before it reads the new connection, but a restarted engine does not
 * have them. Thread-safe.
 */
final class TableWrites
{
    private final NodeClient client;
    private final AtomicLong acceptedPosition = new AtomicLong();

    /** A lower bound of the engine's position, which saves reading a cache line that the engine's thread writes. */
    private volatile long publishedPosition;

    TableWrites(final NodeClient client)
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
        return acceptedPosition.get() - client.connection().publication(MAIN_RING).publishedPosition();
    }

    /** Returns the position after the writes so far. */
    long acceptedPosition()
    {
        return acceptedPosition.get();
    }

    /** Returns true if the engine of a generation has ended without confirming the writes up to a position. */
    boolean mayBeLost(final long position, final int engineGeneration)
    {
        return engineGeneration != client.connection().engineGeneration() &&
            position > client.connection().publication(MAIN_RING).confirmedBefore();
    }

    /** Returns true if the writes up to a position have left the ring. */
    boolean isPublished(final long position)
    {
        if (position <= publishedPosition)
        {
            return true;
        }

        final long current = client.connection().publication(MAIN_RING).publishedPosition();
        publishedPosition = current;
        return position <= current;
    }
}
