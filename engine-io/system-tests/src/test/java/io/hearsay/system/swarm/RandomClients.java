package io.hearsay.system.swarm;

import java.util.List;
import java.util.function.IntConsumer;

import io.hearsay.system.check.ClientHistory.Mode;

/**
 * Starts, pauses, closes and kills clients beside the steps of a random scenario. It has its own dice and takes no
 * time, so it does not change those steps.
 */
final class RandomClients
{
    private static final int MAX_EVENTS = 30;
    private static final int MAX_CLIENTS_PER_SLOT = 3;

    private final Cluster cluster;
    private final Dice dice;
    private final boolean isEnabled;
    private List<Integer> slots;

    /** Decides whether the run has clients. The cluster must have its options, but no nodes yet. */
    RandomClients(final Cluster cluster, final long seed)
    {
        this.cluster = cluster;
        dice = new Dice(seed * 41);
        isEnabled = dice.chance(0.4) && !Capacity.CLIENTS.isShrunk(cluster);
        if (isEnabled)
        {
            cluster.useClients();
        }
    }

    void start()
    {
        if (isEnabled)
        {
            slots = List.of(dice.below(cluster.size()), dice.below(cluster.size()));
            slots.forEach(this::startClient);
            scheduleEvents(MAX_EVENTS);
        }
    }

    /** Sometimes restarts an engine that has clients, which the steps of most scenarios do not. */
    void finish()
    {
        if (!isEnabled || dice.chance(0.5) || !cluster.node(slots.get(0)).node().isRunning())
        {
            return;
        }

        final int slot = slots.get(0);
        dice.<IntConsumer>oneOf(List.of(cluster::stop, cluster::kill)).accept(slot);
        if (cluster.runUntil(cluster.node(slot)::hasEnded))
        {
            startClient(slot);
            cluster.run(dice.duration(10, 15_000));
            cluster.restart(slot);
            cluster.run(dice.duration(100, 3_000));
        }
    }

    private void scheduleEvents(final int count)
    {
        cluster.schedule(dice.duration(200, 6_000), () ->
        {
            if (count > 0 && !cluster.isFinishing())
            {
                runEvent(dice.oneOf(slots));
                scheduleEvents(count - 1);
            }
        });
    }

    private void runEvent(final int slot)
    {
        final List<ClientProcess> clients = cluster.machine(slot).runningClients();
        if (cluster.isHibernating())
        {
            return;
        }
        if (dice.below(MAX_CLIENTS_PER_SLOT) >= clients.size())
        {
            startClient(slot);
            return;
        }

        final ClientProcess client = dice.oneOf(clients);
        switch (dice.below(client.isEmbedded() ? 3 : 5))
        {
            case 0 -> client.pause(dice.duration(10, 5_000));
            case 1 -> client.pause(dice.duration(8_000, 20_000));
            case 2 -> client.close();
            default -> client.kill();
        }
    }

    private void startClient(final int slot)
    {
        final Mode mode = dice.oneOf(List.of(Mode.TYPED, Mode.TYPED, Mode.REATTACHING, Mode.DEFAULT, Mode.EMBEDDED));
        final Application owner = cluster.node(slot);
        if (mode != Mode.EMBEDDED || owner.node().isRunning() && !owner.host().isSuspended())
        {
            cluster.startClient(slot, mode);
        }
    }
}
