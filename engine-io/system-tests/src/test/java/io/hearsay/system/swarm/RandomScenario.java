package io.hearsay.system.swarm;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.check.Fault;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;

/** A cluster, a workload and a sequence of severe, overlapping faults that all follow from one seed. */
final class RandomScenario
{
    /** Makes every seed use certificates. */
    static final boolean FORCES_CERTIFICATES = Boolean.getBoolean("swarm.certificates");
    private static final int KEYS = 30;
    private static final List<Subscriber.Mode> CLIENT_MODES =
        List.of(Subscriber.Mode.POLLING, Subscriber.Mode.POLLING, Subscriber.Mode.SKIPPING);

    private final Cluster cluster;
    private final Dice dice;
    /** Chooses how the cluster is used, without changing the faults that the seed selects. */
    private final Dice usage;
    private final Dice forgery;
    private final Dice moves;
    private final Dice oneWay;
    private final Dice tables;
    private final List<PollingSubscriber> subscribers = new ArrayList<>();
    private final long seed;
    private Certificates certificates;
    private boolean hasViolator;
    private int deletionCount;

    RandomScenario(final Cluster cluster, final long seed)
    {
        this.cluster = cluster;
        this.seed = seed;
        dice = new Dice(~seed);
        usage = new Dice(seed * 37);
        forgery = new Dice(seed * 41);
        moves = new Dice(seed * 43);
        oneWay = new Dice(seed * 47);
        tables = new Dice(seed * 53);
    }

    void run(final int size)
    {
        configure(size);
        final RandomClients clients = new RandomClients(cluster, seed);
        final DurabilityFaults durability = new DurabilityFaults(cluster, seed);
        cluster.start(size);
        for (int i = dice.below(3); i > 0; i--)
        {
            subscribers.add(new PollingSubscriber(cluster, anyNode(), dice.oneOf(CLIENT_MODES)));
        }
        if (usage.chance(0.3))
        {
            AttachedNode.attach(cluster, usage.oneOf(cluster.running()));
        }
        clients.start();
        chooseLink();
        if (seed % 9 == 1)
        {
            cluster.network().dropRelayed(size / 2, Duration.ofSeconds(20));
        }

        final List<IntConsumer> faults = allFaults().stream().filter(fault -> dice.chance(0.2)).toList();
        final boolean hasOneWayFaults = oneWay.chance(0.25);
        for (int step = dice.between(10, 30); step > 0; step--)
        {
            final int slot = anySlot();
            if (cluster.node(slot).hasEnded())
            {
                relaunch(slot);
            }
            else if (!faults.isEmpty() && dice.chance(0.4) && cluster.node(slot).node().isRunning())
            {
                dice.oneOf(faults).accept(slot);
            }
            if (hasOneWayFaults && oneWay.chance(0.15))
            {
                injectOneWayFault(oneWay.below(cluster.size()));
            }
            durability.inject();
            forgeBatches();
            generateTraffic();
            loadTables();
            cluster.run(dice.duration(1, 5_000));
        }
        clients.finish();
    }

    private void configure(final int size)
    {
        if (usage.chance(0.2))
        {
            cluster.minMembers(size / 2 + 1);
        }
        if (seed % 3 == 1)
        {
            cluster.zones(2 + (int)(seed % 2));
        }
        if ((size <= 8 ? dice.chance(0.15) : seed % 7 == 0) || FORCES_CERTIFICATES)
        {
            certificates = cluster.useCertificates();
            if (seed % 4 == 1)
            {
                certificates.shareIdentity();
            }
            hasViolator = seed % 2 == 0;
            if (hasViolator)
            {
                certificates.useRulesExceptIn(size - 1);
            }
        }
        if (dice.chance(0.1))
        {
            cluster.useJournal(dice.below(size));
        }
        if (dice.chance(0.1) && certificates == null)
        {
            cluster.option("multicast", "239.1.2.3:7401");
        }
        if (dice.chance(0.3))
        {
            Arrays.stream(Capacity.values()).filter(capacity -> dice.chance(0.3))
                .forEach(capacity -> capacity.shrink(cluster, size));
        }
    }

