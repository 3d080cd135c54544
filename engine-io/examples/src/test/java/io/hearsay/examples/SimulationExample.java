package io.hearsay.examples;

import java.util.List;

import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;

/**
 * Injects faults into a simulated cluster. Shown in SIMULATION.md.
 */
final class SimulationExample
{
    private SimulationExample()
    {
    }

    static void run()
    {
        // begin
        final SimulatedCluster cluster = new SimulatedCluster(42) // The same seed reproduces the same run.
            .link(SimulatedLink.LAN.withTailedDelay(50_000, 20_000_000, 1.5).withLoss(0.05))
            .start(5); // Starts five nodes with one client each.
        cluster.node(3).slow(20); // This node's duty cycles take 20 times as long.
        cluster.node(4).clock().driftPpm(200).jumpUs(-3_000_000); // This node's clock drifts and steps back.
        cluster.network().group("island", List.of(cluster.node(0).address()));
        cluster.network().separate("island", SimulatedNetwork.OTHERS);
        cluster.node(0).client().offer("hello");
        cluster.run(1_000_000_000L); // Runs for one second of virtual time.
        cluster.settle(10_000_000_000L); // Heals the network and fails if a message remains undelivered.
        // end
    }
}
