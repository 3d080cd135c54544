package io.hearsay.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import io.hearsay.internal.keys.KeyTable;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A cluster for key rotation tests that runs on one thread over real sockets. Each node has a client that publishes
 * continuously, even during key changes. Every client must receive each publisher's messages in order and without
 * gaps.
 */
final class RotatingCluster implements Agent, AutoCloseable
{
    private static final int MESSAGE_LENGTH = 100;
    // Limits the publishing rate so that no message is evicted from the logs during a test. Evicting a message while a
    // new node is still fetching it would cause a gap.
    private static final int CYCLES_PER_MESSAGE = 200;

    private final List<Node> nodes = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LENGTH]);
    private final Path parent;
    private final AgentInvoker invoker = new AgentInvoker(error -> faults.add(error.toString()), null, this);
    private int launched;
    private boolean expectsRejections;

    RotatingCluster(final Path parent)
    {
        this.parent = parent;
        invoker.start();
    }

    /** An engine with its client and the last sequence number received from each publisher. */
    final class Node
    {
        final GossipEngine engine;
        final AgentInvoker agent;
        final GossipClient client;
        final Map<Long, Long> last = new HashMap<>();
        long published;
        long cycles;
        boolean isPaused;

        Node(final UnaryOperator<GossipEngine.Context> options)
        {
            engine = GossipEngine.launch(options.apply(TestEngines.emptyContext()
                .bind("127.0.0.1:0")
                .directory(parent.resolve("node-" + launched++))
                .discovery(() -> List.of(addresses()))
                .option(EngineOption.PROBE_INTERVAL.key(), "50ms")
                .option(EngineOption.PEER_TIMEOUT.key(), "1s")
                .minMembers(1) // A closing node runs alone, and loses its peers.
                .errorHandler(error -> faults.add(error.toString()))
                .externalAgent(true)));
            agent = new AgentInvoker(error -> faults.add(error.toString()), null, engine.agent());
            agent.start();
            client = GossipClient.attach(engine.directory(), new ClientContext()
                .engineInvoker(agent)
                .gapHandler((origin, from, to, cause) -> faults.add("gap " + from + " … " + to + ", cause " + cause)));
        }

        void work()
        {
            agent.invoke();
            if (!isPaused && cycles++ % CYCLES_PER_MESSAGE == 0 && client.offer(message, 0, MESSAGE_LENGTH) > 0)
            {
                published++;
            }
            client.poll(
                (payload, offset, length, header) ->
                {
                    final Long before = last.put(header.nodeId(), header.sequence());
                    if (before != null && before + 1 != header.sequence())
                    {
                        faults.add(header.sequence() + " after " + before);
                    }
                },
                1_000);
        }

        long last(final Node origin)
        {
            return last.getOrDefault(origin.engine.nodeId(), 0L);
        }

        List<KeyringEntry> keys()
        {
            try
            {
                return KeyTable.read(engine.directory());
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }

        long count(final CounterDescriptor descriptor)
        {
            return engine.counter(descriptor.label());
        }

        void close()
        {
            client.close();
            agent.close();
            engine.close();
        }
    }

    @Override
    public int doWork()
    {
        nodes.forEach(Node::work);
        return nodes.size();
    }

    @Override
    public String roleName()
    {
        return "cluster";
    }

    private String[] addresses()
    {
        return nodes.stream().map(node -> node.engine.localAddress()).toArray(String[]::new);
    }

    /** Runs the cluster until the condition is true. */
    void await(final BooleanSupplier condition, final String description)
    {
        Await.until(
            () ->
            {
                invoker.invoke();
                return condition.getAsBoolean();
            },
            description);
        faults.removeIf(fault -> expectsRejections && fault.contains("Rejected packet from"));
        assertEquals(List.of(), faults);
    }

    /** Starts a node and waits until it has exchanged messages with every other node. */
    Node join(final UnaryOperator<GossipEngine.Context> options)
    {
        final Node node = launch(options);
        await(
            () -> nodes.stream().allMatch(peer -> peer == node || peer.last(node) > 0 && node.last(peer) > 0),
            "the new node to exchange messages with all peers");
        return node;
    }

    /** Starts a node without waiting for it to connect. */
    Node launch(final UnaryOperator<GossipEngine.Context> options)
    {
        final Node node = new Node(options);
        nodes.add(node);
        nodes.forEach(peer -> peer.engine.discover());
        return node;
    }

    /** Starts a node that the others reject. Whether they report that before the test ends depends on timing. */
    Node launchRejected(final UnaryOperator<GossipEngine.Context> options)
    {
        expectsRejections = true;
        final Node node = launch(options);
        node.isPaused = true;
        return node;
    }

    /** Waits until a node's messages have been delivered, and then restarts the node with new options. */
    void restart(final int index, final UnaryOperator<GossipEngine.Context> options)
    {
        final Node node = nodes.get(index);
        node.isPaused = true;
        await(() -> isFullyDelivered(node), "the node's messages to be delivered");
        nodes.remove(node);
        node.close();
        final Node next = new Node(options);
        nodes.add(index, next);
        nodes.forEach(peer -> peer.engine.discover());
        await(
            () -> nodes.stream().allMatch(peer -> peer == next || peer.last(next) > 0 && next.last(peer) > 0),
            "the restarted node to exchange messages with all peers");
    }

    /** Waits until every node reports keys that satisfy the condition, and then for further messages. */
    void awaitKeys(final Predicate<List<KeyringEntry>> condition)
    {
        await(() -> nodes.stream().allMatch(node -> condition.test(node.keys())), "all nodes to load the keys");
        awaitTraffic(Seeded.count(10, 100));
    }

    /** Waits until every node has received the given number of additional messages from every other node. */
    private void awaitTraffic(final int count)
    {
        final Map<Node, Map<Long, Long>> before = new HashMap<>();
        nodes.forEach(node -> before.put(node, Map.copyOf(node.last)));
        await(
            () -> nodes.stream().allMatch(node -> nodes.stream().allMatch(
                other -> other == node ||
                node.last(other) >= before.get(node).getOrDefault(other.engine.nodeId(), 0L) + count)),
            "further messages to arrive");
    }

    /** Stops publishing and waits until every node has received all messages. */
    void settle()
    {
        nodes.forEach(node -> node.isPaused = true);
        await(() -> nodes.stream().allMatch(this::isFullyDelivered), "all messages to be delivered");
    }

    private boolean isFullyDelivered(final Node node)
    {
        final long last = node.published + TestEngines.STARTUP_MESSAGES;
        return nodes.stream().allMatch(other -> other == node || other.last(node) == last);
    }

    List<Node> nodes()
    {
        return nodes;
    }

    /** Returns the sum of a counter over all nodes. */
    long sum(final CounterDescriptor descriptor)
    {
        return nodes.stream().mapToLong(node -> node.count(descriptor)).sum();
    }

    @Override
    public void close()
    {
        nodes.forEach(Node::close);
        nodes.clear();
        CloseHelper.close(invoker);
    }
}
