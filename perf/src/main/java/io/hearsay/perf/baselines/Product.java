package io.hearsay.perf.baselines;

import io.hearsay.Codec;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.Agent;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Adapts a messaging product to the benchmarks. An instance manages the nodes in this process. Publishers broadcast to
 * all other nodes. One thread creates and closes the instance.
 * <p>
 * A product that is started from a {@link LoadSpec} is driven by the benchmark's threads through {@link #engine},
 * {@link #offer} and {@link #poll}. A product that is started from a {@link NodeSpec} is a single node with its own
 * threads, which sends through the other methods. An adapter implements the operations on which it is compared.
 */
public interface Product extends AutoCloseable
{
    /** Broadcasts the messages of one stream. Calls must not be concurrent. */
    interface Channel
    {
        /** Sends a message, and blocks during back pressure. The caller may reuse the array afterward. */
        void send(byte[] message) throws IOException;
    }

    /**
     * Returns the started agent that performs a node's protocol work. {@link #close()} closes the agent. Returns null
     * if the node has no agent in this process or shares another node's agent.
     */
    default Agent engine(final int node)
    {
        return null;
    }

    /** Publishes a message, or returns false under back pressure. Called on the node's application thread. */
    default boolean offer(final int publisher, final DirectBuffer buffer, final int length)
    {
        throw new UnsupportedOperationException();
    }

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

    /** Returns the number of nodes that a single node knows, including itself. */
    default int memberCount()
    {
        throw new UnsupportedOperationException();
    }

    /** Blocks until the given number of nodes, including this one, can communicate. */
    default void awaitMembers(final int count)
    {
        StartupWait.await(() -> memberCount() >= count, "all nodes are members", 1);
    }

    /** Returns false if the product drops messages instead of slowing the publisher. */
    default boolean isReliable()
    {
        return true;
    }

    /** Opens a stream, which has its own client or connection if the product has such a concept. */
    default Channel openChannel() throws IOException
    {
        throw new UnsupportedOperationException();
    }

    /** Broadcasts a message, which the caller does not modify afterward. Blocks during back pressure. Thread-safe. */
    default void publish(final byte[] message) throws IOException
    {
        throw new UnsupportedOperationException();
    }

    /** Works like {@link #publish}. The future completes when the other nodes or the journal have the message. */
    default CompletableFuture<?> publishWithReceipt(final byte[] message)
    {
        throw new UnsupportedOperationException();
    }

    /** Reads messages from the start of the journal, or from the position that the one durable reader has stored. */
    default void replay(final int count, final boolean isDurable)
    {
        throw new UnsupportedOperationException();
    }

    /** Starts a Spring application whose caches have a Caffeine specification. */
    default SpringCaches openCaches(final String spec)
    {
        throw new UnsupportedOperationException();
    }

    /** Returns a function that works like {@link #publish} on a named topic. A receiver also subscribes to it. */
    default Consumer<byte[]> openTopic(final String name, final Consumer<byte[]> listener)
    {
        throw new UnsupportedOperationException();
    }

    /** Works like {@link #openTopic} for values that Jackson encodes and decodes. */
    default <T> Consumer<T> openJsonTopic(final String name, final Class<T> type, final Consumer<T> listener)
    {
        final JsonMapper mapper = new JsonMapper();
        final ObjectReader reader = mapper.readerFor(type);
        final ObjectWriter writer = mapper.writerFor(type);
        final Consumer<byte[]> topic = openTopic(name, json -> listener.accept(reader.readValue(json)));
        return value -> topic.accept(writer.writeValueAsBytes(value));
    }

    /** Writes a value to a replicated map that the other nodes listen to. */
    default void put(final String key, final byte[] value) throws IOException
    {
        throw new UnsupportedOperationException();
    }

    /** Opens the one table of the table benchmarks, and waits for its copy if the product tells when that ends. */
    default <V> ProductTable<?, V> openTable(final Codec<V> codec) throws Exception
    {
        throw new UnsupportedOperationException();
    }

    /** Returns the bytes that table entries take outside the heap. */
    default long offHeapTableBytes()
    {
        return 0;
    }

    /** Publishes a message from node 1 to which only node 0 subscribes. It is called by a listener. */
    default void echo(final byte[] message) throws IOException
    {
        throw new UnsupportedOperationException();
    }

    /** Sends a request from node 0 to node 1, which echoes it, and returns the response. Not thread-safe. */
    default CompletableFuture<byte[]> request(final byte[] request) throws IOException
    {
        throw new UnsupportedOperationException();
    }

    @Override
    void close();
}
