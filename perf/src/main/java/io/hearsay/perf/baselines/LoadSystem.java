package io.hearsay.perf.baselines;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;

/**
 * Adapts a messaging system to the load benchmarks. An instance manages the nodes in this process, and its methods
 * accept only the indexes of those nodes. Publishers broadcast to all other nodes. One thread creates and closes the
 * instance, and each engine and application is driven by a single benchmark thread.
 */
public interface LoadSystem extends AutoCloseable
{
    /**
     * Returns the started agent that performs a node's protocol work. {@link #close()} closes the agent. Returns null
     * if the system uses internal threads or the node shares another node's agent.
     */
    Agent engine(int node);

    /** Publishes a message, or returns false under back pressure. Called on the node's application thread. */
    boolean offer(int publisher, DirectBuffer buffer, int length);

    /**
     * Sends a partially filled datagram, or returns false under back pressure. Called on the node's application thread.
     */
    default boolean flush(final int publisher)
    {
        return true;
    }

    /** Delivers received messages and returns their number. Called on the node's application thread. */
    default int poll(final int node)
    {
        return 0;
    }

    /** Returns the number of datagrams that the local nodes have sent, or NaN if the system does not report it. */
    default double datagrams()
    {
        return Double.NaN;
    }

    /** Returns the UDP payload bytes that the local nodes have sent, or NaN if the system does not report them. */
    default double bytes()
    {
        return Double.NaN;
    }

    @Override
    void close();
}
