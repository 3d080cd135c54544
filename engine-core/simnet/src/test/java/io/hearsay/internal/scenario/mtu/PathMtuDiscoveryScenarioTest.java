package io.hearsay.internal.scenario.mtu;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Tests path MTU discovery on paths that silently drop datagrams smaller than the interface MTU, as overlays and
 * tunnels do when ICMP is filtered.
 */
class PathMtuDiscoveryScenarioTest
{
    private static final int INTERFACE_MTU = 1_472;
    private static final int PATH_MTU = 1_372;
    private static final SimulatedLink LOW_MTU_LINK = SimulatedLink.LAN.withMaxLength(PATH_MTU);

    @ParameterizedTest
    @Sweep(value = {"2, 1003", "4, 1003"}, whenLong = "40, 200")
    void shouldDeliverWhenAllPathMtusAreBelowInterfaceMtu(final int nodes, final int messageCount)
    {
        final SimulatedCluster cluster = start(nodes).link(LOW_MTU_LINK);

        offer(cluster, messageCount, 100);

        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(200 * MS_NS);
        assertEquals(PATH_MTU, sender(cluster).sharedPathMtu());
        assertNothingWasLost(cluster);
    }

    @Test
    void shouldShrinkDatagramsToLowestPathMtuAndRecover()
    {
        final SimulatedCluster cluster = start(4);
        link(cluster, 3, LOW_MTU_LINK);
        offer(cluster, 1_003, 100);
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(100 * MS_NS);
        assertEquals(PATH_MTU, sender(cluster).sharedPathMtu());
        assertEquals(PATH_MTU, pathMtu(cluster, 3));
        assertEquals(INTERFACE_MTU, pathMtu(cluster, 1));

        final long failedPushes = cluster.node(0).counter(CounterDescriptor.PUSHES_WITHOUT_MAJORITY);
        offer(cluster, 1_003, 100);
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        assertEquals(
            failedPushes, cluster.node(0).counter(CounterDescriptor.PUSHES_WITHOUT_MAJORITY),
            "No push should be lost once the path MTU is known");

        link(cluster, 3, SimulatedLink.LAN);
        cluster.run(11 * SECOND_NS);
        assertEquals(INTERFACE_MTU, sender(cluster).sharedPathMtu());
        assertEquals(INTERFACE_MTU, pathMtu(cluster, 3));
        assertNothingWasLost(cluster);
    }

    @Test
    void shouldNotShrinkSharedDatagramsForPathBelowMinimumMtu()
    {
        final SimulatedCluster cluster = start(4);
        link(cluster, 3, SimulatedLink.LAN.withMaxLength(972));

        offer(cluster, 1_003, 100);

        cluster.runUntil(cluster::isComplete, 5 * SECOND_NS);
        cluster.run(100 * MS_NS);
        assertEquals(972, pathMtu(cluster, 3));
        assertEquals(INTERFACE_MTU, sender(cluster).sharedPathMtu());
        assertNothingWasLost(cluster);
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 1_050, 1_051, 1_300, 1_390, 1_420, 5_000})
    void shouldDeliverAnyMessageLengthWithoutIpFragmentation(final int messageLength)
    {
        final SimulatedCluster cluster = start(4);
        link(cluster, 3, SimulatedLink.LAN.withMaxLength(PacketFlyweight.BASE_PACKET_LENGTH));

        offer(cluster, 10, messageLength);

        cluster.runUntil(cluster::isComplete, SECOND_NS);
        assertNothingWasLost(cluster);
        assertEquals(messageLength, cluster.node(3).client().messages().get(9).payload().length);
    }

    @Test
    void shouldLogPathWithInsufficientMtu()
    {
        final SimulatedCluster cluster = start(4);
        link(cluster, 3, SimulatedLink.LAN.withMaxLength(PacketFlyweight.BASE_PACKET_LENGTH - 100));

        offer(cluster, 10, 1_050);
        cluster.run(5 * SECOND_NS);

        final SimulatedNode node = cluster.node(0);
        assertEquals(1, node.errors().size());
        assertEquals(
            "The peer at 10.0.0.3:7400 cannot receive messages longer than 974 bytes because the network path drops " +
            "1200-byte IP packets. Increase the path MTU to at least 1200 bytes.",
            node.errors().get(0).getMessage());
    }

    private static SimulatedCluster start(final int nodes)
    {
        final SimulatedCluster cluster = new SimulatedCluster(21)
            .transports((transport) -> transport.maxDatagramLength(INTERFACE_MTU)).start(nodes);
        cluster.run(500 * MS_NS);
        return cluster;
    }

    /** Applies the link settings to all paths to and from a node. */
    private static void link(final SimulatedCluster cluster, final int index, final SimulatedLink link)
    {
        final String address = cluster.node(index).address();
        for (final SimulatedNode other : cluster.nodes())
        {
            cluster.network().link(address, other.address(), link);
            cluster.network().link(other.address(), address, link);
        }
    }

    private static void offer(final SimulatedCluster cluster, final int count, final int messageLength)
    {
        final byte[] message = new byte[messageLength];
        for (int i = 0; i < count; i++)
        {
            cluster.runUntil(() -> cluster.node(0).client().offer(0, 0, message), SECOND_NS);
        }
    }

    private static PacketSender sender(final SimulatedCluster cluster)
    {
        return cluster.node(0).agent().state().sender;
    }

    private static int pathMtu(final SimulatedCluster cluster, final int index)
    {
        return sender(cluster).pathMtu(
            cluster.node(0).agent().state().peers.find(cluster.node(index).nodeId()));
    }

    private static void assertNothingWasLost(final SimulatedCluster cluster)
    {
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(0, cluster.sum(CounterDescriptor.DELIVERY_TIMEOUTS));
        cluster.assertNoErrors();
    }
}
