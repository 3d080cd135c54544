package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives the nodes with journals an {@link UnreliableConsumer}, and overlaps its faults with disk faults and partitions.
 * The choices have their own random stream, so they do not change the other choices of a seed.
 */
final class DurabilityFaults
{
    private static final long SEED_MULTIPLIER = 8_191;

    private final Cluster cluster;
    private final Dice dice;
    private final Map<Application, UnreliableConsumer> consumers = new HashMap<>();
    private final boolean hasDiskFaults;
    private final boolean hasPartitions;

    /** Prepares a cluster that has not started yet. */
    DurabilityFaults(final Cluster cluster, final long seed)
    {
        this.cluster = cluster;
        dice = new Dice(seed * SEED_MULTIPLIER);
        hasDiskFaults = dice.chance(0.5);
        hasPartitions = dice.chance(0.5);
        if (dice.chance(0.7))
        {
            cluster.beforeEachStart(this::addConsumer);
        }
    }

    private void addConsumer(final Application process)
    {
        if (process.node().hasJournal())
        {
            consumers.put(process, new UnreliableConsumer(cluster, process, new Dice(dice.below(Integer.MAX_VALUE))));
        }
    }

    /** Starts any combination of faults at one node. */
    void inject()
    {
        final int slot = dice.below(cluster.size());
        final UnreliableConsumer consumer = consumers.get(cluster.node(slot));
        if (consumer == null || !cluster.node(slot).node().isRunning())
        {
            return;
        }

        if (dice.chance(0.7))
        {
            consumer.fail(dice.chance(0.5) ? 1 : 0.2, duration());
        }
        if (dice.chance(0.2))
        {
            consumer.block(duration());
        }
        if (hasDiskFaults && dice.chance(0.2))
        {
            cluster.fillDisk(slot, duration());
        }
        if (hasDiskFaults && dice.chance(0.2))
        {
            cluster.hangDisk(slot, duration());
        }
        if (hasPartitions && dice.chance(0.3))
        {
            cluster.network().partition(duration(), slot);
        }
    }

    private Duration duration()
    {
        return dice.duration(500, 15_000);
    }
}
