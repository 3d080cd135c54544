package io.hearsay.internal.status;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.counters.LatencyHistogramDescriptor;
import io.hearsay.internal.core.counters.StatusDescriptor;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that the status tables and histograms of simulated nodes reflect the events in the cluster.
 */
class StatusScenarioTest
{
    private static final int ROWS = SimulatedNode.STATUS_ROWS;

    private final SimulatedCluster cluster = new SimulatedCluster(3);

    private static List<StatusRow> rows(final SimulatedNode node, final CounterScope scope)
    {
        final UnsafeBuffer table = new UnsafeBuffer(
            node.status(), StatusDescriptor.tableOffset(scope, ROWS, ROWS), StatusDescriptor.tableLength(scope, ROWS));
        return new StatusTableReader(table, scope, ROWS).read();
    }

    private static LatencySnapshot latency(final SimulatedNode node, final LatencyDescriptor descriptor)
    {
        return LatencySnapshot.read(new UnsafeBuffer(
            node.status(),
            StatusDescriptor.histogramOffset(descriptor.ordinal(), ROWS, ROWS),
            LatencyHistogramDescriptor.LENGTH));
    }

    private static StatusRow peer(final SimulatedNode node, final SimulatedNode peer)
    {
        return rows(node, CounterScope.PEER).stream()
            .filter(row -> row.label().equals(peer.address())).findFirst().orElseThrow();
    }

    private static StatusRow origin(final SimulatedNode node, final SimulatedNode origin)
    {
        return rows(node, CounterScope.ORIGIN).stream()
            .filter(row -> row.key() == origin.nodeId()).findFirst().orElseThrow();
    }

    @Test
    void shouldReportMemberStates()
    {
        cluster.start(4).run(1_000 * MS_NS);
        assertEquals(
            Map.of("node-0", 1L, "node-1", 1L, "node-2", 1L, "node-3", 1L), memberStates(cluster.node(0)));

        cluster.stop(3);
        cluster.crash(2);
        cluster.run(4_000 * MS_NS);
        assertEquals(Map.of("node-0", 1L, "node-1", 1L, "node-2", 2L, "node-3", 3L), memberStates(cluster.node(0)));
        cluster.run(1_100 * MS_NS);
        assertEquals(Map.of("node-0", 1L, "node-1", 1L, "node-2", 4L, "node-3", 3L), memberStates(cluster.node(0)));
    }

    private static Map<String, Long> memberStates(final SimulatedNode node)
    {
        return rows(node, CounterScope.MEMBER).stream()
            .collect(Collectors.toMap(StatusRow::label, row -> row.get(CounterDescriptor.MEMBER_STATE)));
    }

    @Test
    void shouldReportPeerTraffic()
    {
        cluster.start(3).run(500 * MS_NS);
        for (int i = 0; i < 10; i++)
        {
            cluster.node(0).client().offer("message " + i);
            cluster.run(5 * MS_NS);
        }
        cluster.run(CycleClock.HOUSEKEEPING_NS + MS_NS);

        final StatusRow peer = peer(cluster.node(1), cluster.node(0));
        assertEquals(2, rows(cluster.node(1), CounterScope.PEER).size());
        assertEquals(cluster.node(0).nodeId(), peer.key());
        assertTrue(peer.is(CounterDescriptor.PEER_LIVE));
        assertEquals(0, peer(cluster.node(0), cluster.node(1)).get(CounterDescriptor.PEER_LAG));
        assertTrue(peer(cluster.node(0), cluster.node(1)).get(CounterDescriptor.PEER_RTT) > 0);
    }

    @Test
    void shouldReportFailedAndUncontactedPeers()
    {
        cluster.start(3).run(500 * MS_NS);
        cluster.crash(2);
        for (int i = 0; i < 10; i++)
        {
            cluster.node(0).client().offer("message " + i);
            cluster.run(400 * MS_NS);
        }
        cluster.run(10_000 * MS_NS);

        final StatusRow dead = peer(cluster.node(0), cluster.node(2));
        assertFalse(dead.is(CounterDescriptor.PEER_LIVE));
        assertTrue(peer(cluster.node(0), cluster.node(1)).is(CounterDescriptor.PEER_LIVE));

        final SimulatedNode late = cluster.add();
        late.agent().discovered(new String[]{cluster.node(0).address(), cluster.node(2).address(), "10.9.9.9:1"});
        cluster.run(3_000 * MS_NS);
        assertEquals(0, peer(late, cluster.node(2)).key(), "The node ID is unknown before first contact");
        assertTrue(rows(late, CounterScope.PEER).stream().anyMatch(row -> row.label().equals("10.9.9.9:1")));
        late.agent().discovered(new String[]{cluster.node(0).address()});
        cluster.run(100 * MS_NS);
        assertTrue(rows(late, CounterScope.PEER).stream()
            .noneMatch(row -> row.label().equals("10.9.9.9:1")), "The row is removed with its address");
    }

