package io.hearsay.internal.scenario.table;

import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.TableClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Tests an expiring write that arrives late at nodes 1 and 2, which have had no contact with its writer. */
class UnknownWriterScenarioTest
{
    private static final long TTL_NS = 40 * SECOND_NS;

    private final SimulatedCluster cluster = new SimulatedCluster(1).link(SimulatedLink.LAN);
    private long deadlineNs;

    @BeforeEach
    void writeDuringPartition()
    {
        cluster.start(3).awaitMembers().run(5 * SECOND_NS);
        cluster.network().group("island", List.of(cluster.node(1).address(), cluster.node(2).address()));
        cluster.network().separate("island", SimulatedNetwork.OTHERS);
        cluster.add().discover(cluster.node(0).address());
        cluster.run(10 * SECOND_NS);
        deadlineNs = cluster.network().nowNs() + TTL_NS;
        new TableClient(cluster, 3).unchecked().put("key", "value", TTL_NS / 1_000);
        cluster.run(SECOND_NS);
        cluster.crash(3);
        cluster.run(10 * SECOND_NS);
        cluster.network().heal();
    }

    @Test
    void shouldReadDeadlineOnOwnClockAndRefuseNothing()
    {
        cluster.runUntil(() -> TableClient.values(cluster.node(1)).containsKey("key"), 3 * SECOND_NS);
        cluster.run(deadlineNs - cluster.network().nowNs() - SECOND_NS);
        assertEquals(Map.of("key", "value"), TableClient.values(cluster.node(1)));

        cluster.run(2 * SECOND_NS);

        assertEquals(Map.of(), TableClient.values(cluster.node(1)));
        final Origin stream = cluster.node(1).agent().state().store.origins().find(cluster.node(3).nodeId());
        assertEquals(0, stream.window.highestRefused());
    }

    @Test
    void shouldKeepWriteIfItsOnlySourceLeaves()
    {
        cluster.runUntil(() -> cluster.node(0).counter(CounterDescriptor.MEMBERS) == 3, 3 * SECOND_NS);

        cluster.leave(0);
        cluster.run(10 * SECOND_NS);

        assertEquals(Map.of("key", "value"), TableClient.values(cluster.node(1)));
    }
}
