package io.hearsay.examples;

import java.util.List;

import io.hearsay.internal.core.sim.SimulatedCluster;
import io.hearsay.internal.core.sim.SimulatedLink;
import io.hearsay.internal.core.sim.SimulatedNetwork;

/**
 * The example of SIMULATION.md; {@link ExamplesTest} compares and runs it.
 */
final class SimulationExample
{
    private SimulationExample()
    {
    }

    static void run()
    {
        // begin
        final SimulatedCluster cluster = new SimulatedCluster(42) // the seed: the same number, the same day
            .link(SimulatedLink.LAN.withTailedDelay(50_000, 20_000_000, 1.5).withLoss(0.05))
            .start(5); // each with a client, all known to each other
        cluster.node(3).slow(20); // duty cycles take 20 times as long
        cluster.node(4).clock().driftPpm(200).jumpUs(-3_000_000); // a bad clock
        cluster.network().group("island", List.of(cluster.node(0).address()));
        cluster.network().separate("island", SimulatedNetwork.OTHERS);
        cluster.node(0).client().offer("hello");
        cluster.run(1_000_000_000L); // a second of virtual time
        cluster.settle(10_000_000_000L); // heals; fails if anything is owed or does not add up
        // end
    }
}
