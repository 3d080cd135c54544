package io.hearsay.perf.scale;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageHandler;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.perf.rig.RigOptions;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A cluster in virtual time whose nodes start through the public API, with one seed, encryption and default options.
 * By default, each host has 1 Gbit/s in both directions. The one-way delay is 50 µs, and computation takes no time.
 */
final class ScaleCluster implements AutoCloseable
{
    static final int MESSAGE_LENGTH = 1_000;

    private static final int QUEUE_LENGTH = 2 << 20;
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final int BATCH = 256;

    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, Integer> zoneByAddress = new HashMap<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[MESSAGE_LENGTH]);
    private long crossZoneCopies;

    /** Starts all nodes at the same time, and assigns them round-robin to zones if there is more than one. */
    ScaleCluster(final int size, final int zones, final RigOptions options, final long seed)
    {
        simulation = Simulation.inline(seed);
        simulation.cycleNs(TimeUnit.MICROSECONDS.toNanos(options.number("cycleUs", 10)));
        final LinkRate hostRate = new LinkRate(options.number("mbps", 1_000) * 1_000_000L, QUEUE_LENGTH);
        final String logLength = options.text("logLength", "");
        network = simulation.network().defaultLink(SimulatedLink.LAN);
        for (int i = 0; i < size; i++)
        {
            final String address = simulation.newAddress();
            final Map<String, String> properties =
                new HashMap<>(logLength.isEmpty() ? Map.of() : Map.of("hearsay.logLength", logLength));
            properties.put("hearsay.zone", zones > 1 ? "zone-" + i % zones : "");
            zoneByAddress.put(address, i % zones);
            network.limitHost(address, hostRate);
            nodes.add(
                new Node(simulation.newHost("n" + i, address, i == 0 ? "" : nodes.get(0).host.address(), properties)));
        }
        if (zones > 1)
        {
            network.observer((nowNs, event, from, to, packet) -> crossZoneCopies += event == NetworkEvent.SENT &&
                    !zoneByAddress.get(from).equals(zoneByAddress.get(to)) ? packet.length / MESSAGE_LENGTH : 0);
        }
    }

    private final class Node
    {
        private final SimulatedHost host;
        private final GossipEngine engine;
        private GossipClient client;
        private long toOffer;
        private int length;
        private long received;

        Node(final SimulatedHost host)
        {
            this.host = host;
            engine = host.call(() -> GossipEngine.launch(new GossipEngine.Context()));
        }

        void connect()
        {
            final MessageHandler handler = (payload, offset, length, header) -> received++;
            client = host.call(() -> GossipClient.attach(engine.directory(), new ClientContext()));
            host.start(() -> offer() + client.poll(handler, BATCH), () -> {});
        }

        private int offer()
        {
            int count = 0;
            for (; count < BATCH && toOffer > 0 && client.offer(message, 0, length) > 0; count++)
            {
                toOffer--;
            }

            return count;
        }
    }

    /** Runs until every running node lists exactly the running nodes, and returns the time taken in nanoseconds. */
    long awaitMembers()
    {
        return runUntil(
            () -> nodes.stream().allMatch((node) -> node.engine.counter("members") == nodes.size()),
            Duration.ofMillis(10));
    }

    void connectClients()
    {
        nodes.forEach(Node::connect);
    }

    void loss(final double probability)
    {
        network.defaultLink(SimulatedLink.LAN.withLoss(probability));
    }

    /** Publishes messages as fast as possible, and returns the nanoseconds until every node has received them. */
    long publish(final int publishers, final int countEach, final int length, final Duration precision)
    {
        final long goal = receivedCount() + (long)publishers * countEach * (nodes.size() - 1);
        for (final Node node : nodes.subList(0, publishers))
        {
            node.toOffer = countEach;
            node.length = length;
            node.host.wake();
        }

        return runUntil(() -> receivedCount() == goal, precision);
    }

    /** Lets every node publish one message per second, at evenly spread times, and waits for all deliveries. */
    void publishEverySecond(final int seconds, final int length)
    {
        final long goal = receivedCount() + (long)seconds * nodes.size() * (nodes.size() - 1);
        for (int i = 0; i < seconds * nodes.size(); i++)
        {
            final Node node = nodes.get(i % nodes.size());
            node.length = length;
            node.toOffer++;
            node.offer();
            run(Duration.ofSeconds(1).dividedBy(nodes.size()));
        }
        runUntil(() -> receivedCount() == goal, Duration.ofMillis(1));
    }

    private long receivedCount()
    {
        return nodes.stream().mapToLong((node) -> node.received).sum();
    }

    /** Returns the virtual time in nanoseconds. */
    long nowNs()
    {
        return network.nowNs();
    }

    /** Kills the nodes that started last. */
    void kill(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            nodes.remove(nodes.size() - 1).host.kill();
        }
    }

    void run(final Duration duration)
    {
        network.advance(duration.toNanos());
        simulation.rethrowFailure();
    }

    /** Returns the sum of a counter over the running nodes. */
    long sum(final String counter)
    {
        return nodes.stream().mapToLong((node) -> node.engine.counter(counter)).sum();
    }

    long sentDatagrams()
    {
        return network.count(NetworkEvent.SENT);
    }

    /** Returns the number of payloads sent between zones, which is inferred from the lengths of the datagrams. */
    long crossZoneCopies()
    {
        return crossZoneCopies;
    }

    private long runUntil(final BooleanSupplier condition, final Duration precision)
    {
        final long startNs = network.nowNs();
        while (!condition.getAsBoolean())
        {
            if (network.nowNs() - startNs > LIMIT_NS)
            {
                throw new IllegalStateException("The simulated cluster did not finish within 60 s of virtual time.");
            }
            run(precision);
        }

        return network.nowNs() - startNs;
    }

    public void close()
    {
        simulation.close();
    }
}
