package io.hearsay.internal.node;

import io.hearsay.NodeClosedException;
import io.hearsay.engine.GossipClient;

/** Holds the connection of a node, whose components exist before the node is started. Thread-safe. */
final class ConnectionReference
{
    private volatile EngineConnection connection;
    private volatile boolean isClosed;

    void set(final EngineConnection newConnection)
    {
        connection = newConnection;
    }

    boolean isSet()
    {
        return connection != null;
    }

    /** Records that the client is about to be closed, or that it will never be created. */
    void onClosed()
    {
        isClosed = true;
    }

    /** Returns the connection, whose client may have been closed. */
    EngineConnection get()
    {
        final EngineConnection current = connection;
        if (current == null)
        {
            requireNotClosed();
            throw new IllegalStateException("The node has not been started. Call start() first.");
        }
        return current;
    }

    GossipClient client()
    {
        return get().client();
    }

    void requireNotClosed()
    {
        if (isClosed)
        {
            throw new NodeClosedException("The node is closed.");
        }
    }
}
