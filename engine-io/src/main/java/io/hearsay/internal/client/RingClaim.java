package io.hearsay.internal.client;

import io.hearsay.engine.MessageClaim;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Implements {@link MessageClaim}. */
final class RingClaim implements MessageClaim
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private ClientConnection connection;
    private int index;
    private long claimant;

    void wrap(final ClientConnection owner, final MutableDirectBuffer ring, final int claimIndex, final int offset,
        final int length)
    {
        connection = owner;
        index = claimIndex;
        claimant = Thread.currentThread().getId();
        buffer.wrap(ring, claimIndex + offset, length);
    }

    @Override
    public MutableDirectBuffer buffer()
    {
        return buffer;
    }

    @Override
    public boolean commit()
    {
        final ClientConnection owner = release();
        return owner.commit(index, claimant);
    }

    @Override
    public void abort()
    {
        final ClientConnection owner = release();
        owner.abort(index, claimant);
    }

    private ClientConnection release()
    {
        final ClientConnection owner = connection;
        if (owner == null)
        {
            throw new IllegalStateException(
                "No claim is open. Commit or abort only once after each successful tryClaim.");
        }

        connection = null;
        buffer.wrap(0, 0);
        return owner;
    }
}
