package io.hearsay.perf.baselines;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;

/**
 * The nodes of a cluster that are in this process. Publishers send messages to all other nodes. Created and closed by
 * one thread; in between, the rig's threads run the engines and applications, each by one thread. Only nodes that are
 * here are asked for.
 */
public interface LoadSystem extends AutoCloseable
{
    /**
     * The work of a node itself, already started; {@link #close()} closes it. Null if the system has threads of its
     * own, or if another node's engine does this one's work too.
     */
    Agent engine(int node);

    /** Publish a message; false if there is no room now. Called by the thread of this node's application. */
    boolean offer(int publisher, DirectBuffer buffer, int length);

    /**
     * Send messages that wait to share a datagram with later ones; false if there is no room now. Called by the thread
     * of this node's application.
     */
    default boolean flush(final int publisher)
    {
        return true;
    }

    /** Deliver what arrived, and return the number of messages. Called by the thread of this node's application. */
    default int poll(final int node)
    {
        return 0;
    }

    /** Datagrams that the nodes here have sent; NaN if the system does not tell. */
    default double datagrams()
    {
        return Double.NaN;
    }

    /** Bytes in these datagrams, without the headers of IP and UDP; NaN if the system does not tell. */
    default double bytes()
    {
        return Double.NaN;
    }

    @Override
    void close();
}
