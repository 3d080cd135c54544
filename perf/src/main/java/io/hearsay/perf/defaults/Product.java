package io.hearsay.perf.defaults;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** One node of a product, used through its high-level API. The first node sends, and the others receive. */
interface Product extends AutoCloseable
{
    /**
     * Describes the node to start.
     *
     * @param index the position of this node's port in the list.
     * @param ports the loopback ports of all nodes.
     * @param directory a directory that all nodes share.
     * @param receiver receives the messages and the values that another node sends. Any thread may call it.
     */
    record Setup(int index, List<Integer> ports, Path directory, Consumer<byte[]> receiver)
    {
        int port()
        {
            return ports.get(index);
        }
    }

    int memberCount();

    /** Returns false if messages can be lost, which makes the throughput meaningless. */
    default boolean isReliable()
    {
        return true;
    }

    /** Broadcasts a message without waiting for its delivery. */
    void publish(byte[] message) throws Exception;

    /** Writes a value to a replicated map that the other nodes listen to. */
    void put(String key, byte[] value) throws Exception;

    /** Sends a request to another node, which echoes it, and returns the response. */
    byte[] request(byte[] request) throws Exception;

    @Override
    void close();
}
