package io.hearsay.internal.sim;

import java.nio.file.Path;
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
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.internal.host.Arguments;
import io.hearsay.internal.shm.JvmFlags;
import io.hearsay.internal.simnet.SimulatedClock;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.test.TestCluster;

/** Maps the node names of a {@link TestCluster} to the hosts of one {@link Simulation}. */
public final class DefaultTestCluster implements TestCluster
{
    private static final Duration MAX_DURATION = Duration.ofDays(100 * 365);
    /** The default period of the CPU limit of a Linux control group. */
    private static final Duration CPU_PERIOD = Duration.ofMillis(100);
    private static final double MIN_CPU_SHARE = 0.001;

    private final SimulatedNetwork network;
    private final Simulation simulation;
    private final Map<String, SimulatedHost> hosts = new LinkedHashMap<>();
    private final Map<String, String> addresses = new HashMap<>();
    private final Map<String, String> changedAddresses = new HashMap<>();
    private final Map<String, Long> skewsUs = new HashMap<>();
    private final Map<String, SimulatedDisk> disks = new HashMap<>();
    private final Set<String> configuredNames = new TreeSet<>();
    private final List<String> islands = new ArrayList<>(List.of(SimulatedNetwork.OTHERS));
    private final NetworkConditions conditions;
    private Supplier<String> seedAddresses = this::oldestAddress;

    DefaultTestCluster(final Simulation simulation)
    {
        this.simulation = simulation;
        network = simulation.network();
        conditions = new NetworkConditions(network);
    }

    public SimulatedNetwork network()
    {
        return network;
    }

    /** Fails if a node was configured but never started, because a setting for a misspelled name has no effect. */
    void checkConfiguredNames()
    {
        configuredNames.forEach(this::host);
    }

