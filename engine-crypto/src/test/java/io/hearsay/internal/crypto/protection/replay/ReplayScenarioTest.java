package io.hearsay.internal.crypto.protection.replay;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.ProtectedCluster;
import io.hearsay.internal.crypto.testing.TestProtection;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

import static io.hearsay.internal.core.options.ProtocolParameters.REPLAY_WINDOW;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests replay attacks by an attacker without the key against a simulated cluster with real encryption.
 */
class ReplayScenarioTest
{
    @Tag("ci")
    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldRejectReplayInsideAndOutsideWindow(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(1).start(2, algorithm))
        {
            final SimulatedNode victim = cluster.node(0);
            final SimulatedNode peer = cluster.node(1);
            cluster.takeCaptured();
            peer.client().offer("replayed message");
            cluster.run(MS_NS);
            final byte[] recorded = toVictim(cluster, PacketFlyweight.PUSH_MESSAGE, victim).get(0);
            assertEquals(List.of("replayed message"), victim.client().texts());

            assertRejected(cluster, recorded, CounterDescriptor.REJECTED_REPLAYED);
            generateTraffic(cluster, 500);
            assertRejected(cluster, recorded, CounterDescriptor.REJECTED_REPLAYED);
            generateTraffic(cluster, REPLAY_WINDOW);
            assertRejected(cluster, recorded, CounterDescriptor.REJECTED_OVER_LIMIT);

            assertEquals(1, victim.client().texts().stream().filter((text) -> text.startsWith("replayed")).count());
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldRejectStaleReplayAfterRestart(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(2).start(2, algorithm))
        {
            final SimulatedNode first = cluster.node(0);
            cluster.takeCaptured();
            for (int i = 0; i < 10; i++)
            {
                cluster.node(1).client().offer("old " + i);
                first.client().offer("reply " + i);
                cluster.run(10 * MS_NS);
            }
            final List<byte[]> recorded = toVictim(cluster, (byte)0, first);
            assertTrue(recorded.size() > 15, "too few packets recorded");
            cluster.crash(1);
            cluster.run(61 * SECOND_NS);
            cluster.crash(0);

            final SimulatedNode restarted = cluster.restart(0);
            cluster.run(10 * MS_NS);
            recorded.forEach((datagram) -> cluster.inject(ProtectedCluster.ATTACKER, restarted, datagram));
            cluster.run(10 * MS_NS);

            assertEquals(recorded.size(), restarted.counter(CounterDescriptor.REJECTED_STALE));
            assertEquals(List.of(), restarted.client().texts());
            assertEquals(0, restarted.counter(CounterDescriptor.PEERS_LIVE));
        }
    }

    /** Recent packets replayed to a restarted node must not deliver messages that precede its start position. */
    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldDeliverNoExtraMessagesFromFreshReplay(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(4).start(3, algorithm))
        {
            final SimulatedNode first = cluster.node(0);
            cluster.takeCaptured();
            for (int i = 0; i < 20; i++)
            {
                cluster.node(1 + i % 2).client().offer("message " + i);
                cluster.run(MS_NS);
            }
            final List<byte[]> recorded = toVictim(cluster, (byte)0, first);
            cluster.crash(0);
            cluster.run(SECOND_NS);

            final SimulatedNode restarted = cluster.restart(0);
            for (int i = 0; i < 3; i++)
            {
                recorded.forEach((datagram) -> cluster.inject(ProtectedCluster.ATTACKER, restarted, datagram));
                cluster.run(SECOND_NS);
            }
            final SimulatedNode joiner =
                cluster.add(TestProtection.build(algorithm, TestProtection.KEY, cluster.settings()));
            cluster.run(SECOND_NS);
            cluster.node(1).client().offer("new");
            cluster.run(4 * SECOND_NS);

            assertEquals(List.of("new"), joiner.client().texts());
            assertEquals(List.of("new"), restarted.client().texts());
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldNotMigratePeerToAttackerAddress(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(5).start(3, algorithm))
        {
            final SimulatedNode victim = cluster.node(0);
            final SimulatedNode peer = cluster.node(1);
            cluster.takeCaptured();
            // The attacker intercepts the peer's packets and forwards them, so the victim does not see them as
            // duplicates.
            cluster.network().filter(
                (from, to, packet) -> !from.equals(peer.address()) || !to.equals(victim.address()));
            final List<byte[]> diverted = new ArrayList<>();
            for (int i = 0; i < 30; i++)
            {
                peer.client().offer("diverted " + i);
                cluster.run(20 * MS_NS);
                for (final byte[] datagram : from(cluster, peer, victim))
                {
                    diverted.add(datagram);
                    cluster.inject(ProtectedCluster.ATTACKER, victim, datagram);
                }
            }
            cluster.run(20 * MS_NS);
            assertTrue(diverted.size() > 30, "too few packets diverted");
            assertEquals(30, victim.client().texts().size(), "authentic packets are accepted from any address");
            assertEquals(0, victim.counter(CounterDescriptor.PEERS_MOVED));

            cluster.network().filter(null);
            cluster.takeCaptured();
            diverted.forEach((datagram) -> cluster.inject(ProtectedCluster.ATTACKER, victim, datagram));
            victim.client().offer("for the peer");
            cluster.run(200 * MS_NS);

            final List<ProtectedCluster.Capture> sent =
                cluster.takeCaptured().stream().filter((captured) -> captured.from().equals(victim.address())).toList();
            assertTrue(sent.stream().noneMatch((captured) -> captured.to().equals(ProtectedCluster.ATTACKER)));
            assertTrue(sent.stream().anyMatch((captured) -> captured.to().equals(peer.address())));
            assertTrue(peer.client().texts().contains("for the peer"));
            assertEquals(0, victim.counter(CounterDescriptor.PEERS_MOVED));
            assertEquals(diverted.size(), victim.counter(CounterDescriptor.REJECTED_REPLAYED));
        }
    }

