package io.hearsay.internal.scenario.scale;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import io.hearsay.internal.simnet.cluster.TableClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks that an agent reports all its deadlines, and no needless ones. */
class DeadlineScenarioTest
{
    @ParameterizedTest
    @Sweep(value = "3, 0", whenLong = {"8, 0", "12, 3"})
    void shouldHaveNoWorkBeforeTheDeadline(final int size, final int zones)
    {
        final SimulatedCluster cluster = new SimulatedCluster(size).auditDeadlines()
            .zones(zones).link(SimulatedLink.LAN.withLoss(0.1)).start(size);
        final TableClient table = new TableClient(cluster, 1).unchecked();
        publish(cluster, table);

        final List<String> others = cluster.nodes().stream().skip(1).map(SimulatedNode::address).toList();
        cluster.network().partition(List.of(cluster.node(0).address()), others);
        publish(cluster, table);
        cluster.run(6 * SECOND_NS);
        cluster.network().heal();
        cluster.crash(2);
        publish(cluster, table);
        cluster.restart(2);
        cluster.discoverAll();
        publish(cluster, table);
        cluster.run(10 * SECOND_NS);

        assertEquals(TableClient.values(cluster.node(1)), TableClient.values(cluster.node(2)));
        assertEquals(TableClient.values(cluster.node(1)), TableClient.values(cluster.node(0)));
    }

    @ParameterizedTest
    @Sweep(value = {"1", "3"}, whenLong = "16")
    void shouldRunFewCyclesWhenIdle(final int size)
    {
        final SimulatedCluster cluster = new SimulatedCluster(size).start(size);
        publish(cluster, new TableClient(cluster, 0));
        cluster.run(3 * SECOND_NS);
        final long before = cluster.node(0).cycleCount();

        cluster.run(10 * SECOND_NS);

        final long perSecond = (cluster.node(0).cycleCount() - before) / 10;
        assertTrue(perSecond <= 30 + 3 * size, perSecond + " cycles per second");
    }

    @Test
    void shouldNeitherSpinNorRunEmptyCyclesForADelayedAck()
    {
        final SimulatedCluster cluster = new SimulatedCluster(2).auditDeadlines().start(2);
        final SimulatedNode receiver = cluster.node(1);
        final int count = 200;
        cluster.run(3 * SECOND_NS);
        final long before = receiver.cycleCount();

        for (int i = 0; i < count; i++)
        {
            assertTrue(cluster.node(0).client().offer("message"));
            cluster.run(ProtocolParameters.ACK_DELAY_NS / 3);
        }

        final long cycles = receiver.cycleCount() - before;
        assertTrue(cycles <= count * 3 / 2, cycles + " cycles");
        cluster.runUntil(cluster.node(0).client()::isConfirmed, 2 * MS_NS);
    }

    @Test
    void shouldSleepUntilAnImminentAck()
    {
        final SimulatedCluster cluster = new SimulatedCluster(2).start(2);
        cluster.run(3 * SECOND_NS);

        for (int i = 0; i < 500; i++)
        {
            assertTrue(i % 10 != 0 || cluster.node(0).client().offer("message"));
            cluster.run(CycleClock.MIN_SLEEP_NS / 4);
            final long sleepNs = cluster.node(1).agent().prepareSleep();
            assertTrue(sleepNs == 0 || sleepNs >= CycleClock.MIN_SLEEP_NS, "The agent spins for " + sleepNs + " ns");
        }
    }

    @Test
    void shouldSleepWhileADeliveryRingIsFull()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).auditDeadlines().start(3);
        final SimulatedClient stalled =
            cluster.node(0).attach(new SimulatedClient().rings(65_536, 65_536).rate(0));
        for (int i = 0; i < 100; i++)
        {
            assertTrue(cluster.node(1).client().offer("x".repeat(1_000)));
            cluster.run(MS_NS);
        }

        assertSleeps(cluster);
        stalled.rate(SimulatedClient.UNLIMITED);
        cluster.runUntil(() -> stalled.receivedCount() == 100, 10 * MS_NS);
    }

    @Test
    void shouldSleepWhileAClaimIsOpen()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).auditDeadlines().start(3);
        final SimulatedClient client = cluster.node(0).client();
        final int index = client.publication().tryClaim(PublicationDescriptor.MESSAGE_TYPE_ID, 64);
        assertTrue(client.offer("after the claim"));

        assertSleeps(cluster);
        client.publication().abort(index);
        cluster.runUntil(() -> cluster.node(1).client().receivedCount() == 1, 10 * MS_NS);
    }

    private static void assertSleeps(final SimulatedCluster cluster)
    {
        cluster.run(3 * SECOND_NS);
        final long before = cluster.node(0).cycleCount();
        cluster.run(3 * SECOND_NS);
        final long perSecond = (cluster.node(0).cycleCount() - before) / 3;
        assertTrue(perSecond <= 40, perSecond + " cycles per second");
    }

    @Test
    void shouldSyncLessOftenUntilSomethingChanges()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).start(3);
        cluster.run(10 * SECOND_NS);

        assertEquals(10, syncsDuring(cluster, 10 * SECOND_NS), 1);
        assertTrue(cluster.node(1).client().offer("message"));
        assertEquals(10, syncsDuring(cluster, 2 * SECOND_NS), 1);
    }

    private static double syncsDuring(final SimulatedCluster cluster, final long durationNs)
    {
        final long before = cluster.node(0).counter(CounterDescriptor.PERIODIC_SYNCS_SENT);
        cluster.run(durationNs);
        return cluster.node(0).counter(CounterDescriptor.PERIODIC_SYNCS_SENT) - before;
    }

    private static void publish(final SimulatedCluster cluster, final TableClient table)
    {
        for (int i = 0; i < 20; i++)
        {
            assertTrue(cluster.node(1 % cluster.nodes().size()).client().offer("message"));
            assertTrue(table.put("key " + i, "" + cluster.network().nowNs()));
            cluster.run(70 * MS_NS);
        }
    }
}
