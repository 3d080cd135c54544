package io.hearsay.system.role;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.Role;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.internal.simnet.SimulatedNetwork;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A simulated cluster of the members n0, n1 and so on, whose candidates a {@link RoleChecker} observes. */
final class RoleCluster implements AutoCloseable
{
    private static final Duration STEP = ofMillis(20);

    final Simulation simulation;
    final SimulatedNetwork network;
    final RoleChecker checker;
    final List<Throwable> errors = new ArrayList<>();
    private final List<String> addresses;
    private final Map<String, SimulatedHost> hosts = new HashMap<>();
    private final Map<String, Hearsay> nodes = new HashMap<>();
    private final Map<String, Role> roles = new HashMap<>();

    /** Starts the members in the order of their numbers, without any candidate. */
    RoleCluster(final long seed, final int size)
    {
        simulation = Simulation.withCoroutines(seed);
        network = simulation.network();
        checker = new RoleChecker(this::nowMs);
        addresses = Stream.generate(simulation::newAddress).limit(size).toList();
        IntStream.range(0, size).forEach(this::start);
        await(ofSeconds(60), () -> nodes.values().stream()
            .allMatch(node -> node.state() == Hearsay.State.RUNNING && node.members().size() == size));
    }

    long nowMs()
    {
        return TimeUnit.NANOSECONDS.toMillis(network.nowNs());
    }

    String address(final int index)
    {
        return addresses.get(index);
    }

    SimulatedHost host(final String name)
    {
        return hosts.get(name);
    }

    Hearsay node(final String name)
    {
        return nodes.get(name);
    }

    Role role(final String name)
    {
        return roles.get(name);
    }

    void start(final int index)
    {
        final String name = "n" + index;
        final String seeds = String.join(",", addresses.subList(0, Math.min(5, addresses.size())));
        hosts.put(name, simulation.newHost(name, address(index), seeds, Map.of()));
        nodes.put(name, host(name).call(() -> Hearsay.builder().errorHandler(errors::add).build().start()));
        run(ofMillis(2)); // The members get different start times.
    }

    /** Starts a process that shares the engine of a member. */
    void attach(final String name, final String member)
    {
        hosts.put(name, simulation.newHost(name, simulation.newAddress(), "", Map.of()));
        nodes.put(name, host(name).call(() -> Hearsay.builder()
            .attach(GossipEngine.of(node(member)).directory()).errorHandler(errors::add).build().start()));
    }

    /** Makes each of the processes a candidate. */
    void stand(final String... names)
    {
        for (final String name : names)
        {
            roles.put(name, node(name).role("feed"));
            checker.add(name, role(name));
        }
    }

    void kill(final String name)
    {
        checker.remove(name);
        host(name).kill();
    }

    void vanish(final String name)
    {
        checker.remove(name);
        host(name).vanish();
    }

    /** Separates some members from all others. */
    void cutOff(final int... indexes)
    {
        final List<String> island = IntStream.of(indexes).mapToObj(this::address).toList();
        network.partition(island, addresses.stream().filter(address -> !island.contains(address)).toList());
    }

    void breakLink(final int first, final int second)
    {
        network.partition(List.of(address(first)), List.of(address(second)));
    }

    void run(final Duration duration)
    {
        final long endNs = network.nowNs() + duration.toNanos();
        while (network.nowNs() < endNs)
        {
            step(Duration.ofNanos(Math.min(STEP.toNanos(), endNs - network.nowNs())));
        }
    }

    /** Fails unless exactly the given process holds the role within a time. */
    void awaitHolder(final String name, final Duration limit)
    {
        await(limit, () -> !checker.holders().isEmpty() && checker.holders().contains(name));
        assertEquals(List.of(name), checker.holders());
    }

    /** Fails unless the given process holds the role in one term for a whole period. */
    void assertKeeps(final String name, final Duration period)
    {
        final long term = role(name).term();
        run(period);
        assertEquals(List.of(name), checker.holders());
        assertEquals(term, role(name).term());
    }

    void await(final Duration limit, final BooleanSupplier condition)
    {
        final long endNs = network.nowNs() + limit.toNanos();
        while (!condition.getAsBoolean())
        {
            assertTrue(network.nowNs() < endNs, () -> "Timed out with the holders " + checker.holders() + errors);
            step(Duration.ofNanos(Math.min(STEP.toNanos(), limit.toNanos() / 20)));
        }
    }

    private void step(final Duration duration)
    {
        simulation.run(duration);
        checker.check();
        checker.verify();
    }

    @Override
    public void close()
    {
        try (simulation)
        {
            simulation.rethrowFailure();
        }
    }
}
