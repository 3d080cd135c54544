package io.hearsay.internal.scenario.security;

import java.nio.charset.StandardCharsets;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Tests attacks on point-to-point messages from Alice to Bob by a third node that has the cluster key. The attacker
 * misroutes messages, requests and confirms Bob's messages, and leaves a gap in its own stream to Bob.
 */
class PointToPointAttackScenarioTest
{
    private static final long FIRST = Origin.MAX_SEQUENCE + 1;

    private final SimulatedCluster cluster = new SimulatedCluster(1).start(3);
    private final ScriptedPeer attacker = ScriptedPeers.add(cluster, "10.9.9.9:9", 0x11A4L);
    private final SimulatedNode alice = cluster.node(0);
    private final SimulatedNode bob = cluster.node(1);

    @BeforeEach
    void connectAttacker()
    {
        ScriptedPeers.discover(cluster, List.of(attacker));
        cluster.run(300 * MS_NS);
        attacker.probe(alice.address());
        attacker.probe(bob.address());
        cluster.run(MS_NS);
    }

    @Test
    void shouldRejectMessagesAddressedToAnotherNode()
    {
        attacker.send(
            bob.address(),
            attacker.packet(PacketFlyweight.PUSH_MESSAGE).batch(alice.nodeId(), FIRST, 1, bytes("stray")));
        attacker.send(
            bob.address(),
            attacker.packet(PacketFlyweight.PULL_RESPONSE).batch(alice.nodeId(), FIRST, 1, bytes("stray")));
        cluster.run(SECOND_NS);

        assertEquals(2, bob.counter(CounterDescriptor.MESSAGES_REJECTED));
        assertEquals(0, cluster.sum(CounterDescriptor.MESSAGES_DELIVERED));
        cluster.settle(SECOND_NS);
    }

    @Test
    void shouldNotServeMessagesToThirdParty()
    {
        alice.client().offerTo(bob, "for Bob");
        cluster.run(MS_NS);
        final WireTap tap = WireTap.on(cluster);
        for (final long id : new long[] {bob.nodeId(), alice.nodeId(), attacker.nodeId()})
        {
            attacker.send(
                alice.address(),
                attacker.packet(PacketFlyweight.PULL_REQUEST).to(alice.nodeId()).range(id, FIRST, FIRST));
        }
        cluster.run(SECOND_NS);

        assertEquals(List.of(), tap.ofType(PacketFlyweight.PULL_RESPONSE));
        assertEquals(List.of("for Bob"), bob.client().texts());
    }

    @Test
    void shouldIgnoreConfirmationFromThirdParty()
    {
        cluster.network().filter((from, to, packet) -> !to.equals(bob.address()));
        alice.client().offerTo(bob, "for Bob");
        cluster.run(MS_NS);
        // The attacker tries to confirm the message on Bob's behalf.
        attacker.advertise(alice.address(), bob.nodeId(), FIRST, FIRST);
        attacker.advertise(alice.address(), attacker.nodeId(), FIRST, FIRST);
        attacker.advertise(alice.address(), alice.nodeId(), FIRST + 10, Long.MAX_VALUE);
        cluster.run(MS_NS);
        cluster.network().filter(null);

        cluster.runUntil(() -> bob.client().receivedCount() == 1, SECOND_NS);
        assertEquals(List.of("for Bob"), bob.client().texts());
    }

    @Test
    void shouldKeepStreamsOfDifferentSendersSeparate()
    {
        attacker.send(
            bob.address(),
            attacker.packet(PacketFlyweight.PUSH_MESSAGE).batch(bob.nodeId(), FIRST + 1, 1, bytes("second")));
        cluster.pointToPointLedger().onOffered(attacker.nodeId(), bob.nodeId(), 0, bytes("second"));
        alice.client().offerTo(bob, "first of Alice");
        cluster.runUntil(() -> bob.client().receivedCount() == 1, SECOND_NS);
        cluster.run(15 * SECOND_NS); // The attacker never sends its first message, so the gap timeout expires.

        assertEquals(List.of("first of Alice", "second"), bob.client().texts());
        assertEquals(1, bob.client().gaps().size());
        assertEquals(attacker.nodeId(), bob.client().gaps().get(0).origin());
    }

    private static byte[] bytes(final String text)
    {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
