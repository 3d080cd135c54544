package io.hearsay.internal.scenario.table;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import io.hearsay.internal.simnet.cluster.TableClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies that the duty cycles stay short while a table is loaded, overwritten and copied to a new node. */
class TableBudgetScenarioTest
{
    private static final int MAX_CYCLE_WORK = 256 * 1024;

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(ints = {3_000, 30_000})
    void shouldBoundTheDutyCycleWhateverTheSizeOfTheTable(final int count)
    {
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .set(EngineOption.TABLE_LENGTH, EngineOption.TABLE_LENGTH.defaultValue()).start(2);
        cluster.run(300 * MS_NS);
        final TableClient client = new TableClient(cluster, 0).unchecked();
        for (int i = 0; i < 2 * count + 5_000; i++)
        {
            while (!client.put("key " + (i < count ? i : i % 1_000), "v".repeat(100)))
            {
                cluster.run(MS_NS);
            }
        }
        cluster.runUntil(client::isConfirmed, 20 * SECOND_NS);
        final SimulatedNode joiner = cluster.add();
        cluster.discoverAll();
        cluster.runUntil(() -> joiner.agent().state().table.valueCount() == count, 20 * SECOND_NS);

        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(count, TableClient.values(node).size());
            assertTrue(node.maxCycleWork() <= MAX_CYCLE_WORK, node.address() + " spent " + node.maxCycleWork());
        }
        cluster.assertNoErrors();
    }
}