    private void chooseLink()
    {
        final long delayNs = dice.logUniform(50_000, 40_000_000);
        final double loss = dice.oneOf(List.of(0.0, 0.0, 0.01, 0.05, 0.2));
        cluster.network().link(SimulatedLink.LAN
            .withDelay(delayNs, delayNs + delayNs / dice.oneOf(List.of(1, 20)))
            .withLoss(loss)
            .withDuplication(dice.chance(0.2) ? 0.05 : 0)
            .withReordering(dice.chance(0.2) ? 0.1 : 0, 4 * delayNs)
            .withCorruption(dice.chance(0.2) ? 0.01 : 0));
    }

    private List<IntConsumer> allFaults()
    {
        final NetworkFaults network = cluster.network();
        return List.of(
            slot -> network.partition(faultDuration(), island(slot, dice)),
            slot -> network.partitionOutbound(faultDuration(), island(slot, dice)),
            this::longPartition,
            slot -> network.breakPath(slot, anySlot(), faultDuration()),
            slot -> network.limitMtu(slot, dice.between(600, 1_400), faultDuration()),
            slot -> network.limitBandwidth(
                slot, new LinkRate(dice.logUniform(1_000_000, 100_000_000), dice.logUniform(8_000, 500_000)),
                faultDuration()),
            slot -> network.fillSendBuffer(slot, faultDuration()),
            slot -> network.dropMulticast(slot, faultDuration()),
            this::injectGarbage,
            this::move,
            slot -> cluster.pause(slot, faultDuration()),
            cluster::kill,
            cluster::stop,
            slot -> cluster.kill(0), // Node 0 is the original seed node.
            slot -> churn(),
            slot -> cluster.skewClock(
                slot, dice.duration(10, 100_000).multipliedBy(dice.chance(0.5) ? 1 : -1), faultDuration()),
            this::blockCallback,
            this::failCallback,
            slot -> cluster.node(slot).joinIn(anyCallback(), otherNode(cluster.node(slot))),
            slot -> subscribers.stream().limit(1).forEach(subscriber -> subscriber.stall(faultDuration())),
            this::overload,
            this::bulkLoad,
            this::churnKeys,
            this::hibernate);
    }

    private void injectOneWayFault(final int slot)
    {
        if (!cluster.node(slot).node().isRunning())
        {
            return;
        }

        final Duration duration = oneWay.duration(1_000, 60_000);
        if (oneWay.chance(0.5))
        {
            cluster.network().partitionInbound(duration, island(slot, oneWay));
        }
        else
        {
            final Dice drops = new Dice(oneWay.below(Integer.MAX_VALUE));
            cluster.network().loseOneWay(slot, oneWay.chance(0.5), oneWay.between(50, 98), duration, drops);
        }
    }

    /** Lets the member that violates the rules forge the broadcasts of another member. */
    private void forgeBatches()
    {
        final int slot = cluster.size() - 1;
        if (hasViolator && slot >= 2 && forgery.chance(0.1))
        {
            final int publisher = forgery.below(slot);
            final int victim = (publisher + 1 + forgery.below(slot - 1)) % slot;
            if (IntStream.of(slot, publisher, victim).allMatch(each -> cluster.node(each).node().isRunning()))
            {
                Forger.attack(cluster, slot, publisher, victim);
            }
        }
    }

