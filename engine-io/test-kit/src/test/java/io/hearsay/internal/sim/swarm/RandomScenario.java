package io.hearsay.internal.sim.swarm;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import io.hearsay.internal.sim.check.Responder;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;

/** A cluster, a workload and a sequence of faults that all follow from one seed. */
final class RandomScenario
{
    /** Makes every seed use certificates. */
    private static final boolean FORCES_CERTIFICATES = Boolean.getBoolean("swarm.certificates");
    private static final int KEYS = 30;

    private final Cluster cluster;
    private final SplittableRandom random;
    private final List<PollingSubscriber> subscribers = new ArrayList<>();
    private final long seed;
    private Certificates certificates;

    RandomScenario(final Cluster cluster, final long seed)
    {
        this.cluster = cluster;
        this.seed = seed;
        random = new SplittableRandom(~seed);
    }

    /** Returns the cluster size for a seed. Large clusters are rare because they are slow to simulate. */
    static int sizeOf(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed * 31);
        final int[] sizes = seed % 100 == 0 ? new int[]{64, 65, 130} : new int[]{1, 2, 2, 3, 3, 3, 4, 5, 5, 8, 16};
        return sizes[random.nextInt(sizes.length)];
    }

    void run(final int size)
    {
        configure(size);
        cluster.start(size);
        for (int i = random.nextInt(3); i > 0; i--)
        {
            subscribers.add(new PollingSubscriber(cluster, anyNode(), oneOf(List.of(PollingSubscriber.Mode.values()))));
        }
        chooseLink();
        if (seed % 9 == 1)
        {
            cluster.network().dropRelayed(size / 2, Duration.ofSeconds(20));
        }

        final List<IntConsumer> faults = allFaults().stream().filter(fault -> chance(0.2)).toList();
        for (int step = random.nextInt(10, 30); step > 0; step--)
        {
            final int slot = anySlot();
            if (cluster.node(slot).hasEnded())
            {
                relaunch(slot);
            }
            else if (!faults.isEmpty() && chance(0.4) && cluster.node(slot).node().isRunning())
            {
                oneOf(faults).accept(slot);
            }
            generateTraffic();
            cluster.run(duration(1, 5_000));
        }
    }

    private void configure(final int size)
    {
        if (seed % 3 == 1)
        {
            cluster.zones(2 + (int)(seed % 2));
        }
        if ((size <= 8 ? chance(0.15) : seed % 7 == 0) || FORCES_CERTIFICATES)
        {
            certificates = cluster.useCertificates();
        }
        if (chance(0.1))
        {
            cluster.useJournal(random.nextInt(size));
        }
        if (chance(0.1))
        {
            cluster.option("multicast", "239.1.2.3:7401");
        }
        if (chance(0.3))
        {
            Arrays.stream(Capacity.values()).filter(capacity -> chance(0.3))
                .forEach(capacity -> capacity.shrink(cluster, size));
        }
    }

    private void chooseLink()
    {
        final long delayNs = logUniform(50_000, 40_000_000);
        final double loss = oneOf(List.of(0.0, 0.0, 0.01, 0.05, 0.2));
        if (loss > 0.05)
        {
            cluster.disrupt("loss is heavy", Duration.ZERO);
        }
        cluster.network().link(SimulatedLink.LAN
            .withDelay(delayNs, delayNs + delayNs / oneOf(List.of(1, 20)))
            .withLoss(loss)
            .withDuplication(chance(0.2) ? 0.05 : 0)
            .withReordering(chance(0.2) ? 0.1 : 0, 4 * delayNs)
            .withCorruption(chance(0.2) ? 0.01 : 0));
    }

    private List<IntConsumer> allFaults()
    {
        final NetworkFaults network = cluster.network();
        return List.of(
            slot -> network.partition(faultDuration(), island(slot)),
            slot -> network.partitionOutbound(faultDuration(), island(slot)),
            this::longPartition,
            slot -> network.breakPath(slot, anySlot(), faultDuration()),
            slot -> network.limitMtu(slot, random.nextInt(600, 1_400), faultDuration()),
            slot -> network.limitBandwidth(
                slot, new LinkRate(logUniform(1_000_000, 100_000_000), logUniform(8_000, 500_000)), faultDuration()),
            slot -> network.fillSendBuffer(slot, faultDuration()),
            slot -> network.dropMulticast(slot, faultDuration()),
            this::injectGarbage,
            this::move,
            slot -> cluster.pause(slot, faultDuration()),
            cluster::kill,
            cluster::stop,
            slot -> cluster.kill(0), // Node 0 is the original seed node.
            slot -> churn(),
            slot -> cluster.skewClock(slot, duration(10, 100_000).multipliedBy(chance(0.5) ? 1 : -1), faultDuration()),
            this::blockCallback,
            this::failCallback,
            slot -> cluster.node(slot).joinIn(anyCallback(), otherNode(cluster.node(slot))),
            slot -> subscribers.stream().limit(1).forEach(subscriber -> subscriber.stall(faultDuration())),
            this::overload,
            this::bulkLoad,
            this::churnKeys,
            this::hibernate);
    }

    private void generateTraffic()
    {
        for (int i = random.nextInt(1, 8); i > 0 && !cluster.running().isEmpty(); i--)
        {
            final Application node = anyNode();
            switch (random.nextInt(8))
            {
                case 0, 1, 2 -> node.publish(logUniform(1, 20), logUniform(10, 1_000));
                case 3 -> node.publish(1, logUniform(1_000, 20_000));
                case 4, 5 -> put(node, "key-" + random.nextInt(KEYS), logUniform(10, 1_500));
                case 6 -> node.remove("key-" + random.nextInt(KEYS));
                default -> node.request(otherNode(node), oneOf(List.of(Responder.values())), logUniform(10, 5_000));
            }
        }
    }

    private void put(final Application node, final String key, final int length)
    {
        switch (random.nextInt(8))
        {
            case 0 -> node.put(key, length, duration(10, 10_000));
            case 1 -> node.put(key, length, ofDays(365));
            case 2, 3 -> node.putEphemeral(key, length);
            default -> node.put(key, length);
        }
    }

    private void relaunch(final int slot)
    {
        if (certificates != null && chance(0.3))
        {
            certificates.revokeSpare(slot);
            certificates.renew((slot + 1) % cluster.size());
        }
        (chance(0.5) ? cluster.restart(slot) : cluster.replace(slot)).publish(random.nextInt(3), 100);
    }

    /** Partitions the cluster for minutes, sometimes for hours, and rarely for days. */
    private void longPartition(final int slot)
    {
        final int maxNodeMinutes = chance(0.01) ? 10_000 : chance(0.2) ? 500 : 30;
        final Duration duration = ofMinutes(random.nextInt(maxNodeMinutes)).dividedBy(cluster.size());
        cluster.network().partition(duration, island(slot));
        generateTraffic();
        cluster.run(duration);
    }

    /**
     * Changes a node's address, unless another running node has already changed its address. Both nodes would keep
     * advertising their old addresses and could not find each other.
     */
    private void move(final int slot)
    {
        if (cluster.running().stream().noneMatch(Application::hasMoved))
        {
            cluster.move(slot);
        }
    }

    private void churn()
    {
        for (int i = chance(0.03) ? random.nextInt(100, 300) : random.nextInt(1, 6); i > 0; i--)
        {
            final int slot = anySlot();
            cluster.kill(slot);
            if (cluster.node(slot).hasEnded())
            {
                cluster.replace(slot).publish(1, 100);
            }
            cluster.run(duration(100, 3_000));
        }
    }

    private void blockCallback(final int slot)
    {
        final Application.Callback callback = anyCallback();
        final Duration duration = faultDuration();
        cluster.log("the next " + callback + " of " + cluster.node(slot) + " blocks for " + duration);
        cluster.node(slot).block(callback, duration);
    }

    private void failCallback(final int slot)
    {
        final Application.Callback callback = anyCallback();
        final List<Function<String, Throwable>> types =
            List.of(IllegalStateException::new, IOException::new, StackOverflowError::new);
        cluster.log("the next " + callback + " of " + cluster.node(slot) + " throws");
        cluster.node(slot).fail(callback, oneOf(types));
    }

    private void overload(final int slot)
    {
        final int count = logUniform(50, 3_000) / cluster.size() + 1;
        cluster.disrupt(cluster.node(slot) + " publishes " + count + " messages of 20 kB", Duration.ZERO);
        cluster.node(slot).publish(count, 20_000);
    }

    private void bulkLoad(final int slot)
    {
        final int count = logUniform(50, 6_000) / cluster.size() + 1;
        cluster.disrupt(cluster.node(slot) + " puts " + count + " values of 1 kB", Duration.ZERO);
        IntStream.range(0, count).forEach(i -> cluster.node(slot).put("bulk-" + slot + "-" + i, 1_000));
    }

    private void churnKeys(final int slot)
    {
        final int count = logUniform(200, 12_000) / cluster.size() + 1;
        cluster.disrupt(cluster.node(slot) + " puts and removes " + count + " keys", Duration.ZERO);
        cluster.node(slot).churnKeys(count);
    }

    /**
     * Suspends all nodes for days, which takes no time to simulate. The nodes may resume in a partition. The total is
     * limited to the period for which the tables remember removals.
     */
    private void hibernate(final int slot)
    {
        final Duration duration = ofHours(random.nextInt(2, 14 * 24));
        if (cluster.nowNs() + duration.toNanos() < ofDays(22).toNanos())
        {
            if (chance(0.5))
            {
                cluster.network().partition(duration.plus(faultDuration()), island(slot));
            }
            IntStream.range(0, cluster.size()).forEach(other -> cluster.pause(other, duration));
            cluster.run(duration);
        }
    }

    private void injectGarbage(final int slot)
    {
        for (int i = 0; i < 50; i++)
        {
            final byte[] datagram = new byte[logUniform(1, 9_000)];
            random.nextBytes(datagram);
            cluster.network().inject(anySlot(), slot, datagram);
        }
    }

    private int[] island(final int slot)
    {
        final double share = chance(0.5) ? 0 : 0.4;
        return IntStream.range(0, cluster.size()).filter(other -> other == slot || chance(share)).toArray();
    }

    private Application.Callback anyCallback()
    {
        return oneOf(List.of(Application.Callback.values()));
    }

    private Application anyNode()
    {
        return oneOf(cluster.running());
    }

    /** Returns another running node, or the given node if it is the only one. */
    private Application otherNode(final Application node)
    {
        final List<Application> others = cluster.running().stream().filter(other -> other != node).toList();
        return others.isEmpty() ? node : oneOf(others);
    }

    private int anySlot()
    {
        return random.nextInt(cluster.size());
    }

    private Duration faultDuration()
    {
        return duration(200, 40_000);
    }

    private Duration duration(final int minMs, final int maxMs)
    {
        return ofMillis(logUniform(minMs, maxMs));
    }

    private int logUniform(final int min, final int max)
    {
        return (int)(min * StrictMath.pow((double)max / min, random.nextDouble()));
    }

    private boolean chance(final double probability)
    {
        return random.nextDouble() < probability;
    }

    private <T> T oneOf(final List<T> values)
    {
        return values.get(random.nextInt(values.size()));
    }
}
