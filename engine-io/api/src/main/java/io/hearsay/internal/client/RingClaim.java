package io.hearsay.internal.client;

import io.hearsay.engine.MessageClaim;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Implements {@link MessageClaim}. */
final class RingClaim implements MessageClaim
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private OpenClaims.Slot slot;

    /** Aborts a claim that the application has left open. */
    void prepareReuse()
    {
        if (slot != null && slot.isOpen())
        {
            slot.prepareReuse();
            buffer.wrap(0, 0);
        }
    }

    /** Takes over a record that the calling thread has claimed, and returns the position after it. */
    long open(final ClientConnection connection, final int index, final int length)
    {
        final long position = connection.main.positionAfter(index, length);
        if (slot == null || !slot.belongsTo(connection.claims))
        {
            slot = connection.claims.newSlot();
        }
        slot.open(index, position);
        connection.main.wrapPayload(buffer, index, length);
        return position;
    }

    @Override
    public MutableDirectBuffer buffer()
    {
        if (buffer.capacity() > 0)
        {
            slot.requireOwner(); // The space is reused when the claiming thread ends.
        }
        return buffer;
    }

    @Override
    public boolean commit()
    {
        final int length = buffer.capacity();
        return release().commit(length);
    }

    @Override
    public void abort()
    {
        release().abort();
    }

    private OpenClaims.Slot release()
    {
        if (slot == null || !slot.isOpen())
        {
            throw new IllegalStateException(
                "No claim is open. Commit or abort only once after each successful tryClaim, on the same thread.");
        }

        slot.requireOwner();
        buffer.wrap(0, 0);
        return slot;
    }
}