    private void generateTraffic()
    {
        if (hasViolator && cluster.node(cluster.size() - 1).node().isRunning())
        {
            CertificateScripts.violateRules(cluster, cluster.size() - 1);
        }
        for (int i = dice.between(1, 8); i > 0 && !cluster.running().isEmpty(); i--)
        {
            final Application node = anyNode();
            final Application target = cluster.node(usage.below(cluster.size()));
            IntStream.range(0, usage.below(4)).forEach(ignore -> node.send(target, usage.logUniform(10, 3_000)));
            switch (dice.below(8))
            {
                case 0, 1, 2 -> node.publish(dice.logUniform(1, 20), dice.logUniform(10, 1_000));
                case 3 -> node.publish(1, dice.logUniform(1_000, 20_000));
                case 4, 5 -> put(node, "key-" + dice.below(KEYS), dice.logUniform(10, 1_500));
                case 6 -> removeOrWithdraw(node, "key-" + dice.below(KEYS));
                default -> node.request(
                    otherNode(node), dice.oneOf(List.of(Responder.values())), dice.logUniform(10, 5_000));
            }
        }
    }

    private void loadTables()
    {
        final List<Application> running = cluster.running();
        if (running.size() < 2)
        {
            return;
        }

        final int index = tables.below(running.size());
        final Application first = running.get(index);
        final Application second = running.get((index + tables.between(1, running.size())) % running.size());
        if (tables.chance(0.02))
        {
            second.watchSlowly(cluster, tables.chance(0.5));
            Traffic.busyKeys(cluster, first, tables.duration(2_000, 5_000));
        }
        if (tables.chance(0.015))
        {
            shareKeys(first, second);
        }
    }

    /** Gives many keys two owners. The second owner withdraws, leaves or remains while the faults continue. */
    private void shareKeys(final Application first, final Application second)
    {
        final String prefix = "shared-" + cluster.history().operations.size() + "-";
        final int count = tables.logUniform(100, 6_000) / cluster.size() + 1;
        final List<String> keys = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        final int length = tables.logUniform(100, 2_000);
        cluster.log(first + " and " + second + " own " + count + " values of " + length + " bytes");
        first.putEphemeral(keys, length);
        cluster.run(tables.duration(1, 2_000));
        second.putEphemeral(keys, length);
        cluster.run(tables.duration(1, 2_000));

        final int ending = tables.below(3);
        if (ending == 0)
        {
            cluster.log(second + " withdraws its values");
            second.withdraw(keys);
        }
        else if (ending == 1)
        {
            IntStream.range(0, cluster.size()).filter(slot -> cluster.node(slot) == second).forEach(cluster::stop);
        }
    }

    private void put(final Application node, final String key, final int length)
    {
        switch (dice.below(8))
        {
            case 0 -> node.put(key, length, dice.duration(10, 10_000));
            case 1 -> node.put(key, length, ofDays(365));
            case 2, 3 -> node.putEphemeral(key, length);
            default -> node.put(key, length);
        }
    }

    private void removeOrWithdraw(final Application node, final String key)
    {
        if (deletionCount++ % 2 == 0)
        {
            node.remove(key);
        }
        else
        {
            node.withdraw(key);
        }
    }

    private void relaunch(final int slot)
    {
        if (certificates != null && dice.chance(0.3))
        {
            certificates.revokeSpare(slot);
            certificates.renew((slot + 1) % cluster.size());
        }
        (dice.chance(0.5) ? cluster.restart(slot) : cluster.replace(slot)).publish(dice.below(3), 100);
    }

    /** Partitions the cluster for minutes, sometimes for hours, and rarely for days. */
    private void longPartition(final int slot)
    {
        final int maxNodeMinutes;
        if (dice.chance(0.01))
        {
            maxNodeMinutes = 10_000;
        }
        else if (dice.chance(0.2))
        {
            maxNodeMinutes = 500;
        }
        else
        {
            maxNodeMinutes = 30;
        }
        final Duration duration = ofMinutes(dice.below(maxNodeMinutes)).dividedBy(cluster.size());
        cluster.network().partition(duration, island(slot, dice));
        generateTraffic();
        cluster.run(duration);
    }

