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

import io.hearsay.Hearsay;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.internal.simnet.SimulatedClock;
import io.hearsay.internal.simnet.SimulatedNetwork;

/**
 * Runs real {@link Hearsay} nodes on a simulated network in virtual time. All random decisions are derived from a seed,
 * so every failure is reproducible.
 * <pre>{@code
 * TestCluster.test(100, cluster -> // Runs with the seeds 1 to 100.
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
 * Virtual time advances only during {@link #run} and while a Hearsay call blocks. This class is not thread-safe: use
 * the cluster and its nodes only on the thread that called {@link #test}.
 */
public final class TestCluster
{
    /** The name of the system property that restricts a test to a single seed, to replay a failure. */
    public static final String SEED = "hearsay.test.seed";

    final SimulatedNetwork network;
    private final Simulation simulation;
    private final Map<String, SimulatedHost> hosts = new LinkedHashMap<>();
    private final List<String> islands = new ArrayList<>(List.of(SimulatedNetwork.OTHERS));

    /** The body of a cluster test, which runs once per seed. */
    @FunctionalInterface
    public interface Scenario
    {
        /**
         * Starts services, injects faults, advances virtual time and checks the results.
         *
         * @param cluster a new cluster without nodes.
         * @throws Exception to fail the test.
         */
        void run(TestCluster cluster) throws Exception;
    }

    private TestCluster(final Simulation simulation)
    {
        this.simulation = simulation;
        network = simulation.network();
    }

    /**
     * Runs a scenario once per seed, each time on a new cluster. Nodes that are still running when the scenario returns
     * are killed. If the system property {@value #SEED} is set, only that seed runs.
     *
     * @param seeds the number of seeds, which are numbered from 1.
     * @param scenario the test body.
     * @throws AssertionError on the first failure. The message includes the seed.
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

    /**
     * Starts a node with default options, or restarts a node after {@link #kill}.
     *
     * @param name the node name, which identifies the node in the other methods of this class.
     * @return the new node, which may not have discovered the other members yet.
     * @throws IllegalArgumentException if a node with this name was started and has not been killed.
     */
    public Hearsay join(final String name)
    {
        return start(name, () -> Hearsay.builder().build().start());
    }

    /**
     * Starts an application that builds its node itself. The simulation replaces the node's address, key and
     * discovery. The oldest running node acts as the only seed node, from which the new node learns the other members
     * as it would in production.
     *
     * @param <T> the type of the application.
     * @param name the name that identifies the node in the other methods of this class.
     * @param application creates the application and joins the cluster.
     * @return the object that the supplier created.
     * @throws IllegalArgumentException if a node with this name was started and has not been killed.
     */
    public <T> T start(final String name, final Supplier<T> application)
    {
        if (hosts.containsKey(name) && !hosts.get(name).isDead())
        {
            throw new IllegalArgumentException(
                "Node \"" + name + "\" is already running. Kill it first or use another name.");
        }

        final SimulatedHost previous = hosts.remove(name);
        final String address = previous == null ? simulation.newAddress() : previous.address();
        final String seed = hosts.values().stream()
            .filter(SimulatedHost::isBound).map(SimulatedHost::address).findFirst().orElse("");
        final SimulatedHost host = simulation.newHost(name, address, seed, Map.of());
        hosts.put(name, host);
        return host.call(application);
    }

    /**
     * Terminates a node and its executors without notifying its peers, like <code>kill -9</code>.
     *
     * @param name the node name.
     * @throws IllegalArgumentException if there is no such node.
     */
    public void kill(final String name)
    {
        host(name).kill();
    }

    /**
     * Stops all threads of a node, as a long garbage collection does. Returns immediately.
     *
     * @param name     the node name.
     * @param duration virtual time until the node resumes.
     * @throws IllegalArgumentException if there is no such node.
     */
    public void pause(final String name, final Duration duration)
    {
        host(name).suspend(duration);
    }

    /**
     * Sets the packet loss between all nodes.
     *
     * @param probability the probability that a datagram is dropped, from 0 to 1.
     * @throws IllegalArgumentException if the probability is out of range.
     */
    public void loss(final double probability)
    {
        network.defaultLink(Simulation.DEFAULT_LINK.withLoss(probability));
    }

    /**
     * Partitions a group of nodes from all other nodes until {@link #heal()}. The nodes in the group can still reach
     * each other.
     *
     * @param names the names of the nodes in the group.
     * @throws IllegalArgumentException if a name is unknown.
     */
    public void partition(final String... names)
    {
        final String island = "island-" + islands.size();
        network.group(island, List.of(names).stream().map(name -> host(name).address()).toList());
        islands.forEach(other -> network.separate(island, other));
        islands.add(island);
    }

    /** Ends all partitions. The packet loss set by {@link #loss} remains in effect. */
    public void heal()
    {
        network.heal();
    }

    /**
     * Advances virtual time and runs all nodes. If an application callback throws an exception on a node that has no
     * error handler, this method rethrows the exception. The test then fails even if the test code catches the
     * exception.
     *
     * @param duration the amount of virtual time.
     */
    public void run(final Duration duration)
    {
        simulation.run(duration);
    }

    /**
     * Returns a clock that services can use instead of the system clock.
     *
     * @return a UTC clock that follows virtual time with millisecond resolution.
     */
    public Clock clock()
    {
        final InstantSource source = () ->
            Instant.ofEpochMilli(SimulatedClock.START_US / 1_000 + TimeUnit.NANOSECONDS.toMillis(network.nowNs()));
        return source.withZone(ZoneOffset.UTC);
    }

    /**
     * Creates a single-threaded executor that runs tasks in virtual time. The executor pauses and terminates with its
     * node.
     *
     * @param name the node name.
     * @return the new executor.
     * @throws IllegalArgumentException if there is no such node.
     */
    public ScheduledExecutorService executor(final String name)
    {
        return host(name).newScheduler(name);
    }

    private SimulatedHost host(final String name)
    {
        final SimulatedHost host = hosts.get(name);
        if (host == null)
        {
            throw new IllegalArgumentException(
                "Unknown node \"" + name + "\". The known nodes are " + hosts.keySet() + ".");
        }

        return host;
    }
}