    @Test
    void shouldReportOriginProgress()
    {
        cluster.start(3).run(2_000 * MS_NS);
        for (int i = 0; i < 5; i++)
        {
            cluster.node(0).client().offer("message " + i);
            cluster.run(5 * MS_NS);
        }
        cluster.run(500 * MS_NS);

        final StatusRow local = origin(cluster.node(0), cluster.node(0));
        assertEquals("local", local.label());
        assertEquals(6, local.get(CounterDescriptor.ORIGIN_CONTIGUOUS), "including the member entry");
        final StatusRow origin = origin(cluster.node(1), cluster.node(0));
        assertEquals("", origin.label());
        assertEquals(6, origin.get(CounterDescriptor.ORIGIN_CONTIGUOUS));
        assertEquals(0, origin.get(CounterDescriptor.ORIGIN_MISSING));
        assertEquals(0, origin.get(CounterDescriptor.ORIGIN_LOST));
    }

    @Test
    void shouldExcludeReplayedMessagesFromLatency()
    {
        cluster.start(3).run(2_000 * MS_NS);
        for (int i = 0; i < 5; i++)
        {
            cluster.node(0).client().offer("message " + i);
            cluster.run(5 * MS_NS);
        }
        cluster.run(1_000 * MS_NS);
        assertEquals(5, latency(cluster.node(1), LatencyDescriptor.PUBLISH_TO_DELIVER).count());

        final SimulatedClient late =
            cluster.node(1).attach(new SimulatedClient().retained(true));
        cluster.run(100 * MS_NS);
        assertEquals(5, late.messages().size());
        assertEquals(5, latency(cluster.node(1), LatencyDescriptor.PUBLISH_TO_DELIVER).count());

        cluster.node(0).client().offer("one more");
        cluster.run(100 * MS_NS);
        assertEquals(6, late.messages().size());
        assertEquals(
            7, latency(cluster.node(1), LatencyDescriptor.PUBLISH_TO_DELIVER).count(), "Both clients record a sample");
    }

    @Test
    void shouldReportClientProgress()
    {
        cluster.start(2);
        final SimulatedClient reader = cluster.node(1).attach(new SimulatedClient());
        cluster.run(500 * MS_NS);
        assertEquals(List.of(1L, 2L), rows(cluster.node(1), CounterScope.CLIENT).stream().map(StatusRow::key).toList());

        for (int i = 0; i < 10; i++)
        {
            cluster.node(0).client().offer("message " + i);
        }
        cluster.run(100 * MS_NS);
        final StatusRow client = rows(cluster.node(1), CounterScope.CLIENT).get(1);
        assertEquals(10, client.get(CounterDescriptor.CLIENT_DELIVERED));
        assertEquals(0, client.get(CounterDescriptor.CLIENT_LAG));

        cluster.node(1).agent().detach(reader.id());
        cluster.run(100 * MS_NS);
        assertEquals(List.of(1L), rows(cluster.node(1), CounterScope.CLIENT).stream().map(StatusRow::key).toList());
    }

    @Test
    void shouldRecordDeliveryLatency()
    {
        cluster.start(2).run(500 * MS_NS);
        for (int i = 0; i < 20; i++)
        {
            cluster.node(0).client().offer("message " + i);
            cluster.run(5 * MS_NS);
        }
        cluster.run(100 * MS_NS);

        final LatencySnapshot delivery = latency(cluster.node(1), LatencyDescriptor.PUBLISH_TO_DELIVER);
        assertEquals(20, delivery.count() + delivery.negativeCount());
        assertEquals(
            0, latency(cluster.node(0), LatencyDescriptor.PUBLISH_TO_DELIVER).count(), "Local messages are not timed");
    }

    @Test
    void shouldRecordHopLatency()
    {
        cluster.start(2).run(500 * MS_NS);
        cluster.node(0).client().offer("message");
        cluster.run(500 * MS_NS);

        final LatencySnapshot hop = latency(cluster.node(1), LatencyDescriptor.HOP);
        assertTrue(hop.count() > 0);
        assertEquals(
            cluster.node(1).counter(CounterDescriptor.PACKETS_RECEIVED) -
                cluster.node(1).counter(CounterDescriptor.REJECTED_MISDIRECTED),
            hop.count() + hop.negativeCount());
    }
}
