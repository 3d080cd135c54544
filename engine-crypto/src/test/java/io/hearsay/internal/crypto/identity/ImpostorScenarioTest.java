package io.hearsay.internal.crypto.identity;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.KeyFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedClock;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests attackers that have the cluster key and present a false identity.
 */
class ImpostorScenarioTest
{
    private static final String ATTACKER = "10.9.9.9:9";

    private final Identity outsider = Identity.generate(new Random(7));
    private final OperatorKey rogueOperator = new OperatorKey(IdentityCluster.bytes(5));

    @Test
    void shouldRejectNodeWithOnlyClusterKey()
    {
        try (IdentityCluster cluster = new IdentityCluster(1, 3))
        {
            cluster.nodes.start(3).run(50 * MS_NS);
            TrustList forged = TrustList.create(rogueOperator);
            for (int i = 0; i < 3; i++)
            {
                forged = forged.add("node-" + i, cluster.identity(i).publicKey(), rogueOperator);
            }
            assertIsolated(cluster, cluster.start(outsider, forged.add("me", outsider.publicKey(), rogueOperator)));
        }
    }

    @Test
    void shouldRejectNodeUsingAnotherMemberNumber()
    {
        try (IdentityCluster cluster = new IdentityCluster(2, 4))
        {
            cluster.nodes.start(3).run(50 * MS_NS);
            final TrustList forged = TrustList.create(rogueOperator)
                .add("node-0", cluster.identity(3).publicKey(), rogueOperator)
                .add("node-1", cluster.identity(1).publicKey(), rogueOperator)
                .add("node-2", cluster.identity(2).publicKey(), rogueOperator);
            assertIsolated(cluster, cluster.start(cluster.identity(3), forged));
        }
    }

    /** Asserts that the impostor receives only handshake packets and does not affect the members. */
    private static void assertIsolated(final IdentityCluster cluster, final SimulatedNode impostor)
    {
        final List<String> sentTo = new ArrayList<>();
        cluster.nodes.network().observer((nowNs, event, from, to, packet) ->
        {
            if (event == NetworkEvent.SENT && to.equals(impostor.address()) &&
                packet[PacketFlyweight.TYPE_OFFSET] != PacketFlyweight.KEY_EXCHANGE)
            {
                sentTo.add(from + " type " + packet[PacketFlyweight.TYPE_OFFSET]);
            }
        });
        for (int i = 0; i < 1_000; i++)
        {
            impostor.client().offer("forged " + i);
            cluster.nodes.node(i % 3).client().offer("genuine " + i);
            cluster.nodes.run(2 * MS_NS);
        }

        assertEquals(List.of(), sentTo);
        assertEquals(List.of(), impostor.client().texts());
        assertEquals(0, impostor.counter(CounterDescriptor.PEERS_LIVE));
        for (int i = 0; i < 3; i++)
        {
            final SimulatedNode node = cluster.nodes.node(i);
            assertEquals(2, node.counter(CounterDescriptor.PEERS_LIVE));
            assertTrue(node.client().texts().stream().allMatch(text -> text.startsWith("genuine")));
            assertEquals(i == 0 ? 666 : 667, node.client().texts().size());
            assertEquals(0, node.counter(CounterDescriptor.IDS_RENEWED));
        }
    }

    @Test
    void shouldChangeIdWhenCloned()
    {
        try (IdentityCluster cluster = new IdentityCluster(3, 3))
        {
            cluster.nodes.start(3).run(50 * MS_NS);
            final long id = cluster.nodes.node(0).agent().nodeId();
            final SimulatedNode clone = cluster.startClone(0);
            assertEquals(id, clone.agent().nodeId());
            cluster.nodes.runUntil(
                () -> cluster.nodes.node(0).agent().nodeId() != clone.agent().nodeId() &&
                    cluster.nodes.sum(CounterDescriptor.PEERS_LIVE) >= 12, 20 * SECOND_NS);
            assertNotEquals(0, cluster.nodes.sum(CounterDescriptor.IDS_RENEWED));
        }
    }

    @Test
    void shouldNotRollBackTrustList()
    {
        try (IdentityCluster cluster = new IdentityCluster(4, 4))
        {
            final TrustList old = cluster.list;
            cluster.nodes.start(3).run(50 * MS_NS);
            cluster.remove(3, 0);
            cluster.nodes.run(100 * MS_NS);
            cluster.nodes.crash(2);
            cluster.start(cluster.identity(2), old);
            assertEquals(old.serial(), cluster.handshakes.get(3).serial());
            cluster.nodes.run(3 * SECOND_NS);

            cluster.handshakes.forEach(node -> assertEquals(cluster.list.serial(), node.serial()));
        }
    }

