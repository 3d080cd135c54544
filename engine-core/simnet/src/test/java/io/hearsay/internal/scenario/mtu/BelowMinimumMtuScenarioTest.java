package io.hearsay.internal.scenario.mtu;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests a cluster in which one of four hosts cannot receive datagrams above 972 bytes, which is below the protocol
 * minimum. That host must report the messages that it misses and must not slow down the other hosts.
 */
@Tag("ci")
class BelowMinimumMtuScenarioTest
{
    private static final SimulatedLink LINK = SimulatedLink.LAN.withDelay(400_000, 600_000);
    private static final int HEALTHY = 3;
    private static final int LONG = 1_000;
    private static final int SHORT = 100;
    private static final int EACH = 200;
    private static final long INTERVAL_NS = 50 * MS_NS;

    /** A message that goes missing while the gap timeout is running is covered by the next timeout. */
    private static final long MAX_GAP_DELAY_NS = 2 * ProtocolParameters.GAP_TIMEOUT_NS + SECOND_NS;

    private final SimulatedCluster cluster = new SimulatedCluster(18).link(LINK).start(HEALTHY + 1);
    private final SimulatedNode lowMtuNode = cluster.node(HEALTHY);
    private int delayedCount;

    @Test
    void shouldNotSlowDownHealthyNodes()
    {
        startWithLowMtu();

        publish(EACH, LONG, LONG);

        assertEquals(HEALTHY * EACH, cluster.messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertHealthyNodesNotDelayed();
        cluster.assertNoErrors();
    }

    @Test
    void shouldNotSlowDownHealthyNodesWhenOnlySomeMessagesExceedMtu()
    {
        startWithLowMtu();

        publish(EACH, LONG, SHORT);

        assertEquals(HEALTHY * EACH, cluster.messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertHealthyNodesNotDelayed();
        cluster.run(MAX_GAP_DELAY_NS);
        assertEquals(HEALTHY * EACH / 2, lowMtuNode.client().receivedCount());
        assertEquals(HEALTHY * EACH / 2, lost(lowMtuNode.client()));
        cluster.assertNoErrors();
    }

    @ParameterizedTest
    @ValueSource(ints = {LONG, SHORT})
    void shouldKeepPublishingBeyondLogCapacity(final int oddLength)
    {
        startWithLowMtu();
        final SimulatedClient publisher = cluster.node(0).client();
        final int count = 4_000;

        for (int i = 0; i < count; i++)
        {
            assertTrue(publisher.offer(0, PublicationDescriptor.RELIABLE,
                Traffic.payload(publisher, i, i % 2 == 0 ? LONG : oddLength)));
            if (i % 10 == 9)
            {
                // The publisher may wait while it is still measuring the path MTU.
                final long expected = (HEALTHY - 1) * (i + 1L);
                cluster.runUntil(() -> received() == expected, i < 1_000 ? SECOND_NS : INTERVAL_NS);
                cluster.run(4 * MS_NS);
            }
        }

        setLinksToLowMtuNode(LINK);
        cluster.runUntil(
            () -> lowMtuNode.client().receivedCount() + lost(lowMtuNode.client()) == count, MAX_GAP_DELAY_NS);
        cluster.assertNoErrors();
    }

    @Test
    void shouldReportGapsForMessagesThatExceedMtu()
    {
        startWithLowMtu();
        publish(EACH, LONG, LONG);
        final long endNs = cluster.network().nowNs();

        cluster.runUntil(() -> lost(lowMtuNode.client()) == HEALTHY * EACH, MAX_GAP_DELAY_NS);

        cluster.run(MS_NS);
        assertEquals(0, lowMtuNode.client().receivedCount());
        final long firstNs = lowMtuNode.client().gaps().get(0).atNs();
        assertTrue(firstNs < endNs + SECOND_NS, "The first gap was reported too late, at time (ns) " + firstNs);

        setLinksToLowMtuNode(LINK);
        publish(10, LONG, LONG);
        assertEquals(HEALTHY * 10, lowMtuNode.client().receivedCount());
        assertHealthyNodesNotDelayed();
        cluster.assertNoErrors();
    }

    /**
     * Gives the low-MTU host a high initial RTT, as during process startup, and then a normal RTT with the size limit.
     */
    private void startWithLowMtu()
    {
        setLinksToLowMtuNode(LINK.withDelay(100 * MS_NS, 102 * MS_NS));
        cluster.run(SECOND_NS);
        setLinksToLowMtuNode(LINK.withMaxLength(972));
    }

    /** Until the first loss is detected, the path is merely slow, so its congestion window may delay publishing. */
    private void assertHealthyNodesNotDelayed()
    {
        assertTrue(delayedCount <= 2, "Delayed deliveries between healthy nodes: " + delayedCount);
    }

    private void setLinksToLowMtuNode(final SimulatedLink link)
    {
        for (int i = 0; i < HEALTHY; i++)
        {
            cluster.network().link(cluster.node(i).address(), lowMtuNode.address(), link);
        }
    }

    /** Publishes messages from every healthy node, alternating between two message lengths. */
    private void publish(final int count, final int evenLength, final int oddLength)
    {
        for (int i = 0; i < count; i++)
        {
            final long expected = received() + HEALTHY * (HEALTHY - 1);
            for (int node = 0; node < HEALTHY; node++)
            {
                final SimulatedClient client = cluster.node(node).client();
                assertTrue(client.offer(0, PublicationDescriptor.RELIABLE,
                    Traffic.payload(client, i, i % 2 == 0 ? evenLength : oddLength)));
            }
            final long elapsedNs = cluster.runUntil(() -> received() == expected, SECOND_NS);
            delayedCount += elapsedNs < MS_NS ? 0 : 1;
            cluster.run(Math.max(0, INTERVAL_NS - elapsedNs));
        }
    }

    private long received()
    {
        return cluster.nodes().subList(0, HEALTHY).stream().mapToLong((node) -> node.client().receivedCount()).sum();
    }

    private static long lost(final SimulatedClient client)
    {
        return client.gaps().stream().mapToLong((gap) -> gap.last() - gap.first() + 1).sum();
    }
}
