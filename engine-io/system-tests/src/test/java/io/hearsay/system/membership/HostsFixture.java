package io.hearsay.system.membership;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Receipt;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.system.fixture.SimulatedFixture;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Starts nodes on numbered hosts, each with its own discovery and its own errors. */
abstract class HostsFixture extends SimulatedFixture
{
    final SimulatedNetwork network = simulation.network();
    final List<String> addresses = Stream.generate(simulation::newAddress).limit(80).toList();
    final Map<Integer, SimulatedHost> hosts = new HashMap<>();
    private final Map<Integer, Hearsay> nodeByIndex = new HashMap<>();
    private final Map<Integer, List<Throwable>> errorsByIndex = new HashMap<>();

    Hearsay start(final int index, final String seeds)
    {
        return start(index, "n" + index, seeds, builder -> builder);
    }

    Hearsay start(final int index, final String name, final String seeds, final UnaryOperator<HearsayBuilder> options)
    {
        final SimulatedHost host = simulation.newHost(name, addresses.get(index), seeds, Map.of());
        final List<Throwable> reported = new ArrayList<>();
        final Hearsay node =
            host.call(() -> options.apply(Hearsay.builder().errorHandler(reported::add)).build().start());
        hosts.put(index, host);
        nodeByIndex.put(index, node);
        errorsByIndex.put(index, reported);
        nodes.add(node);
        simulation.run(ofMillis(2)); // The nodes get different start times.
        return node;
    }

    /** Starts a cluster whose seed is the first node. */
    void startCluster(final int count)
    {
        startCluster(count, addresses.get(0), builder -> builder);
    }

    void startCluster(final int count, final String seeds, final UnaryOperator<HearsayBuilder> options)
    {
        IntStream.range(0, count).forEach(index -> start(index, "n" + index, seeds, options));
        awaitCluster();
        simulation.run(ofSeconds(1));
    }

    void awaitCluster()
    {
        await(() -> nodes.stream().allMatch(node ->
            node.members().size() == nodes.size() && node.state() == Hearsay.State.RUNNING), "one cluster");
    }

    String seeds(final int count)
    {
        return String.join(",", addresses.subList(0, count));
    }

    Hearsay node(final int index)
    {
        return nodeByIndex.get(index);
    }

    void kill(final int... indexes)
    {
        for (final int index : indexes)
        {
            nodes.remove(node(index));
            hosts.get(index).kill();
        }
    }

    void vanish(final int... indexes)
    {
        for (final int index : indexes)
        {
            nodes.remove(node(index));
            hosts.get(index).vanish();
        }
    }

    void close(final int index)
    {
        nodes.remove(node(index));
        node(index).close();
    }

    /** Separates some hosts from all others. */
    void cutOff(final int... indexes)
    {
        final List<String> island = IntStream.of(indexes).mapToObj(addresses::get).toList();
        network.partition(island, addresses.stream().filter(address -> !island.contains(address)).toList());
    }

    CompletableFuture<Receipt> write(final int index)
    {
        return node(index).table("limits").put("EURUSD", "from " + index);
    }

    /** Returns the texts of a node's warnings with a code. */
    List<String> warnings(final int index, final Warning.Code code)
    {
        return errorsByIndex.get(index).stream()
            .filter(error -> error instanceof Warning warning && warning.code() == code)
            .map(Throwable::getMessage).toList();
    }

    List<String> oldestNames()
    {
        return nodes.stream().filter(Hearsay::isOldest).map(node -> node.self().name()).toList();
    }

    static void assertContains(final Object actual, final String... parts)
    {
        Stream.of(parts).forEach(part -> assertTrue(actual.toString().contains(part), actual::toString));
    }
}
