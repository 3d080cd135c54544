package io.hearsay.internal.scenario.push;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests when a push counts as acknowledged, and the sync that follows if it does not. */
class AckMajorityScenarioTest
{
    @Test
    void shouldCompletePushWithMajorityOfAcks()
    {
        final SimulatedCluster cluster = startCluster(1, 12);
        final WireTap tap = WireTap.on(cluster);
        final String origin = cluster.node(0).address();
        cluster.network().filter((from, to, packet) ->
            !from.equals(origin) || WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE ||
            !to.equals(firstReceiver(tap, origin)));
        cluster.node(0).client().offer("two of three");

        cluster.run(100 * MS_NS);

        cluster.network().filter(null);
        assertEquals(0, cluster.node(0).since(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        assertEquals(0, cluster.node(0).since(CounterDescriptor.TRIGGERED_SYNCS_SENT));
        cluster.runUntil(cluster::isComplete, SECOND_NS);
    }

    @Test
    void shouldAdvertiseMessagesPromptlyWhenMajorityIsMissed()
    {
        final SimulatedCluster cluster = startCluster(2, 12);
        final WireTap tap = WireTap.on(cluster);
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE);
        cluster.node(0).client().offer("no push arrives");

        cluster.runUntil(cluster::isComplete, 100 * MS_NS);

        final long id = cluster.node(0).nodeId();
        cluster.run(10 * MS_NS);
        assertEquals(1, cluster.node(0).since(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        assertEquals(11, cluster.messages(CounterDescriptor.MESSAGES_BY_PULL));
        final long missedNs = tap.pushes().get(0).atNs();
        final long syncedNs = tap.ofType(PacketFlyweight.PULL_SYNC).stream()
            .filter((sync) -> sync.sender() == id && sync.containsOrigin(id)).findFirst().orElseThrow().atNs();
        assertTrue(syncedNs - missedNs <= 10 * MS_NS, "Synced after " + (syncedNs - missedNs) + " ns");
    }

    @Test
    void shouldStopTriggeredSyncsAfterMessageHasSpread()
    {
        final SimulatedCluster cluster = startCluster(3, 12);
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE);
        cluster.node(0).client().offer("no push arrives");
        cluster.runUntil(cluster::isComplete, 100 * MS_NS);
        cluster.run(100 * MS_NS);

        final long triggeredSyncs = cluster.since(CounterDescriptor.TRIGGERED_SYNCS_SENT);
        cluster.run(SECOND_NS);

        assertEquals(triggeredSyncs, cluster.since(CounterDescriptor.TRIGGERED_SYNCS_SENT));
        assertEquals(ProtocolParameters.FANOUT, triggeredSyncs);
    }

    /** No window limits advertisements, so they could keep an overloaded member from ever draining its socket. */
    @Test
    void shouldNotAdvertiseToMemberWhosePathIsSuspended()
    {
        final SimulatedCluster cluster = new SimulatedCluster(5).start(2).awaitMembers();
        cluster.node(1).pause(3 * SECOND_NS);
        cluster.node(0).client().offer("suspends the path");
        cluster.run(SECOND_NS);
        cluster.mark();

        for (int i = 0; i < 100; i++)
        {
            cluster.node(0).client().offer("message " + i);
            cluster.run(10 * MS_NS);
        }

        assertEquals(0, cluster.node(0).since(CounterDescriptor.TRIGGERED_SYNCS_SENT));
        cluster.settle(10 * SECOND_NS);
    }

    @Test
    void shouldRepairMemberOutsideMajority()
    {
        final SimulatedCluster cluster = new SimulatedCluster(4).start(5);
        cluster.awaitMembers().mark();
        final String origin = cluster.node(0).address();
        final String pullOnlyAddress = cluster.node(4).address();
        cluster.network().filter((from, to, packet) ->
            !from.equals(origin) || !to.equals(pullOnlyAddress) ||
                WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE);
        cluster.node(0).client().offer("three of four");

        cluster.runUntil(() -> cluster.sent(PacketFlyweight.PUSH_ACK) >= 3, 2 * MS_NS);
        cluster.run(MS_NS / 10);
        assertEquals(0, cluster.node(0).client().confirmedPosition(), "A majority should not confirm the message");

        cluster.runUntil(cluster.node(0).client()::isConfirmed, 50 * MS_NS);
        assertEquals(0, cluster.node(0).since(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        assertEquals(1, cluster.node(4).messages(CounterDescriptor.MESSAGES_BY_PULL));
    }

    @Test
    void shouldNeitherPushToNorWaitForUnresponsiveAddresses()
    {
        final SimulatedCluster cluster = new SimulatedCluster(6);
        cluster.add().attach(new SimulatedClient());
        cluster.node(0).agent().discovered(new String[] {"10.9.9.1:1", "10.9.9.2:1", "10.9.9.3:1"});
        cluster.run(10 * MS_NS);
        cluster.node(0).client().offer("no peers");

        cluster.run(SECOND_NS);

        assertEquals(0, cluster.since(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        assertEquals(0, cluster.since(CounterDescriptor.PUSHES_SENT));
    }

    private static String firstReceiver(final WireTap tap, final String origin)
    {
        return tap.pushes().stream().filter((push) -> push.from().equals(origin)).map(WireTap.Packet::to)
            .findFirst().orElse("");
    }

    private static SimulatedCluster startCluster(final long seed, final int nodeCount)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(seed).start(nodeCount);
        cluster.awaitMembers().mark();
        return cluster;
    }
}
