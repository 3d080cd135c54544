package io.hearsay.internal.crypto.protection.tampering;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.ProtectedCluster;
import io.hearsay.internal.crypto.testing.TestProtection;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests a cluster with real encryption against reflected packets, spoofed IDs and addresses, and malformed bodies.
 */
class SpoofingScenarioTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;

    @ParameterizedTest
    @EnumSource
    void shouldIgnoreReflectedPackets(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(1).start(3, algorithm))
        {
            final SimulatedNode victim = cluster.node(0);
            cluster.takeCaptured();
            for (int i = 0; i < 10; i++)
            {
                victim.client().offer("mine " + i);
                cluster.run(MS_NS);
            }
            final List<byte[]> reflected = cluster.takeCaptured().stream()
                .filter((captured) -> captured.from().equals(victim.address()))
                .map(ProtectedCluster.Capture::datagram).distinct().toList();
            final long sent = reflected.stream().map(SpoofingScenarioTest::number).distinct().count();
            assertTrue(sent >= 10, "too few packets: " + sent);

            final long before = victim.counter(CounterDescriptor.REJECTED_MISDIRECTED);
            reflected.forEach((datagram) -> cluster.inject(ProtectedCluster.ATTACKER, victim, datagram));
            cluster.run(10 * MS_NS);

            assertEquals(sent, victim.counter(CounterDescriptor.REJECTED_MISDIRECTED) - before);
            assertEquals(List.of(), victim.client().texts());
            assertEquals(2, victim.counter(CounterDescriptor.PEERS_LIVE));
            victim.client().offer("still running");
            cluster.run(10 * MS_NS);
            assertTrue(cluster.node(2).client().texts().contains("still running"));
            assertTrue(cluster.takeCaptured().stream()
                .noneMatch((captured) -> captured.to().equals(ProtectedCluster.ATTACKER)),
                    "the victim responded to the attacker");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldChangeIdOnCollision(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(2).start(2, algorithm))
        {
            final SimulatedNode victim = cluster.node(0);
            final long id = victim.agent().nodeId();
            cluster.inject(ProtectedCluster.ATTACKER, victim, TestProtection.seal(
                algorithm, TestProtection.KEY, PUSH, id, 1_000_000, cluster.nowUs()));

            cluster.run(10 * MS_NS);
            assertNotEquals(id, victim.agent().nodeId());

            cluster.takeCaptured();
            victim.client().offer("still running");
            cluster.run(10 * MS_NS);
            assertEquals(List.of("still running"), cluster.node(1).client().texts());
            assertTrue(cluster.takeCaptured().stream().filter((captured) -> captured.from().equals(victim.address()))
                .noneMatch((captured) -> PacketFlyweight.sender(new UnsafeBuffer(captured.datagram()), 0) == id));
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldIgnoreForgedIdCollision(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(3).start(2, algorithm))
        {
            final SimulatedNode victim = cluster.node(0);
            final long id = victim.agent().nodeId();
            for (int i = 0; i < 20; i++)
            {
                final byte[] forged = TestProtection.seal(
                    algorithm, TestProtection.KEY, PUSH, id, 1_000_000 + i, cluster.nowUs(), new byte[i]);
                forged[forged.length - 1] ^= 1;
                cluster.inject(ProtectedCluster.ATTACKER, victim, forged);
                cluster.run(MS_NS);
            }

            assertEquals(20, victim.counter(CounterDescriptor.REJECTED_NOT_AUTHENTIC));
            victim.client().offer("still running");
            cluster.run(10 * MS_NS);
            assertEquals(List.of("still running"), cluster.node(1).client().texts());
        }
    }

    /** The attacker captures genuine packets of an unknown node and resends them from a live peer's address. */
    @ParameterizedTest
    @EnumSource
    void shouldNotDisplaceLivePeerFromItsAddress(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(6).start(2, algorithm))
        {
            final SimulatedNode victim = cluster.node(0);
            final SimulatedNode peer = cluster.node(1);
            final long moved = victim.counter(CounterDescriptor.PEERS_MOVED);
            final long misdirected = peer.counter(CounterDescriptor.REJECTED_MISDIRECTED);
            for (int i = 0; i < 50; i++)
            {
                final byte[] intercepted = TestProtection.seal(
                    algorithm, TestProtection.KEY, PUSH, 78, i, cluster.nowUs() + 30_000_000);
                cluster.inject(peer.address(), victim, intercepted);
                cluster.run(20 * MS_NS);
                victim.client().offer("to the peer " + i);
                peer.client().offer("from the peer " + i);
            }
            cluster.run(100 * MS_NS);

            assertEquals(50, victim.counter(CounterDescriptor.PEERS_CONTESTED));
            assertEquals(moved, victim.counter(CounterDescriptor.PEERS_MOVED));
            assertEquals(1, victim.counter(CounterDescriptor.PEERS_LIVE));
            assertEquals(50, peer.client().texts().size());
            assertEquals(50, victim.client().texts().size());
            assertTrue(victim.probesSent() < 10, "at most one probe per interval");
            assertEquals(
                misdirected + 50, peer.counter(CounterDescriptor.REJECTED_MISDIRECTED),
                "the peer must reject only the ACK of each resent packet, which names the unknown node");
            assertEquals(
                0, victim.counter(CounterDescriptor.PUSHES_WITHOUT_MAJORITY),
                "the peer must keep acknowledging pushes");
        }
    }

    /** An intercepted ACK that is resent from another peer's address must not count as that peer's ACK. */
    @ParameterizedTest
    @EnumSource
    void shouldNotAttributeAckToSpoofedAddress(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(5).start(3, algorithm))
        {
            final SimulatedNode victim = cluster.node(0);
            final SimulatedNode one = cluster.node(1);
            final SimulatedNode other = cluster.node(2);
            cluster.takeCaptured();
            final long confirmed = victim.counter(CounterDescriptor.MESSAGES_CONFIRMED);
            final long acked = ackedBy(other, victim);
            cluster.network().filter((from, to, packet) -> !to.equals(victim.address()) &&
                !(from.equals(victim.address()) && to.equals(other.address())));
            victim.client().offer("for both");
            cluster.run(3 * MS_NS);
            final List<byte[]> acks = cluster.takeCaptured().stream()
                .filter((captured) -> captured.from().equals(one.address()) && captured.to().equals(victim.address()))
                .filter((captured) -> captured.type() == PacketFlyweight.PUSH_ACK)
                .map(ProtectedCluster.Capture::datagram).toList();
            assertTrue(acks.size() > 0);
            assertEquals(List.of("for both"), one.client().texts());

            cluster.network().filter((from, to, packet) -> to.equals(victim.address()) && from.equals(other.address()));
            acks.forEach((ack) -> cluster.inject(other.address(), victim, ack));
            cluster.run(MS_NS / 5);

            assertEquals(acked + 1, ackedBy(one, victim), "the ACK counts for the node that created it");
            assertEquals(acked, ackedBy(other, victim));
            assertEquals(confirmed, victim.counter(CounterDescriptor.MESSAGES_CONFIRMED));
        }
    }

    /** A key holder sends truncated bodies. Even the valid records before the truncation must be ignored. */
    @ParameterizedTest
    @EnumSource
    void shouldDiscardEntirePacketWithMalformedBody(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(4).start(2, algorithm))
        {
            final SimulatedNode victim = cluster.node(0);
            final long id = 77;
            long number = 1;
            for (byte type = PUSH; type <= PacketFlyweight.PULL_RESPONSE; type++)
            {
                final byte[] valid = ValidBody.of(type);
                for (int cut = 1; cut < valid.length; cut++)
                {
                    final byte[] malformed = Arrays.copyOf(valid, cut);
                    if (!BodyReader.isValid(type, malformed))
                    {
                        cluster.inject(ProtectedCluster.ATTACKER, victim, TestProtection.seal(
                            algorithm, TestProtection.KEY, type, id, number++, cluster.nowUs(), malformed));
                    }
                }
                cluster.run(2 * MS_NS);
            }

            final long sent = number - 1;
            assertTrue(sent > 200, "too few packets: " + sent);
            assertEquals(sent, victim.counter(CounterDescriptor.REJECTED_MALFORMED));
            assertNoEffect(cluster, victim);
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldDiscardPacketWithInvalidTag(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(5).start(2, algorithm))
        {
            final SimulatedNode victim = cluster.node(0);
            final long peerId = cluster.node(1).agent().nodeId();
            final byte[] body =
                ValidBody.of(PacketBuilder.of(PUSH, 0, 0, 0).batch(peerId, 1, 0, "unseen".getBytes(UTF_8)));
            for (int i = 0; i < 16; i++)
            {
                final byte[] forged = TestProtection.seal(
                    algorithm, TestProtection.KEY, PUSH, peerId, 10_000 + i, cluster.nowUs(), body);
                forged[forged.length - 1 - i] ^= (byte)0x80;
                cluster.inject(cluster.node(1).address(), victim, forged);
            }
            cluster.run(2 * MS_NS);

            assertEquals(16, victim.counter(CounterDescriptor.REJECTED_NOT_AUTHENTIC));
            assertNoEffect(cluster, victim);
        }
    }

    private static long ackedBy(final SimulatedNode member, final SimulatedNode publisher)
    {
        return publisher.agent().state().peers.find(member.nodeId()).broadcastProgress().acked();
    }

    private static void assertNoEffect(final ProtectedCluster cluster, final SimulatedNode victim)
    {
        assertEquals(List.of(), victim.client().texts());
        assertEquals(0, victim.messages(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(0, victim.messages(CounterDescriptor.MESSAGES_BY_PULL));
        assertEquals(0, victim.since(CounterDescriptor.PAYLOAD_COPIES));
        assertEquals(0, victim.since(CounterDescriptor.LOG_USED));
        assertEquals(1, victim.counter(CounterDescriptor.PEERS_LIVE));
        assertTrue(
            cluster.takeCaptured().stream().noneMatch((captured) -> captured.to().equals(ProtectedCluster.ATTACKER)));
        assertEquals(List.of(), victim.errors());
    }

    private static long number(final byte[] datagram)
    {
        return ByteBuffer.wrap(datagram).getLong(PacketFlyweight.PACKET_NUMBER_OFFSET);
    }
}
