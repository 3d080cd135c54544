package io.hearsay.engine;

import org.agrona.MutableDirectBuffer;

/**
 * Space for one message in the publication ring, reserved by {@link GossipClient#tryClaim}. Write the payload and then
 * call {@link #commit()} or {@link #abort()} promptly, because an open claim delays all later messages from the client.
 * The memory stays valid until the commit or abort, even if the client is closed. {@link GossipClient#newClaim()}
 * creates a reusable instance for that client.
 * <p>
 * Only the claiming thread may write, commit or abort a claim. A claim is aborted if its object is passed to
 * <code>tryClaim</code> again, or if its thread ends. One that stays open for
 * <code>hearsay.clientLivenessTimeout</code> closes the client. Each of these cases goes to the client's error handler.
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
     * @return true on success, or false if the client is closed or disconnected. After a result of false, it is
     *     unknown whether the message will be published.
     * @throws IllegalStateException if this thread has no open claim.
     */
    boolean commit();

    /**
     * Releases the buffer space that was claimed for a message, without publishing the message.
     *
     * @throws IllegalStateException if this thread has no open claim.
     */
    void abort();
}
