package io.hearsay.internal.scenario.scale;

import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.agrona.collections.MutableLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests floods that exhaust the budget of the duty cycle, because the agents run only once per millisecond. */
class WorkBudgetScenarioTest
{
    private static final int LENGTH = 1_000;

    @ParameterizedTest
    @CsvSource({"3, 1, 0, 25", "3, 24, 0, 10", "3, 1, 0.05, 2", "12, 1, 0, 5"})
    void shouldBoundCyclesAndServeEveryClient(
        final int size, final int clientCount, final double loss, final int minMegabytesPerSecond)
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).set(EngineOption.LOG_LENGTH, 4 << 20)
            .rings(1 << 20, 1 << 20).discardMessages().start(size).awaitMembers();
        for (int i = 1; i < clientCount; i++)
        {
            cluster.node(0).attach(new SimulatedClient().rings(1 << 20, 1 << 20).keepsMessages(false));
            cluster.node(1).attach(new SimulatedClient().rings(1 << 16, 1 << 20).keepsMessages(false));
        }
        cluster.link(SimulatedLink.LAN.withLoss(loss)).nodes().forEach((node) -> node.slow(200));
        final List<SimulatedClient> publishers = cluster.node(0).clients();
        final int count = 960 / clientCount;
        publishers.forEach((client) -> IntStream.range(0, count).forEach((i) ->
            assertTrue(client.offer(0, PublicationDescriptor.RELIABLE, new byte[LENGTH]))));

        final MutableLong maxSpent = new MutableLong();
        cluster.runUntil(
            () ->
            {
                cluster.nodes().forEach((node) ->
                    maxSpent.set(Math.max(maxSpent.get(), node.agent().state().env.budget().spent())));
                return cluster.isComplete();
            },
            960L * LENGTH * 1_000 / minMegabytesPerSecond);

        assertTrue(maxSpent.get() < 5 * WorkBudget.CYCLE / 4, "Spent: " + maxSpent);
        assertTrue(loss > 0 || maxSpent.get() > WorkBudget.CYCLE / 2, "No budget was exhausted: " + maxSpent);
    }
}
