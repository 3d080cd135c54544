package io.hearsay.internal.client.connection;

import org.jspecify.annotations.NullMarked;

/** Lets a feature of a client follow the connections of its {@link Attachment}. No method may block. */
@NullMarked
public interface ConnectionListener
{
    /** Is called for the first connection, before any thread can use it. */
    default void onConnected(final ClientConnection connection)
    {
    }

    /** Is called with the current connection after each heartbeat, by one thread at a time. */
    default void onHeartbeat(final ClientConnection connection, final long nowNs)
    {
    }

    /**
     * Is called under the attachment's lock, after the new connection has taken over the positions of the lost one, and
     * before any thread can use it.
     */
    default void onReplacing(final ClientConnection lost, final ClientConnection next)
    {
    }

    /** Is called by the polling thread when it has read everything from a lost connection. The call can be repeated. */
    default void onDrained()
    {
    }

    /** Is called once, after the connections have been closed. */
    default void onClosed()
    {
    }
}
