package io.hearsay.internal.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.platform.Platform;
import io.hearsay.internal.shm.MappedFiles;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.LangUtil;

/** A simulated network with its hosts, their files and the cluster key. Not thread-safe. */
public final class Simulation implements AutoCloseable
{
    /**
     * The settings for a simulated local network with up to one millisecond of jitter. The jitter can reorder
     * datagrams.
     */
    public static final SimulatedLink DEFAULT_LINK = SimulatedLink.LAN.withDelay(50_000, 1_000_000);

    /** The default for {@link #maxIdleNs(long)}. */
    public static final long DEFAULT_MAX_IDLE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * The simulation stores its files in /dev/shm only if this many bytes are free there. Each node maps about 30 MB,
     * and containers often limit /dev/shm to 64 MB.
     */
    private static final long MIN_SHARED_MEMORY = 6L << 30;
    private static final int KEY_LENGTH = 32;

    private final SimulatedNetwork network;
    private final Scheduler scheduler;
    private final SplittableRandom random;
    private final Path directory;
    private final Path clusterKey;
    private final List<SimulatedHost> hosts = new ArrayList<>();
    private final List<SimulatedDisk> disks = new ArrayList<>();
    private long maxIdleNs = DEFAULT_MAX_IDLE_NS;
    private long cycleNs = SimulatedHost.MIN_IDLE_NS;
    private int addressCount;
    private Throwable failure;

    private Simulation(final long seed, final Function<SimulatedNetwork, Scheduler> schedulerFactory)
    {
        network = new SimulatedNetwork(seed).defaultLink(DEFAULT_LINK);
        scheduler = schedulerFactory.apply(network);
        random = new SplittableRandom(seed).split();
        try
        {
            directory = Files.createTempDirectory(Platform.memoryDirectory(MIN_SHARED_MEMORY), "hearsay-test-");
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        clusterKey = newKeyFile("cluster.key");
    }

    /** Creates a simulation that runs entirely on the calling thread. */
    public static Simulation inline(final long seed)
    {
        return new Simulation(seed, InlineScheduler::new);
    }

    /**
     * Creates a simulation in which an application callback can block without stopping other callbacks. Any number of
     * callbacks may be blocked at the same time.
     */
    public static Simulation withCoroutines(final long seed)
    {
        return new Simulation(seed, CoroutineScheduler::new);
    }

    /** Returns the network, which also keeps the virtual time. */
    public SimulatedNetwork network()
    {
        return network;
    }

    /** Returns a temporary directory that is deleted when this simulation is closed. */
    public Path directory()
    {
        return directory;
    }

    /** Creates a key file in {@link #directory()}. The key is generated from the simulation's random seed. */
    public Path newKeyFile(final String name)
    {
        final byte[] key = new byte[KEY_LENGTH];
        random.nextBytes(key);
        try
        {
            final Path file = Files.createFile(directory.resolve(name), MappedFiles.ownerOnly(directory, "rw-------"));
            return Files.writeString(file, HexFormat.of().formatHex(key));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Creates an empty disk. The name must be unique in this simulation. */
    public SimulatedDisk newDisk(final String name)
    {
        final SimulatedDisk disk = new SimulatedDisk(network, directory.resolve("disk-" + name));
        disks.add(disk);
        return disk;
    }

    /** Returns an address that no host has used. */
    public String newAddress()
    {
        final int number = addressCount++;
        return "10.0." + number / 250 + "." + (number % 250 + 1) + ":7400";
    }

    /**
     * Starts a simulated host.
     *
     * @param name the default node name.
     * @param address the address that the node binds, regardless of the application's configuration.
     * @param seed the comma-separated addresses that discovery returns, or an empty string for none.
     * @param options the system properties of the host.
     */
    public SimulatedHost newHost(
        final String name, final String address, final String seed, final Map<String, String> options)
    {
        final Map<String, String> properties = new HashMap<>(options);
        properties.put(EngineProperty.NODE_NAME.key(), name);
        properties.put(EngineProperty.DIRECTORY.key(), directory.resolve("node-" + name).toString());
        if (!properties.containsKey(EngineProperty.PASSPHRASE_FILE.key()))
        {
            properties.putIfAbsent(EngineProperty.KEY_FILE.key(), clusterKey.toString());
        }
        properties.put(EngineProperty.DISCOVERY.key(), seed);
        final SimulatedHost host = new SimulatedHost(this, address, properties, random.split());
        hosts.removeIf(SimulatedHost::isDead);
        hosts.add(host);
        return host;
    }

    /**
     * Sets the longest time that an idle polling thread sleeps. A value above the default also becomes the shortest
     * sleep of threads with a deadline, whose timers then fire up to this much late.
     */
    public void maxIdleNs(final long intervalNs)
    {
        maxIdleNs = intervalNs;
    }

    long maxIdleNs()
    {
        return maxIdleNs;
    }

    /**
     * Sets the maximum time between the duty cycles of a busy thread, in nanoseconds. A longer time models a slower
     * processor, and makes a large cluster faster to simulate.
     */
    public void cycleNs(final long intervalNs)
    {
        cycleNs = intervalNs;
    }

    long cycleNs()
    {
        return cycleNs;
    }

    /** Advances virtual time, then rethrows the first failure of a simulated thread. */
    public void run(final Duration duration)
    {
        hosts.forEach(SimulatedHost::wakePollingThreads);
        sleep(duration.toNanos());
        rethrowFailure();
    }

    /** Throws the first exception that a simulated thread or callback did not handle, if there is one. */
    public void rethrowFailure()
    {
        if (failure != null)
        {
            LangUtil.rethrowUnchecked(failure);
        }
    }

    void sleep(final long durationNs)
    {
        final String directCall = DirectCall.swap(null); // Other simulated threads may run on this thread meanwhile.
        try
        {
            scheduler.sleep(durationNs);
        }
        finally
        {
            DirectCall.swap(directCall);
        }
    }

    void runBlocking(final Runnable event)
    {
        scheduler.runBlocking(event);
    }

    Runnable interrupter()
    {
        return scheduler.interrupter();
    }

    void onFailure(final Throwable ex)
    {
        if (failure == null)
        {
            failure = ex;
        }
    }

    /** Kills all hosts and deletes their files. */
    @Override
    public void close()
    {
        try (scheduler)
        {
            CloseHelper.closeAll(hosts.stream().map(host -> (AutoCloseable)host::kill).toList());
        }
        finally
        {
            disks.forEach(SimulatedDisk::close);
            IoUtil.delete(directory.toFile(), true);
        }
    }
}