    @Test
    void shouldSendSpoofedAddressNoMoreBytesThanTheReplayedPacketHas()
    {
        try (ProtectedCluster cluster = new ProtectedCluster(6).start(2, Algorithm.AES_256_OCB))
        {
            cluster.takeCaptured();
            cluster.node(1).client().offer("x".repeat(1_000));
            cluster.run(MS_NS);
            final byte[] recorded = toVictim(cluster, PacketFlyweight.PUSH_MESSAGE, cluster.node(0)).get(0);
            cluster.crash(1);
            cluster.crash(0);
            final SimulatedNode restarted = cluster.restart(0);

            cluster.inject(ProtectedCluster.ATTACKER, restarted, recorded);
            for (int i = 0; i < 30; i++)
            {
                restarted.client().offer("x".repeat(1_000));
                cluster.run(SECOND_NS);
            }

            final List<byte[]> sent = select(cluster, captured -> captured.to().equals(ProtectedCluster.ATTACKER));
            final int length = sent.stream().mapToInt(packet -> packet.length).sum();
            assertTrue(length > 0 && length <= recorded.length, length + " bytes for " + recorded.length);
        }
    }

    private static void generateTraffic(final ProtectedCluster cluster, final int packets)
    {
        for (int i = 0; i < packets; i++)
        {
            cluster.node(1).client().offer("talk");
            cluster.run(100_000);
        }
        cluster.run(10 * MS_NS);
        cluster.takeCaptured();
    }

    private static void assertRejected(
        final ProtectedCluster cluster, final byte[] datagram, final CounterDescriptor cause)
    {
        final SimulatedNode victim = cluster.node(0);
        for (final String from : new String[]{ProtectedCluster.ATTACKER, cluster.node(1).address()})
        {
            final long causeBefore = victim.counter(cause);
            final long rejectedBefore = ProtectedCluster.rejectedCount(victim);
            final int deliveredBefore = victim.client().texts().size();
            cluster.inject(from, victim, datagram);
            cluster.run(MS_NS);

            assertEquals(causeBefore + 1, victim.counter(cause), cause.label() + " from " + from);
            assertEquals(rejectedBefore + 1, ProtectedCluster.rejectedCount(victim));
            assertEquals(deliveredBefore, victim.client().texts().size());
        }
    }

    /** Returns the datagrams sent to the victim since the previous call, filtered by type unless the type is 0. */
    private static List<byte[]> toVictim(final ProtectedCluster cluster, final byte type, final SimulatedNode victim)
    {
        return select(
            cluster, (captured) -> captured.to().equals(victim.address()) && (type == 0 || captured.type() == type));
    }

    private static List<byte[]> from(
        final ProtectedCluster cluster, final SimulatedNode sender, final SimulatedNode receiver)
    {
        return select(
            cluster,
            (captured) -> captured.from().equals(sender.address()) && captured.to().equals(receiver.address()));
    }

    private static List<byte[]> select(
        final ProtectedCluster cluster, final Predicate<ProtectedCluster.Capture> predicate)
    {
        return cluster.takeCaptured().stream().filter(predicate).map(ProtectedCluster.Capture::datagram).toList();
    }
}
