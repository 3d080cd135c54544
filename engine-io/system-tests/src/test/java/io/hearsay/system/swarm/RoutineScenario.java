package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;

import static java.time.Duration.ofSeconds;

/**
 * Ordinary life that follows from one seed: a small cluster with default options and continuous load, which is deployed
 * and scaled, and in which now and then one member is slow, crashes or has trouble with its disk.
 */
final class RoutineScenario
{
    private static final int MAX_SLOTS = 8;

    private final Cluster cluster;
    private final Dice dice;
    /** Chooses how the cluster is used, without changing the faults that the seed selects. */
    private final Dice usage;
    private final RandomClients clients;
    private final DurabilityFaults durability;
    private boolean hasJournals;

    RoutineScenario(final Cluster cluster, final long seed)
    {
        this.cluster = cluster;
        dice = new Dice(~seed);
        usage = new Dice(seed * 37);
        clients = new RandomClients(cluster, seed);
        durability = new DurabilityFaults(cluster, seed);
    }

    void run(final int size)
    {
        hasJournals = dice.chance(0.5);
        if (dice.chance(0.1) || RandomScenario.FORCES_CERTIFICATES)
        {
            cluster.useCertificates();
        }
        cluster.minMembers(usage.chance(0.2) ? 2 : 0);
        cluster.zones(dice.chance(0.2) ? 2 : 0).useJournals(hasJournals ? size : 0).start(size);
        final long delayNs = dice.logUniform(50_000, 5_000_000);
        cluster.network().link(SimulatedLink.LAN.withDelay(delayNs, 2 * delayNs).withLoss(dice.chance(0.3) ? 0.01 : 0));
        Traffic.small(cluster, dice.duration(20, 200));
        Traffic.oneWay(cluster, usage.duration(20, 200));
        if (usage.chance(0.3))
        {
            AttachedNode.attach(cluster, usage.oneOf(cluster.running()));
        }
        clients.start();
        if (usage.chance(0.4)) // A new node needs several round trips to copy this table.
        {
            IntStream.range(0, usage.logUniform(100, 1_500)).forEach(i -> cluster.node(0).put("bulk-" + i, 500));
        }

        // Each run has only some kinds of events, so that a frequent kind cannot hide the effects of the others.
        final List<IntConsumer> events = new ArrayList<>(allEvents());
        events.removeIf(event -> dice.chance(0.7));
        events.add(dice.oneOf(allEvents()));
        final boolean hasBulkTopic = dice.chance(0.4);
        for (int step = dice.between(3, 9); step > 0; step--)
        {
            final Optional<Traffic> bulk = hasBulkTopic && dice.chance(0.5) ? Optional.of(Traffic.bulk(
                cluster, runningSlot(), dice.logUniform(50_000, 3_000_000), dice.logUniform(2_000, 100_000))) :
                Optional.empty();
            durability.inject();
            cluster.run(dice.duration(10, 1_000));
            dice.oneOf(events).accept(runningSlot());
            cluster.run(dice.duration(100, 6_000));
            bulk.ifPresent(Traffic::stop);
        }
        if (usage.chance(0.6))
        {
            deployAfterBurst(runningSlots());
        }
        clients.finish();
    }

    /** Deploys while the first process still has a backlog, possibly for a member that has just returned. */
    private void deployAfterBurst(final List<Integer> slots)
    {
        final Application publisher = cluster.node(slots.get(0));
        final Duration absence = usage.chance(0.4) ? usage.duration(6_000, 8_000) : Duration.ZERO;
        if (!absence.isZero())
        {
            cluster.network().partition(absence, slots.get(1));
        }
        publisher.publish(usage.logUniform(20, 200), 5_000);
        cluster.run(absence.plusMillis(1));
        cluster.awaitListing(publisher, cluster.node(slots.get(1)));
        deploy(slots);
        cluster.run(ofSeconds(1));
    }

    private List<IntConsumer> allEvents()
    {
        final List<IntConsumer> events = new ArrayList<>(List.of(
            slot -> deploy(runningSlots()),
            slot -> deploy(List.of(slot)),
            this::scale,
            slot -> crash(List.of(slot), cluster::kill),
            slot -> cluster.slowListener(
                slot, dice.oneOf(List.of(Subscriber.BULK, Subscriber.EVENTS)), dice.duration(1, 200), faultDuration()),
            slot -> cluster.slowListener(slot, Responder.ECHO.name(), dice.duration(1, 50), faultDuration()),
            slot -> cluster.limitCpu(slot, dice.duration(2, 20), dice.duration(50, 250), faultDuration()),
            slot -> cluster.network().limitBandwidth(
                slot, new LinkRate(dice.logUniform(3_000_000, 50_000_000), 50_000), faultDuration()),
            slot -> cluster.pause(slot, dice.duration(50, 8_000))));
        if (hasJournals)
        {
            events.addAll(List.of(
                this::restartOften,
                slot -> cluster.fillDisk(slot, faultDuration()),
                slot -> cluster.hangDisk(slot, faultDuration()),
                slot -> crash(dice.chance(0.5) ? List.of(slot) : runningSlots(), cluster::losePower)));
        }
        return events;
    }

    /** Replaces processes with one of three strategies, of which only the first waits for readiness between stops. */
    private void deploy(final List<Integer> slots)
    {
        final int strategy = usage.below(cluster.size() < MAX_SLOTS ? 3 : 2);
        for (final int slot : slots)
        {
            final Duration downtime = downtime();
            switch (strategy)
            {
                case 0 -> cluster.redeploy(slot, downtime);
                case 1 -> restartUntilListed(slot, downtime);
                default -> cluster.handOver(slot);
            }
        }
    }

    private void restartUntilListed(final int slot, final Duration downtime)
    {
        cluster.stop(slot);
        if (cluster.runUntil(cluster.node(slot)::hasEnded))
        {
            cluster.run(downtime);
            final Application successor = cluster.restart(slot);
            cluster.running().forEach(process -> cluster.awaitListing(process, successor));
        }
    }

    private void scale(final int slot)
    {
        if (cluster.running().size() > 2 && dice.chance(0.5))
        {
            cluster.scaleDown(slot);
        }
        else if (cluster.size() < MAX_SLOTS)
        {
            if (hasJournals)
            {
                cluster.useJournal(cluster.size());
            }
            cluster.awaitReady(cluster.scaleUp());
        }
    }

    private void restartOften(final int slot)
    {
        for (int i = dice.between(2, 6); i > 0; i--)
        {
            if (dice.chance(0.5))
            {
                cluster.redeploy(slot, downtime());
            }
            else
            {
                crash(List.of(slot), cluster::kill);
            }
            cluster.run(dice.duration(10, 2_000));
        }
    }

    private void crash(final List<Integer> slots, final IntConsumer end)
    {
        slots.forEach(end::accept);
        cluster.run(downtime());
        slots.stream().map(cluster::restart).toList().forEach(cluster::awaitReady);
    }

    private List<Integer> runningSlots()
    {
        return IntStream.range(0, cluster.size()).filter(slot -> cluster.node(slot).node().isRunning())
            .boxed().toList();
    }

    private int runningSlot()
    {
        return dice.oneOf(runningSlots());
    }

    private Duration downtime()
    {
        return dice.duration(20, 8_000);
    }

    private Duration faultDuration()
    {
        return dice.duration(500, 15_000);
    }
}