    /**
     * Changes the address of a node or of several nodes. Two nodes that each have an outdated address for the other
     * need a common member, so they move only while no other fault can take that member away.
     */
    private void move(final int slot)
    {
        final List<Application> running = cluster.running();
        final Application node = cluster.node(slot);
        if (running.size() > 2 && !cluster.hasFault() && moves.chance(0.5) &&
            running.stream().allMatch(each -> running.stream().allMatch(each::hasCurrentAddressOf)))
        {
            IntStream.range(0, cluster.size())
                .filter(other -> other != slot && cluster.node(other).node().isRunning() && moves.chance(0.7))
                .forEach(cluster::changeAddress);
            cluster.run(Duration.ofSeconds(5));
        }
        else if (running.stream().allMatch(other -> other == node || !other.hasMoved() ||
            node.hasCurrentAddressOf(other)))
        {
            final IntConsumer change = moves.chance(0.3) ? cluster::move : cluster::changeAddress;
            change.accept(slot);
        }
    }

    private void churn()
    {
        for (int i = dice.chance(0.03) ? dice.between(100, 300) : dice.between(1, 6); i > 0; i--)
        {
            final int slot = anySlot();
            cluster.kill(slot);
            if (cluster.node(slot).hasEnded())
            {
                cluster.replace(slot).publish(1, 100);
            }
            cluster.run(dice.duration(100, 3_000));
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
        cluster.node(slot).fail(callback, dice.oneOf(types));
    }

    private void overload(final int slot)
    {
        final int count = dice.logUniform(50, 3_000) / cluster.size() + 1;
        cluster.log(cluster.node(slot) + " publishes " + count + " messages of 20 kB");
        cluster.node(slot).publish(count, 20_000);
    }

    private void bulkLoad(final int slot)
    {
        final int count = dice.logUniform(50, 6_000) / cluster.size() + 1;
        cluster.log(cluster.node(slot) + " puts " + count + " values of 1 kB");
        IntStream.range(0, count).forEach(i -> cluster.node(slot).put("bulk-" + slot + "-" + i, 1_000));
    }

    private void churnKeys(final int slot)
    {
        final int count = dice.logUniform(200, 12_000) / cluster.size() + 1;
        cluster.log(cluster.node(slot) + " puts and removes " + count + " keys");
        cluster.node(slot).churnKeys(count);
    }

    /**
     * Suspends all nodes for days, which takes no time to simulate. The nodes may resume in a partition. The total is
     * limited to the period for which the tables remember removals.
     */
    private void hibernate(final int slot)
    {
        final Duration duration = ofHours(dice.between(2, 14 * 24));
        if (cluster.nowNs() + duration.toNanos() < ofDays(22).toNanos())
        {
            if (dice.chance(0.5))
            {
                cluster.network().partition(duration.plus(faultDuration()), island(slot, dice));
            }
            cluster.hibernate(duration);
        }
    }

    private void injectGarbage(final int slot)
    {
        cluster.inject(Fault.Kind.GARBAGE, slot, "receives garbage", Duration.ZERO);
        for (int i = 0; i < 50; i++)
        {
            final byte[] datagram = dice.bytes(dice.logUniform(1, 9_000));
            cluster.network().inject(anySlot(), slot, datagram);
        }
    }

    private int[] island(final int slot, final Dice source)
    {
        final double share = source.chance(0.5) ? 0 : 0.4;
        return IntStream.range(0, cluster.size()).filter(other -> other == slot || source.chance(share)).toArray();
    }

    private Application.Callback anyCallback()
    {
        return dice.oneOf(List.of(Application.Callback.values()));
    }

    private Application anyNode()
    {
        return dice.oneOf(cluster.running());
    }

    /** Returns another running node, or the given node if it is the only one. */
    private Application otherNode(final Application node)
    {
        final List<Application> others = cluster.running().stream().filter(other -> other != node).toList();
        return others.isEmpty() ? node : dice.oneOf(others);
    }

    private int anySlot()
    {
        return dice.below(cluster.size());
    }

    private Duration faultDuration()
    {
        return dice.duration(200, 40_000);
    }
}
