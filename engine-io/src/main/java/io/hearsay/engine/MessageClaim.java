package io.hearsay.engine;

import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Space for one message in the publication ring, reserved by {@link GossipClient#tryClaim}. Write the payload and then
 * call {@link #commit()} or {@link #abort()} promptly, because an open claim delays all later messages from the client.
 * The memory stays valid until the commit or abort, even if the client is closed. Instances are reusable but not
 * thread-safe.
 */
public final class MessageClaim
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private ClientConnection connection;
    private int index;
    private long claimant;

    /** Creates an empty claim to pass to {@link GossipClient#tryClaim}. */
    public MessageClaim()
    {
    }

    void wrap(final ClientConnection owner, final MutableDirectBuffer ring, final int claimIndex, final int offset,
        final int length)
    {
        connection = owner;
        index = claimIndex;
        claimant = Thread.currentThread().getId();
        buffer.wrap(ring, claimIndex + offset, length);
    }

    /**
     * Returns the buffer for the payload. The buffer must not be used after a commit or abort.
     *
     * @return a buffer that starts at offset 0 and has the claimed length.
     */
    public MutableDirectBuffer buffer()
    {
        return buffer;
    }

    /**
     * Publishes the message that was written into the claimed buffer space.
     *
     * @return true on success, or false if the engine has disconnected the client. After a result of false, it is
     *     unknown whether the message will be published.
     * @throws IllegalStateException if no claim is open.
     */
    public boolean commit()
    {
        final ClientConnection owner = release();
        return owner.commit(index, claimant);
    }

    /**
     * Releases the buffer space that was claimed for a message, without publishing the message.
     *
     * @throws IllegalStateException if no space is currently claimed.
     */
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
