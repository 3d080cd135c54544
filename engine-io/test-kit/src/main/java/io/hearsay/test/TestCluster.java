package io.hearsay.test;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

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
 * Virtual time advances only during {@link #run} and while a Hearsay call blocks. Loss, delay, bandwidth, clock skew
 * and partitions are independent of each other. Each remains in effect until it is changed, even if a node restarts.
 * All but partitions can be set before a node's first start, and the test fails if that node never starts. No duration
 * may exceed 100 years.
 * <p>
 * This class is not thread-safe: use the cluster and its nodes only on the thread that called {@link #test}.
 */
public final class TestCluster
{
    /** The name of the system property that restricts a test to a single seed, to replay a failure. */
    public static final String SEED = "hearsay.test.seed";

    private static final Duration MAX_DURATION = Duration.ofDays(100 * 365);

    final SimulatedNetwork network;
    private final Simulation simulation;
    private final Map<String, SimulatedHost> hosts = new LinkedHashMap<>();
    private final Map<String, String> addresses = new HashMap<>();
    private final Map<String, Long> skewsUs = new HashMap<>();
    private final Set<String> configuredNames = new TreeSet<>();
    private final List<String> islands = new ArrayList<>(List.of(SimulatedNetwork.OTHERS));
    private final NetworkConditions conditions;
    private Supplier<String> seedAddresses = this::oldestAddress;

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
        conditions = new NetworkConditions(network);
    }

    /**
     * Runs a scenario once per seed, each time on a new cluster. Nodes that are still running when the scenario returns
     * are killed. If the system property {@value #SEED} is set, only that seed runs.
     *
     * @param seeds the number of seeds, which are numbered from 1.
     * @param scenario the test body.
     * @throws IllegalArgumentException if the number of seeds is not positive, or {@value #SEED} is not a number.
     * @throws AssertionError on the first failure. The message includes the seed.
     */
    public static void test(final int seeds, final Scenario scenario)
    {
        require(seeds > 0, "The number of seeds must be at least 1, but is " + seeds + ".");
        test(LongStream.rangeClosed(1, seeds), scenario);
    }

    /**
     * Works like {@link #test(int, Scenario)} for the given random seeds, such as <code>LongStream.of(6, 42)</code>.
     *
     * @param seeds the random seeds, which run in order.
     * @param scenario the test body.
     * @throws IllegalArgumentException if the stream is empty, or {@value #SEED} is not a number.
     * @throws AssertionError on the first failure. The message includes the seed.
     */
    public static void test(final LongStream seeds, final Scenario scenario)
    {
        final String only = System.getProperty(SEED, "");
        require(only.matches("(-?\\d+)?"), "Invalid " + SEED + "=" + only + ": expected a whole number.");
        final PrimitiveIterator.OfLong iterator =
            (only.isEmpty() ? seeds : LongStream.of(Long.parseLong(only))).iterator();
        require(iterator.hasNext(), "The stream of seeds is empty. Pass at least one seed.");
        while (iterator.hasNext())
        {
            testSeed(iterator.nextLong(), scenario);
        }
    }

    static void testSeed(final long seed, final Scenario scenario)
    {
        try (Simulation simulation = Simulation.inline(seed))
        {
            final TestCluster cluster = new TestCluster(simulation);
            scenario.run(cluster);
            simulation.rethrowFailure();
            cluster.configuredNames.forEach(cluster::host); // A setting for a misspelled name has had no effect.
        }
        catch (final Throwable ex)
        {
            throw new AssertionError(
                ex + System.lineSeparator() + "Run this test again with -D" + SEED + "=" + seed, ex);
        }
    }

    /**
     * Starts a node with default options, or restarts a node that was closed or {@linkplain #kill killed}.
     *
     * @param name the node name, which identifies the node in the other methods of this class.
     * @return the new node, which may not have discovered the other members yet.
     * @throws IllegalArgumentException if a node with this name is running.
     */
    public Hearsay join(final String name)
    {
        return start(name, () -> Hearsay.builder().build().start());
    }

    /**
     * Starts an application that builds its node itself. The simulation replaces the node's address, key and
     * discovery. The new node learns the other members from its {@linkplain #seedNodes seed nodes}, as it would in
     * production.
     *
     * @param <T> the type of the application.
     * @param name the name that identifies the node in the other methods of this class.
     * @param application creates the application and joins the cluster.
     * @return the object that the supplier created.
     * @throws IllegalArgumentException if a node with this name is running.
     */
    public <T> T start(final String name, final Supplier<T> application)
    {
        final SimulatedHost previous = hosts.get(name);
        if (previous != null && !previous.isDead())
        {
            require(
                !previous.isBound(),
                "Node \"" + name + "\" is already running. Close or kill it first, or use another name.");
            previous.kill();
        }

        hosts.remove(name);
        final SimulatedHost host = simulation.newHost(name, address(name), seedAddresses.get(), Map.of());
        host.clock().skewUs(skewsUs.getOrDefault(name, 0L));
        hosts.put(name, host);
        return host.call(application);
    }

    /**
     * Sets the seed nodes of every node that starts or restarts after this call. Until this method is called, a node
     * gets the oldest running node as its only seed node.
     *
     * @param names the names of the seed nodes, which need not have been started yet. With no names, a node waits until
     *     another node contacts it.
     */
    public void seedNodes(final String... names)
    {
        final String list = Stream.of(names).map(this::address).collect(Collectors.joining(","));
        seedAddresses = () -> list;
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
     * @throws IllegalArgumentException if there is no such node, or the duration is negative.
     */
    public void pause(final String name, final Duration duration)
    {
        host(name).suspend(requireDuration("pause", duration));
    }

    /**
     * Sets the offset of a node's wall clock from virtual time. A running node sees a clock step, and gets a new node
     * ID if the step exceeds a second. To test a node that starts with a wrong clock, call this method before
     * {@link #join}. Monotonic time and {@link #clock()} are not affected.
     *
     * @param name the node name.
     * @param skew the time by which the clock is ahead. It is negative for a clock that is behind, and zero by default.
     * @throws IllegalArgumentException if the skew exceeds 50 years in either direction.
     */
    public void clockSkew(final String name, final Duration skew)
    {
        require(
            Objects.requireNonNull(skew, "skew").abs().compareTo(MAX_DURATION.dividedBy(2)) <= 0,
            "Invalid clock skew " + skew + ": expected at most 50 years in either direction.");
        final long skewUs = TimeUnit.MICROSECONDS.convert(skew);
        skewsUs.put(configure(name), skewUs);
        if (hosts.containsKey(name))
        {
            host(name).clock().skewUs(skewUs);
        }
    }

    /**
     * Sets the packet loss between all nodes. The default is 0.
     *
     * @param probability the probability that a datagram is dropped, from 0 to 1.
     * @throws IllegalArgumentException if the probability is out of range.
     */
    public void loss(final double probability)
    {
        conditions.loss(requireProbability(probability));
    }

    /**
     * Sets the packet loss from one node to another, in addition to the {@linkplain #loss(double) loss between all
     * nodes}. The reverse direction is not affected.
     *
     * @param from the name of the sender.
     * @param to the name of the receiver.
     * @param probability the probability that a datagram is dropped, from 0 (the default) to 1.
     * @throws IllegalArgumentException if the names are equal, or the probability is out of range.
     */
    public void loss(final String from, final String to, final double probability)
    {
        requirePath(from, to);
        conditions.loss(address(from), address(to), requireProbability(probability));
    }

    /**
     * Sets the one-way delay between all nodes. Each datagram also has a random delay of up to one millisecond.
     * Datagrams in flight are not affected.
     *
     * @param delay the delay, which is zero by default.
     * @throws IllegalArgumentException if the delay is negative.
     */
    public void delay(final Duration delay)
    {
        conditions.delay(requireDuration("delay", delay).toNanos());
    }

    /**
     * Sets the delay from one node to another, in addition to the {@linkplain #delay(Duration) delay between all
     * nodes}. The reverse direction is not affected.
     *
     * @param from the name of the sender.
     * @param to the name of the receiver.
     * @param delay the delay, which is zero by default.
     * @throws IllegalArgumentException if the names are equal, or the delay is negative.
     */
    public void delay(final String from, final String to, final Duration delay)
    {
        requirePath(from, to);
        conditions.delay(address(from), address(to), requireDuration("delay", delay).toNanos());
    }

    /**
     * Limits the bandwidth of a node's network interface, which all of its peers share. Each direction has this
     * bandwidth, and queues 50 ms of data or 16 KiB, whichever is more. A full queue drops datagrams.
     *
     * @param name the node name.
     * @param bitsPerSecond the bandwidth for UDP payloads, or {@link Long#MAX_VALUE} (the default) for no limit.
     * @throws IllegalArgumentException if the bandwidth is not positive.
     */
    public void bandwidth(final String name, final long bitsPerSecond)
    {
        require(bitsPerSecond > 0, "Invalid bandwidth of " + bitsPerSecond +
            " bit/s: expected a positive value, or Long.MAX_VALUE for no limit.");
        conditions.bandwidth(address(configure(name)), bitsPerSecond);
    }

    /**
     * Partitions a group of nodes from all other nodes until {@link #heal()}. The nodes in the group can still reach
     * each other.
     *
     * @param names the names of the nodes in the group.
     * @throws IllegalArgumentException if there are no names, or a name is unknown.
     */
    public void partition(final String... names)
    {
        require(names.length > 0, "A partition needs at least one node name. To end all partitions, call heal().");
        final String island = "island-" + islands.size();
        network.group(island, Stream.of(names).map(name -> host(name).address()).toList());
        islands.forEach(other -> network.separate(island, other));
        islands.add(island);
    }

    /** Ends all partitions. Loss, delay, bandwidth limits and clock skew remain in effect. */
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
     * @throws IllegalArgumentException if the duration is negative.
     */
    public void run(final Duration duration)
    {
        simulation.run(requireDuration("duration", duration));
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

    /** Returns the address of a node, which it keeps across restarts. */
    private String address(final String name)
    {
        return addresses.computeIfAbsent(Objects.requireNonNull(name, "name"), ignore -> simulation.newAddress());
    }

    private String configure(final String name)
    {
        configuredNames.add(Objects.requireNonNull(name, "name"));
        return name;
    }

    private String oldestAddress()
    {
        return hosts.values().stream()
            .filter(SimulatedHost::isBound).map(SimulatedHost::address).findFirst().orElse("");
    }

    private void requirePath(final String from, final String to)
    {
        require(
            !configure(from).equals(configure(to)),
            "The sender and the receiver must differ, but both are \"" + from + "\".");
    }

    private static double requireProbability(final double value)
    {
        require(value >= 0 && value <= 1, "Invalid loss probability " + value + ": expected a value from 0 to 1.");
        return value;
    }

    private static Duration requireDuration(final String role, final Duration value)
    {
        if (Objects.requireNonNull(value, role).isNegative() || value.compareTo(MAX_DURATION) > 0)
        {
            throw new IllegalArgumentException("Invalid " + role + " " + value + ": expected zero to 100 years.");
        }

        return value;
    }

    private static void require(final boolean isValid, final String message)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(message);
        }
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
