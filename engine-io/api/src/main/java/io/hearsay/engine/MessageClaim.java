package io.hearsay.engine;

import org.agrona.MutableDirectBuffer;

/**
 * Space for one message in the publication ring, reserved by {@link GossipClient#tryClaim}. Write the payload and then
 * call {@link #commit()} or {@link #abort()} promptly, because an open claim delays all later messages from the client.
 * The memory stays valid until the commit or abort, even if the client is closed. Instances are reusable but not
 * thread-safe. {@link GossipClient#newClaim()} creates one.
 */
public interface MessageClaim
{
    /**
     * Returns the buffer for the payload. The buffer must not be used after a commit or abort.
     *
     * @return a buffer that starts at offset 0 and has the claimed length.
     */
    MutableDirectBuffer buffer();

    /**
     * Publishes the message that was written into the claimed buffer space.
     *
     * @return true on success, or false if the engine has disconnected the client. After a result of false, it is
     *     unknown whether the message will be published.
     * @throws IllegalStateException if no claim is open.
     */
    boolean commit();

    /**
     * Releases the buffer space that was claimed for a message, without publishing the message.
     *
     * @throws IllegalStateException if no space is currently claimed.
     */
    void abort();
}
