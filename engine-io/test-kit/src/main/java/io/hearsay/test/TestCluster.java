package io.hearsay.test;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.hearsay.GossipEngine;
import io.hearsay.Hearsay;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.internal.simnet.SimulatedClock;
import io.hearsay.internal.simnet.SimulatedNetwork;

/**
 * A cluster in the test's own thread, on a simulated network and in virtual time. Its nodes are real: services get the
 * same {@link Hearsay} as in production. All that happens by chance follows from a seed, so a failure can be repeated.
 * <pre>{@code
 * TestCluster.test(100, cluster -> // with the seeds 1 to 100
 * {
 *     LimitService a = new LimitService(cluster.join("a"));
 *     LimitService b = new LimitService(cluster.join("b"));
 *     cluster.partition("a");
 *     a.set("EURUSD", "1");
 *     b.set("EURUSD", "2");
 *     cluster.run(Duration.ofSeconds(5));
 *     cluster.heal();
 *     cluster.run(Duration.ofSeconds(5));
 *     assertEquals(a.get("EURUSD"), b.get("EURUSD"));
 * });
 * }</pre>
 * Time passes only in {@link #run}, and while a call of Hearsay waits.
 */
public final class TestCluster
{
    /** System property with the one seed to test with. */
    public static final String SEED = "hearsay.test.seed";

    final SimulatedNetwork network;
    private final Simulation simulation;
    private final Map<String, SimulatedHost> hosts = new LinkedHashMap<>();
    private final List<String> islands = new ArrayList<>(List.of(SimulatedNetwork.OTHERS));

    /** What happens in a test. */
    @FunctionalInterface
    public interface Scenario
    {
        /** Start services, let time pass, and check them. */
        void run(TestCluster cluster) throws Exception;
    }

    private TestCluster(final Simulation simulation)
    {
        this.simulation = simulation;
        network = simulation.network();
    }

    /**
     * Run a scenario once with each seed from 1 to a number, or with that in the system property {@value #SEED} alone,
     * each time on a new cluster. What is still running at the end is killed.
     *
     * @throws AssertionError for the first seed with which it fails, with that seed.
     */
    public static void test(final int seeds, final Scenario scenario)
    {
        final Long only = Long.getLong(SEED);
        for (long seed = only == null ? 1 : only; seed <= (only == null ? seeds : only); seed++)
        {
            testSeed(seed, scenario);
        }
    }

    static void testSeed(final long seed, final Scenario scenario)
    {
        try (Simulation simulation = Simulation.inline(seed))
        {
            scenario.run(new TestCluster(simulation));
            simulation.rethrowFailure();
        }
        catch (final Throwable ex)
        {
            throw new AssertionError(
                ex + System.lineSeparator() + "Run this test again with -D" + SEED + "=" + seed, ex);
        }
    }

    /** Start a node, or start it again after {@link #kill}. */
    public Hearsay join(final String name)
    {
        return start(name, () -> Hearsay.join(new GossipEngine.Context()));
    }

    /**
     * Starts an application that joins by itself. Its address, key and discovery are replaced: the node gets one seed,
     * the oldest running node, and learns the other members from that seed as it would in production.
     */
    public <T> T start(final String name, final Supplier<T> application)
    {
        if (hosts.containsKey(name) && !hosts.get(name).isDead())
        {
            throw new IllegalArgumentException(name + " is running: kill it first, or take another name");
        }

        final SimulatedHost previous = hosts.remove(name);
        final String address = previous == null ? simulation.newAddress() : previous.address();
        final String seed = hosts.values().stream()
            .filter(SimulatedHost::isBound).map(SimulatedHost::address).findFirst().orElse("");
        final SimulatedHost host = simulation.newHost(name, address, seed, Map.of());
        hosts.put(name, host);
        return host.call(application);
    }

    /** End a node and its services at once, as <code>kill -9</code> does. */
    public void kill(final String name)
    {
        host(name).kill();
    }

    /**
     * Stops all threads of a node, as a long garbage collection does. Returns immediately.
     *
     * @param name     of the node.
     * @param duration virtual time until the node resumes.
     * @throws IllegalArgumentException if there is no such node.
     */
    public void pause(final String name, final Duration duration)
    {
        host(name).suspend(duration);
    }

    /** From now on, lose this share of all datagrams: 0 … 1. */
    public void loss(final double probability)
    {
        network.defaultLink(Simulation.DEFAULT_LINK.withLoss(probability));
    }

    /** Separate some nodes from all others. They still reach each other. */
    public void partition(final String... names)
    {
        final String island = "island-" + islands.size();
        network.group(island, List.of(names).stream().map(name -> host(name).address()).toList());
        islands.forEach(other -> network.separate(island, other));
        islands.add(island);
    }

    /** End all partitions. */
    public void heal()
    {
        network.heal();
    }

    /**
     * Let time pass. If a callback throws, and its service has no error handler, this throws the same, and the test
     * fails even if somebody catches it.
     */
    public void run(final Duration duration)
    {
        simulation.run(duration);
    }

    /** The time in this cluster, for services that ask for it. */
    public Clock clock()
    {
        final InstantSource source = () ->
            Instant.ofEpochMilli(SimulatedClock.START_US / 1_000 + TimeUnit.NANOSECONDS.toMillis(network.nowNs()));
        return source.withZone(ZoneOffset.UTC);
    }

    /** Runs the tasks of a node's service in this cluster's time, until the node is killed. */
    public ScheduledExecutorService executor(final String name)
    {
        return host(name).newScheduler(name);
    }

    private SimulatedHost host(final String name)
    {
        final SimulatedHost host = hosts.get(name);
        if (host == null)
        {
            throw new IllegalArgumentException("there is no node " + name + ", only " + hosts.keySet());
        }

        return host;
    }
}
