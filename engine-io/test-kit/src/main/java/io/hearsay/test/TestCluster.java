package io.hearsay.test;

import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import java.util.stream.LongStream;

import io.hearsay.Hearsay;
import io.hearsay.internal.sim.DefaultTestCluster;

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
 * Virtual time advances only during {@link #run} and while a Hearsay call blocks. The network settings, clock skew and
 * partitions are independent of each other. Each remains in effect until it is changed, even if a node restarts.
 * All but partitions can be set before a node's first start, and the test fails if that node never starts. No duration
 * may exceed 100 years.
 * <p>
 * A cluster is not thread-safe: use the cluster and its nodes only on the thread that called {@link #test}.
 */
public interface TestCluster
{
    /** The name of the system property that restricts a test to a single seed, to replay a failure. */
    String SEED = "hearsay.test.seed";

    /**
     * Stands for every node as the sender or the receiver of a path, including nodes that start later. For example,
     * <code>loss(ANY, "c", 1)</code> drops all datagrams to c. A setting for <code>ANY</code> applies in addition to
     * the settings for individual paths, and does not replace them.
     */
    String ANY = "*";

    /** The body of a cluster test, which runs once per seed. */
    @FunctionalInterface
    interface Scenario
    {
        /**
         * Starts services, injects faults, advances virtual time and checks the results.
         *
         * @param cluster a new cluster without nodes.
         * @throws Exception to fail the test.
         */
        void run(TestCluster cluster) throws Exception;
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
    static void test(final int seeds, final Scenario scenario)
    {
        if (seeds < 1)
        {
            throw new IllegalArgumentException("The number of seeds must be at least 1, but is " + seeds + ".");
        }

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
    static void test(final LongStream seeds, final Scenario scenario)
    {
        Objects.requireNonNull(seeds, "seeds");
        Objects.requireNonNull(scenario, "scenario");
        DefaultTestCluster.test(seeds, scenario);
    }

    /**
     * Starts a node with default options, or restarts a node that was closed or {@linkplain #kill killed}.
     *
     * @param name the node name, which identifies the node in the other methods of this interface.
     * @return the new node, which may not have discovered the other members yet.
     * @throws IllegalArgumentException if a node with this name is running.
     */
    Hearsay join(String name);

    /**
     * Starts an application that builds its node itself. The simulation replaces the node's address, key and
     * discovery. The new node learns the other members from its {@linkplain #seedNodes seed nodes}, as it would in
     * production.
     *
     * @param <T> the type of the application.
     * @param name the name that identifies the node in the other methods of this interface.
     * @param application creates the application and joins the cluster.
     * @return the object that the supplier created.
     * @throws IllegalArgumentException if a node with this name is running.
     */
    <T> T start(String name, Supplier<T> application);

    /**
     * Sets the seed nodes of every node that starts or restarts after this call. Until this method is called, a node
     * gets the oldest running node as its only seed node.
     *
     * @param names the names of the seed nodes, which need not have been started yet. With no names, a node waits until
     *     another node contacts it.
     */
    void seedNodes(String... names);

    /**
     * Terminates a node and its executors, like <code>kill -9</code>. Its host keeps running, so the members that can
     * reach that host remove the node within milliseconds.
     *
     * @param name the node name.
     * @throws IllegalArgumentException if there is no such node.
     */
    void kill(String name);

    /**
     * Terminates a node together with its host, like a power failure. The other members cannot distinguish that from a
     * partition, and remove the node only after <code>peerTimeout</code>. Starting the node brings the host back.
     *
     * @param name the node name.
     * @throws IllegalArgumentException if there is no such node.
     */
    void vanish(String name);

    /**
     * Stops all threads of a node, as a long garbage collection does. Returns immediately.
     *
     * @param name     the node name.
     * @param duration virtual time until the node resumes.
     * @throws IllegalArgumentException if there is no such node, or the duration is negative.
     */
    void pause(String name, Duration duration);

    /**
     * Gives a node a new IP address, as a new DHCP lease or a VPN reconnect does. Datagrams to the old address are
     * lost. A running node announces the new address within a second, and a restarted node keeps it. The node's other
     * faults remain in effect. The {@linkplain #seedNodes seed list} keeps the old address until it is set again.
     *
     * @param name the node name.
     * @throws IllegalArgumentException if there is no such node.
     */
    void changeAddress(String name);

    /**
     * Lets a node run for only a share of every 100 ms, as the CPU limit of a container does. Meanwhile, the node needs
     * 50 microseconds of that time for each datagram that it receives. Returns immediately. The limit replaces an
     * earlier limit, and ends if the node restarts.
     *
     * @param name the node name.
     * @param share the share of one processor, from 0.001 to 1.
     * @param duration virtual time until the limit ends.
     * @throws IllegalArgumentException if there is no such node, the share is out of range, or the duration is
     *     negative.
     */
    void limitCpu(String name, double share, Duration duration);

    /**
     * Returns a directory on a node's simulated disk, which keeps its files when the node restarts. Pass it to
     * {@link io.hearsay.HearsayBuilder#journal}, so that {@link #fillDisk} and {@link #hangDisk} affect the journal.
     *
     * @param name the name of the node, which need not have been started yet.
     * @return the same directory on every call for this node. It is deleted when the scenario ends.
     */
    Path disk(String name);

    /**
     * Makes a node's {@linkplain #disk disk} full. The journal can still write to the space that it has already
     * allocated. Returns immediately.
     *
     * @param name the node name.
     * @param duration virtual time until the disk has free space again.
     * @throws IllegalArgumentException if the node has no simulated disk, or the duration is negative.
     */
    void fillDisk(String name, Duration duration);

    /**
     * Makes a node's {@linkplain #disk disk} unresponsive, so that the journal's writes and syncs block. Returns
     * immediately. Starting or closing the node waits until the disk responds.
     *
     * @param name the node name.
     * @param duration virtual time until the disk responds again.
     * @throws IllegalArgumentException if the node has no simulated disk, or the duration is negative.
     */
    void hangDisk(String name, Duration duration);

    /**
     * Sets the offset of a node's wall clock from virtual time. A running node sees a clock step, and gets a new node
     * ID if the step exceeds a second. To test a node that starts with a wrong clock, call this method before
     * {@link #join}. Monotonic time and {@link #clock()} are not affected.
     *
     * @param name the node name.
     * @param skew the time by which the clock is ahead. It is negative for a clock that is behind, and zero by default.
     * @throws IllegalArgumentException if the skew exceeds 50 years in either direction.
     */
    void clockSkew(String name, Duration skew);

    /**
     * Sets the packet loss between all nodes. The default is 0.
     *
     * @param probability the probability that a datagram is dropped, from 0 to 1.
     * @throws IllegalArgumentException if the probability is out of range.
     */
    void loss(double probability);

    /**
     * Sets the packet loss from one node to another, in addition to the {@linkplain #loss(double) loss between all
     * nodes}. The reverse direction is not affected.
     *
     * @param from the name of the sender, or {@link #ANY}.
     * @param to the name of the receiver, or {@link #ANY}.
     * @param probability the probability that a datagram is dropped, from 0 (the default) to 1.
     * @throws IllegalArgumentException if both names refer to one node, or the probability is out of range.
     */
    void loss(String from, String to, double probability);

    /**
     * Sets the one-way delay between all nodes. Each datagram also has a random delay of up to one millisecond.
     * Datagrams in flight are not affected.
     *
     * @param delay the delay, which is zero by default.
     * @throws IllegalArgumentException if the delay is negative.
     */
    void delay(Duration delay);

    /**
     * Sets the delay from one node to another, in addition to the {@linkplain #delay(Duration) delay between all
     * nodes}. The reverse direction is not affected.
     *
     * @param from the name of the sender, or {@link #ANY}.
     * @param to the name of the receiver, or {@link #ANY}.
     * @param delay the delay, which is zero by default.
     * @throws IllegalArgumentException if both names refer to one node, or the delay is negative.
     */
    void delay(String from, String to, Duration delay);

    /**
     * Adds a random delay to each datagram from one node to another, which reorders the datagrams.
     *
     * @param from the name of the sender, or {@link #ANY}.
     * @param to the name of the receiver, or {@link #ANY}.
     * @param maxDelay the upper bound of the uniformly distributed delay, which is zero by default.
     * @throws IllegalArgumentException if both names refer to one node, or the delay is negative.
     */
    void jitter(String from, String to, Duration maxDelay);

    /**
     * Duplicates datagrams from one node to another.
     *
     * @param from the name of the sender, or {@link #ANY}.
     * @param to the name of the receiver, or {@link #ANY}.
     * @param probability the probability that a datagram arrives twice, from 0 (the default) to 1.
     * @throws IllegalArgumentException if both names refer to one node, or the probability is out of range.
     */
    void duplication(String from, String to, double probability);

    /**
     * Corrupts datagrams from one node to another.
     *
     * @param from the name of the sender, or {@link #ANY}.
     * @param to the name of the receiver, or {@link #ANY}.
     * @param probability the probability that one bit of a datagram is flipped, from 0 (the default) to 1.
     * @throws IllegalArgumentException if both names refer to one node, or the probability is out of range.
     */
    void corruption(String from, String to, double probability);

    /**
     * Sets the path MTU from one node to another. Longer datagrams are dropped without notifying the sender.
     *
     * @param from the name of the sender, or {@link #ANY}.
     * @param to the name of the receiver, or {@link #ANY}.
     * @param length the maximum UDP payload in bytes, or {@link Integer#MAX_VALUE} (the default) for no limit.
     * @throws IllegalArgumentException if both names refer to one node, or the length is not positive.
     */
    void mtu(String from, String to, int length);

    /**
     * Limits the bandwidth from one node to another. With {@link #ANY}, each path has this bandwidth separately. A path
     * has the same queue as a {@linkplain #bandwidth(String, long) network interface}.
     *
     * @param from the name of the sender, or {@link #ANY}.
     * @param to the name of the receiver, or {@link #ANY}.
     * @param bitsPerSecond the bandwidth for UDP payloads, or {@link Long#MAX_VALUE} (the default) for no limit.
     * @throws IllegalArgumentException if both names refer to one node, or the bandwidth is not positive.
     */
    void bandwidth(String from, String to, long bitsPerSecond);

    /**
     * Limits the bandwidth of a node's network interface, which all of its peers share. Each direction has this
     * bandwidth, and queues 50 ms of data or 16 KiB, whichever is more. A full queue drops datagrams.
     *
     * @param name the node name.
     * @param bitsPerSecond the bandwidth for UDP payloads, or {@link Long#MAX_VALUE} (the default) for no limit.
     * @throws IllegalArgumentException if the bandwidth is not positive.
     */
    void bandwidth(String name, long bitsPerSecond);

    /**
     * Partitions a group of nodes from all other nodes until {@link #heal()}. The nodes in the group can still reach
     * each other.
     *
     * @param names the names of the nodes in the group.
     * @throws IllegalArgumentException if there are no names, or a name is unknown.
     */
    void partition(String... names);

    /** Ends all partitions. The other network settings and clock skew remain in effect. */
    void heal();

    /**
     * Advances virtual time and runs all nodes. If an application callback throws an exception on a node that has no
     * error handler, this method rethrows the exception. The test then fails even if the test code catches the
     * exception.
     *
     * @param duration the amount of virtual time.
     * @throws IllegalArgumentException if the duration is negative.
     */
    void run(Duration duration);

    /**
     * Returns a clock that services can use instead of the system clock.
     *
     * @return a UTC clock that follows virtual time with millisecond resolution.
     */
    Clock clock();

    /**
     * Creates a single-threaded executor that runs tasks in virtual time. The executor pauses and terminates with its
     * node.
     *
     * @param name the node name.
     * @return the new executor.
     * @throws IllegalArgumentException if there is no such node.
     */
    ScheduledExecutorService executor(String name);
}
