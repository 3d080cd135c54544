package io.hearsay.internal.client;

import io.hearsay.engine.MessageClaim;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Implements {@link MessageClaim}. */
final class RingClaim implements MessageClaim
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private Publication publication;
    private int index;
    private long claimant;

    void wrap(final Publication owner, final MutableDirectBuffer ring, final int claimIndex, final int offset,
        final int length)
    {
        publication = owner;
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
        final int length = buffer.capacity();
        return release().commit(index, length, claimant);
    }

    @Override
    public void abort()
    {
        final Publication owner = release();
        owner.abort(index, claimant);
    }

    private Publication release()
    {
        final Publication owner = publication;
        if (owner == null)
        {
            throw new IllegalStateException(
                "No claim is open. Commit or abort only once after each successful tryClaim.");
        }

        publication = null;
        buffer.wrap(0, 0);
        return owner;
    }
}
