package io.hearsay.internal.scenario.table;

import java.util.Set;
import java.util.function.IntPredicate;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.MemoryFootprint;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import io.hearsay.internal.simnet.cluster.TableClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks that a node's memory stays bounded under key churn and member churn. */
@Tag("long")
class TableSoakScenarioTest
{
    private static final int PAIRS_PER_REPLACEMENT = 2_000;
    private static final String SEED = "10.0.0.0:7400";

    private final SimulatedCluster cluster = new SimulatedCluster(1).link(SimulatedLink.LAN);

    @Test
    void shouldUseBoundedMemoryForTenMillionPairsAndFiveThousandReplacements()
    {
        cluster.set(EngineOption.TABLE_LENGTH, EngineOption.TABLE_LENGTH.defaultValue());

        churn(5_000, _ -> false);

        assertTrue(cluster.node(0).agent().state().table.allocatedLength() <= 4 * 1024 * 1024);
    }

    /** The removed keys fill the store, because the vanished members may return. */
    @Test
    void shouldUseBoundedMemoryWhileHostsVanish()
    {
        cluster.set(EngineOption.TABLE_LENGTH, 1024 * 1024);

        churn(5_000, round -> round % 10 == 0);
    }

    private void churn(final int replacements, final IntPredicate isCrash)
    {
        cluster.add().discover(SEED);
        cluster.add().discover(SEED);
        cluster.run(3 * SECOND_NS);
        final TableClient client = new TableClient(cluster, 0).unchecked();
        long halfwayLength = 0;
        for (int round = 0; round < replacements; round++)
        {
            replaceMember(round, isCrash.test(round));
            for (int i = round * PAIRS_PER_REPLACEMENT; i < (round + 1) * PAIRS_PER_REPLACEMENT; i++)
            {
                assertTrue(client.put("session-" + i, "user") && client.remove("session-" + i));
            }
            cluster.runUntil(client::isConfirmed, 10 * SECOND_NS);
            cluster.run(10 * SECOND_NS); // Even a healthy cluster keeps each removed key for up to twice as long.
            if (round == replacements / 2)
            {
                halfwayLength = footprint(client);
            }
        }

        final SimulatedNode seed = cluster.node(0);
        final long finalLength = footprint(client);
        System.out.println("Soak: " + halfwayLength + " bytes halfway, " + finalLength + " bytes at the end, " +
            seed.agent().state().table.allocatedLength() + " of them for the table");
        assertEquals(Set.of("leader"), TableClient.values(seed).keySet());
        assertEquals(TableClient.values(seed), TableClient.values(cluster.node(1)));
        assertEquals(0, seed.counter(CounterDescriptor.RECORDS_REJECTED));
        // Each replacement adds a writer to the version vector, whose own limit ReconciliationTest covers.
        assertTrue(finalLength - halfwayLength < replacements / 2 * 1_024, halfwayLength + " became " + finalLength);
    }

    /** Replaces the second node with one at a new address, which writes a value. */
    private void replaceMember(final int round, final boolean isCrash)
    {
        if (isCrash)
        {
            cluster.crash(1);
            cluster.runUntil(() -> cluster.node(0).counter(CounterDescriptor.MEMBERS) == 1, 10 * SECOND_NS);
        }
        else
        {
            cluster.stop(1);
        }
        final SimulatedNode node = cluster.replace(1, "10.1." + round / 250 + "." + round % 250 + ":7400");
        node.discover(SEED);
        cluster.runUntil(() -> node.agent().state().table.isComplete(), 10 * SECOND_NS);
        final TableClient client = new TableClient(cluster, 1).unchecked();
        client.put("leader", "node " + round);
        cluster.runUntil(client::isConfirmed, 10 * SECOND_NS);
    }

    private long footprint(final TableClient client)
    {
        final SimulatedNode seed = cluster.node(0);
        return new MemoryFootprint()
            .exclude(cluster, client, seed, seed.transport(), seed.protection(), seed.clock(), seed.errors())
            .add(seed.agent()).length();
    }
}
