package io.hearsay.internal.scenario.scale;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks the latency and the number of redundant copies when one message is broadcast to 300 members.
 */
@Tag("long")
class HundredsOfNodesScenarioTest
{
    private static final int NODES = 300;
    private static final long ROUND_TRIP_NS = 10 * MS_NS;

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.05})
    void shouldReachAllNodesWithFewRedundantCopies(final double loss)
    {
        final SimulatedCluster cluster = new SimulatedCluster(1_000)
            .link(SimulatedLink.LAN.withDelay(5 * MS_NS, 5 * MS_NS + 500_000).withLoss(loss))
            .busyCycle(100_000)
            .set(EngineOption.LOG_LENGTH, 1 << 19).set(EngineOption.MAX_ORIGINS, 4 * NODES)
            .statusRows(0).start(NODES);
        final long copiesBefore = cluster.awaitMembers().sum(CounterDescriptor.PAYLOAD_COPIES);
        cluster.node(0).client().offer("to all");

        long elapsedNs = 0;
        while (cluster.sum(CounterDescriptor.MESSAGES_DELIVERED) < NODES - 1)
        {
            cluster.run(MS_NS);
            elapsedNs += MS_NS;
            assertTrue(elapsedNs <= 30 * ROUND_TRIP_NS, "The message did not reach all nodes within 30 round trips");
        }

        cluster.run(200 * MS_NS);
        final double copies = (double)(cluster.sum(CounterDescriptor.PAYLOAD_COPIES) - copiesBefore) / (NODES - 1);
        assertTrue(copies <= 1.35, "Copies per node: " + copies + " in " + elapsedNs / MS_NS + " ms");
        cluster.assertNoErrors();
    }
}
