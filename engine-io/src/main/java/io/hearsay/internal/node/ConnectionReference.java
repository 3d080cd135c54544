package io.hearsay.internal.node;

import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.NodeClosedException;
import io.hearsay.engine.GossipClient;

/** Holds the connection of a node, whose components exist before the node is started. Thread-safe. */
final class ConnectionReference
{
    /** Result of {@link #tableGeneration()}: changes cannot be detected without accessing shared memory. */
    static final long NO_GENERATION = -1;

    private volatile EngineConnection connection;
    private volatile AtomicLong tableGeneration;
    private volatile boolean isClosed;

    void set(final EngineConnection newConnection)
    {
        tableGeneration = newConnection.tableGeneration();
        connection = newConnection;
    }

    /** Returns a number that changes whenever a value that was read from a table may have become outdated. */
    long tableGeneration()
    {
        final AtomicLong generation = tableGeneration;
        return generation == null ? NO_GENERATION : generation.get();
    }

    /** Records that the node has submitted a write, which its reads must reflect before the engine has applied it. */
    void onTableWrite()
    {
        final AtomicLong generation = tableGeneration;
        if (generation != null)
        {
            generation.incrementAndGet();
        }
    }

    boolean isSet()
    {
        return connection != null;
    }

    /** Wakes the conductor after another thread has given it work. Has no effect before the node has started. */
    void wakeConductor()
    {
        final EngineConnection current = connection;
        if (current != null)
        {
            current.wakeConductor();
        }
    }

    /** Records that the client is about to be closed, or that it will never be created. */
    void onClosed()
    {
        isClosed = true;
        tableGeneration = null;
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