    /** Runs a scenario once per seed, or only with the seed that the system property selects. */
    public static void test(final LongStream seeds, final Scenario scenario)
    {
        JvmFlags.require();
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

    /** Runs a scenario with the given seed, regardless of the system property. */
    public static void testSeed(final long seed, final Scenario scenario)
    {
        try (Simulation simulation = Simulation.inline(seed))
        {
            final DefaultTestCluster cluster = new DefaultTestCluster(simulation);
            scenario.run(cluster);
            simulation.rethrowFailure();
            cluster.checkConfiguredNames();
        }
        catch (final Throwable ex)
        {
            throw new AssertionError(
                ex + System.lineSeparator() + "Run this test again with -D" + SEED + "=" + seed, ex);
        }
    }

    @Override
    public Hearsay join(final String name)
    {
        return start(name, () -> Hearsay.builder().build().start());
    }

    @Override
    public <T> T start(final String name, final Supplier<T> application)
    {
        return start(name, Map.of(), application);
    }

    /** Works like {@link #start(String, Supplier)}, with options that a builder cannot set, such as certificates. */
    public <T> T start(final String name, final Map<String, String> options, final Supplier<T> application)
    {
        Objects.requireNonNull(application, "application");
        require(!ANY.equals(name), "The name \"" + ANY + "\" stands for every node. Use another name.");
        final SimulatedHost previous = hosts.get(name);
        if (previous != null && !previous.isDead())
        {
            require(
                !previous.isBound(),
                "Node \"" + name + "\" is already running. Close or kill it first, or use another name.");
            previous.kill();
        }

        hosts.remove(name);
        final SimulatedHost host = simulation.newHost(name, currentAddress(name), seedAddresses.get(), options);
        host.clock().skewUs(skewsUs.getOrDefault(name, 0L));
        if (disks.containsKey(name))
        {
            host.mount(disks.get(name));
        }
        hosts.put(name, host);
        return host.call(application);
    }

    @Override
    public void seedNodes(final String... names)
    {
        Objects.requireNonNull(names, "names");
        final String list = Stream.of(names).map(this::currentAddress).collect(Collectors.joining(","));
        seedAddresses = () -> list;
    }

    @Override
    public void kill(final String name)
    {
        host(name).kill();
    }

    @Override
    public void vanish(final String name)
    {
        host(name).vanish();
    }

    @Override
    public void pause(final String name, final Duration duration)
    {
        Objects.requireNonNull(duration, "duration");
        host(name).suspend(requireDuration("pause", duration));
    }

    @Override
    public void changeAddress(final String name)
    {
        final SimulatedHost host = host(name);
        final String newAddress = simulation.newAddress();
        network.inherit(newAddress, address(name));
        changedAddresses.put(name, newAddress);
        host.changeAddress(newAddress);
    }

    @Override
    public void limitCpu(final String name, final double share, final Duration duration)
    {
        require(
            share >= MIN_CPU_SHARE && share <= 1,
            "Invalid CPU share " + share + ": expected a value from " + MIN_CPU_SHARE + " to 1.");
        final Duration runTime = Duration.ofNanos(Math.round(share * CPU_PERIOD.toNanos()));
        host(name).limitCpu(runTime, CPU_PERIOD, requireDuration("duration", duration));
    }

    @Override
    public Path disk(final String name)
    {
        if (!disks.containsKey(configure(name)))
        {
            disks.put(name, simulation.newDisk(Integer.toString(disks.size())));
            if (hosts.containsKey(name))
            {
                host(name).mount(disks.get(name));
            }
        }

        return disks.get(name).directory();
    }

    @Override
    public void fillDisk(final String name, final Duration duration)
    {
        requireDisk(name).fill(requireDuration("duration", duration));
    }

    @Override
    public void hangDisk(final String name, final Duration duration)
    {
        requireDisk(name).hang(requireDuration("duration", duration));
    }

    @Override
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

    @Override
    public void loss(final double probability)
    {
        loss(ANY, ANY, probability);
    }

    @Override
    public void loss(final String from, final String to, final double probability)
    {
        requireProbability("loss", probability);
        change(from, to, condition -> condition.loss(probability));
    }

    @Override
    public void delay(final Duration delay)
    {
        delay(ANY, ANY, delay);
    }

    @Override
    public void delay(final String from, final String to, final Duration delay)
    {
        requireDuration("delay", delay);
        change(from, to, condition -> condition.delayNs(delay.toNanos()));
    }

    @Override
    public void jitter(final String from, final String to, final Duration maxDelay)
    {
        requireDuration("jitter", Objects.requireNonNull(maxDelay, "maxDelay"));
        change(from, to, condition -> condition.jitterNs(maxDelay.toNanos()));
    }

    @Override
    public void duplication(final String from, final String to, final double probability)
    {
        requireProbability("duplication", probability);
        change(from, to, condition -> condition.duplication(probability));
    }

    @Override
    public void corruption(final String from, final String to, final double probability)
    {
        requireProbability("corruption", probability);
        change(from, to, condition -> condition.corruption(probability));
    }

    @Override
    public void mtu(final String from, final String to, final int length)
    {
        require(length > 0, "Invalid MTU of " + length +
            " bytes: expected a positive value, or Integer.MAX_VALUE for no limit.");
        change(from, to, condition -> condition.maxLength(length));
    }

    @Override
    public void bandwidth(final String from, final String to, final long bitsPerSecond)
    {
        requireBandwidth(bitsPerSecond);
        change(from, to, condition -> condition.bitsPerSecond(bitsPerSecond));
    }

    @Override
    public void bandwidth(final String name, final long bitsPerSecond)
    {
        requireBandwidth(bitsPerSecond);
        conditions.bandwidth(address(configure(name)), bitsPerSecond);
    }

    @Override
    public void partition(final String... names)
    {
        Arguments.requireElements(names, "names");
        require(names.length > 0, "A partition needs at least one node name. To end all partitions, call heal().");
        final String island = "island-" + islands.size();
        Stream.of(names).forEach(this::host);
        network.group(island, Stream.of(names).map(this::address).toList());
        islands.forEach(other -> network.separate(island, other));
        islands.add(island);
    }

    @Override
    public void heal()
    {
        network.heal();
    }

    @Override
    public void run(final Duration duration)
    {
        simulation.run(requireDuration("duration", duration));
    }

    @Override
    public Clock clock()
    {
        final InstantSource source = () ->
            Instant.ofEpochMilli(SimulatedClock.START_US / 1_000 + TimeUnit.NANOSECONDS.toMillis(network.nowNs()));
        return source.withZone(ZoneOffset.UTC);
    }

    @Override
    public ScheduledExecutorService executor(final String name)
    {
        return host(name).newScheduler(name);
    }

    /** Returns the address of a node, which it keeps across restarts. */
    private String currentAddress(final String name)
    {
        return changedAddresses.getOrDefault(name, address(name));
    }

    /** Returns the first address of a node, which identifies the node in the network's settings. */
    private String address(final String name)
    {
        return addresses.computeIfAbsent(Objects.requireNonNull(name, "name"), ignore -> newAddress());
    }

    private String newAddress()
    {
        final String address = simulation.newAddress();
        conditions.addAddress(address);
        network.refuse(address, true);
        return address;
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

    private void change(final String from, final String to, final Consumer<NetworkConditions.Condition> change)
    {
        Objects.requireNonNull(from, "from");
        Objects.requireNonNull(to, "to");
        require(
            ANY.equals(from) || !configure(from).equals(to),
            "The sender and the receiver must differ, but both are \"" + from + "\".");
        conditions.change(addressOrAny(from), addressOrAny(to), change);
    }

    private String addressOrAny(final String name)
    {
        return ANY.equals(name) ? NetworkConditions.ANY : address(configure(name));
    }

    private SimulatedDisk requireDisk(final String name)
    {
        Objects.requireNonNull(name, "name");
        require(disks.containsKey(name), "Node \"" + name + "\" has no simulated disk. " +
            "Pass the result of disk(\"" + name + "\") to HearsayBuilder.journal when you start the node.");
        return disks.get(name);
    }

    private static void requireBandwidth(final long bitsPerSecond)
    {
        require(bitsPerSecond > 0, "Invalid bandwidth of " + bitsPerSecond +
            " bit/s: expected a positive value, or Long.MAX_VALUE for no limit.");
    }

    private static void requireProbability(final String role, final double value)
    {
        require(
            value >= 0 && value <= 1, "Invalid " + role + " probability " + value + ": expected a value from 0 to 1.");
    }

    private static Duration requireDuration(final String role, final Duration value)
    {
        if (Objects.requireNonNull(value, role).isNegative() || value.compareTo(MAX_DURATION) > 0)
        {
            throw new IllegalArgumentException("Invalid " + role + " " + value + ": expected zero to 100 years.");
        }

        return value;
    }

    static void require(final boolean isValid, final String message)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(message);
        }
    }

    private SimulatedHost host(final String name)
    {
        final SimulatedHost host = hosts.get(Objects.requireNonNull(name, "name"));
        if (host == null)
        {
            throw new IllegalArgumentException(
                "Unknown node \"" + name + "\". The known nodes are " + hosts.keySet() + ".");
        }

        return host;
    }
}