    /**
     * The attacker triggers a handshake request to the victim's ID and reflects it, to make the victim suspect a clone.
     */
    @Test
    void shouldNotMistakeReflectedRequestForClone()
    {
        try (IdentityCluster cluster = new IdentityCluster(5, 2);
            ClusterKey key = ClusterKey.take(IdentityCluster.bytes(1));
            PacketProtection attacker = new ClusterProtection().key(key).build())
        {
            cluster.nodes.start(2).run(50 * MS_NS);
            cluster.nodes.network().open(ATTACKER);
            final SimulatedNode victim = cluster.nodes.node(0);
            final long id = victim.agent().nodeId();
            final List<byte[]> requests = new ArrayList<>();
            cluster.nodes.network().observer((nowNs, event, from, to, packet) ->
            {
                if (event == NetworkEvent.SENT && to.equals(ATTACKER))
                {
                    requests.add(packet.clone());
                }
            });
            long packetNumber = 1_000_000;
            for (int i = 0; i < 50; i++)
            {
                final UnsafeBuffer packet = new UnsafeBuffer(new byte[PacketFlyweight.MAX_PACKET_LENGTH]);
                KeyFlyweight.put(packet, PacketFlyweight.BODY_OFFSET, i + 1, 0, KeyFlyweight.OFFER, null);
                inject(cluster, attacker, victim, packet, packetNumber++);
                for (final byte[] request : requests)
                {
                    packet.putBytes(0, request);
                    attacker.onCycle(0, SimulatedClock.START_US + cluster.nodes.network().nowNs() / 1_000);
                    if (attacker.open(packet, 0, request.length, true) > 0)
                    {
                        assertEquals(KeyFlyweight.ASK, KeyFlyweight.kind(packet, PacketFlyweight.BODY_OFFSET));
                        inject(cluster, attacker, victim, packet, packetNumber++);
                    }
                }
            }

            assertTrue(requests.size() >= 50, () -> "sent only " + requests.size() + " requests");
            assertEquals(id, victim.agent().nodeId());
            assertEquals(1, victim.counter(CounterDescriptor.PEERS_LIVE));
        }
    }

    private static void inject(
        final IdentityCluster cluster,
        final PacketProtection attacker,
        final SimulatedNode victim,
        final UnsafeBuffer packet,
        final long packetNumber)
    {
        inject(cluster, attacker, ATTACKER, victim.agent().nodeId(), victim, packet, packetNumber);
        cluster.nodes.run(MS_NS);
    }

    private static void inject(
        final IdentityCluster cluster,
        final PacketProtection attacker,
        final String from,
        final long sender,
        final SimulatedNode victim,
        final UnsafeBuffer packet,
        final long packetNumber)
    {
        PacketFlyweight.putHeader(
            packet, 0, PacketFlyweight.KEY_EXCHANGE, sender, packetNumber,
            SimulatedClock.START_US + cluster.nodes.network().nowNs() / 1_000);
        final byte[] datagram = new byte[attacker.seal(packet, 0, KeyFlyweight.LENGTH)];
        packet.getBytes(0, datagram);
        cluster.nodes.network().inject(from, victim.address(), datagram);
    }

    /** Sends random handshake packets of all kinds, some with spoofed member IDs and addresses. */
    @Test
    void shouldSurviveForgedHandshakes()
    {
        try (IdentityCluster cluster = new IdentityCluster(6, 4);
            ClusterKey key = ClusterKey.take(IdentityCluster.bytes(1));
            PacketProtection attacker = new ClusterProtection().key(key).build())
        {
            cluster.nodes.start(3).run(50 * MS_NS);
            cluster.nodes.network().open(ATTACKER);
            final SplittableRandom random = new SplittableRandom(6);
            final byte[] body = new byte[KeyFlyweight.LENGTH];
            final UnsafeBuffer packet = new UnsafeBuffer(new byte[PacketFlyweight.MAX_PACKET_LENGTH]);
            for (int i = 0; i < 10_000; i++)
            {
                random.nextBytes(body);
                body[KeyFlyweight.KIND_OFFSET] = (byte)random.nextInt(7);
                packet.putBytes(PacketFlyweight.BODY_OFFSET, body);
                final SimulatedNode other = cluster.nodes.node(random.nextInt(3));
                final long sender = random.nextBoolean() ? other.agent().nodeId() : random.nextLong() & ~0xFCL;
                inject(
                    cluster, attacker, random.nextBoolean() ? ATTACKER : other.address(), sender,
                    cluster.nodes.node(random.nextInt(3)), packet, 1_000_000 + i);
                if (i % 10 == 0)
                {
                    cluster.nodes.node(i / 10 % 3).client().offer("message " + i);
                    cluster.nodes.run(MS_NS);
                }
            }

            cluster.nodes.settle(SECOND_NS);
            cluster.remove(3, 0); // A revocation makes every node rotate its sender key.
            cluster.nodes.run(SECOND_NS);
            cluster.nodes.node(1).client().offer("still running");
            cluster.nodes.run(10 * MS_NS);
            assertTrue(cluster.nodes.node(2).client().texts().contains("still running"));
            cluster.nodes.nodes().forEach(node ->
            {
                assertEquals(2, node.counter(CounterDescriptor.PEERS_LIVE));
                assertEquals(0, node.counter(CounterDescriptor.IDS_RENEWED));
                assertEquals(List.of(), node.errors());
            });
        }
    }
}
