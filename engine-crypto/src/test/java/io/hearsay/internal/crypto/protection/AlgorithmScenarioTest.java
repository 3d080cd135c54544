package io.hearsay.internal.crypto.protection;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.ProtectedCluster;
import io.hearsay.internal.crypto.testing.TestProtection;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that a node always sends with its configured algorithm, regardless of the algorithms that it receives.
 */
class AlgorithmScenarioTest
{
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("pairs")
    void shouldRespondWithConfiguredAlgorithm(final Algorithm ours, final Algorithm theirs)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(1))
        {
            final SimulatedNode node =
                cluster.add(TestProtection.build(ours, TestProtection.KEY, cluster.settings(), theirs));
            final SimulatedNode peer =
                cluster.add(TestProtection.build(theirs, TestProtection.KEY, cluster.settings(), ours));
            cluster.run(300 * MS_NS);
            for (int i = 0; i < 20; i++)
            {
                peer.client().offer("request " + i);
                node.client().offer("response " + i);
                cluster.run(10 * MS_NS);
            }
            // Messages that are lost in both directions have to be pulled, which exercises the remaining packet types.
            cluster.network().partition(List.of(node.address()), List.of(peer.address()));
            peer.client().offer("lost request");
            node.client().offer("lost response");
            cluster.run(10 * MS_NS);
            cluster.network().heal();
            cluster.run(2_000 * MS_NS);

            assertEquals(21, peer.client().texts().size());
            assertEquals(21, node.client().texts().size());
            final List<ProtectedCluster.Capture> all = cluster.takeCaptured();
            assertEquals(Set.of(ours.number()), algorithmsFrom(all, node));
            assertEquals(Set.of(theirs.number()), algorithmsFrom(all, peer));
            final Set<Byte> types = all.stream().filter((captured) -> captured.from().equals(node.address()))
                .map(ProtectedCluster.Capture::type).collect(Collectors.toSet());
            assertTrue(types.containsAll(Set.of(
                PacketFlyweight.PUSH_MESSAGE, PacketFlyweight.PUSH_ACK, PacketFlyweight.PULL_SYNC,
                PacketFlyweight.PULL_REQUEST, PacketFlyweight.PULL_RESPONSE)), types.toString());
        }
    }

    /** Receivers need no rule for this, because the packet number has always selected the key. */
    @ParameterizedTest
    @EnumSource(names = {"AES_256_GCM", "AES_256_OCB"})
    void shouldChangeOnlyGcmKeyAfterItsPacketLimit(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(3).start(2, algorithm))
        {
            final long limit = 1 << 23;
            final SimulatedNode node = cluster.node(0);
            node.agent().state().sender.nextPacketNumber(limit - 5);
            cluster.takeCaptured();
            final long rejectedCount = ProtectedCluster.rejectedCount(cluster.node(1));
            for (int i = 0; i < 20; i++)
            {
                node.client().offer("message " + i);
                cluster.run(10 * MS_NS);
            }

            final Map<Integer, Long> countByEpoch = cluster.takeCaptured().stream()
                .filter(captured -> captured.from().equals(node.address()))
                .map(captured -> PacketFlyweight.packetNumber(new UnsafeBuffer(captured.datagram()), 0)).distinct()
                .collect(Collectors.groupingBy(Sender::epoch, Collectors.counting()));
            assertEquals(algorithm == Algorithm.AES_256_GCM ? Set.of(0, 1) : Set.of(0), countByEpoch.keySet());
            assertEquals(algorithm == Algorithm.AES_256_GCM, countByEpoch.get(0) == 5, countByEpoch::toString);
            assertEquals(20, cluster.node(1).client().texts().size());
            assertEquals(rejectedCount, ProtectedCluster.rejectedCount(cluster.node(1)));
        }
    }

    /** A node must not respond to packets that use an unaccepted algorithm, even if the sender has the key. */
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("pairs")
    void shouldNotFallBackToAnAlgorithmThatIsNotAccepted(final Algorithm ours, final Algorithm theirs)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(2).start(2, ours))
        {
            final SimulatedNode node = cluster.node(0);
            for (int i = 0; i < 10; i++)
            {
                cluster.inject(ProtectedCluster.ATTACKER, node, TestProtection.seal(
                    theirs, TestProtection.KEY, PacketFlyweight.PUSH_MESSAGE, 7, i, cluster.nowUs()));
            }
            cluster.takeCaptured();
            cluster.run(100 * MS_NS);

            assertEquals(10, node.counter(CounterDescriptor.REJECTED_UNKNOWN_KEY));
            final List<ProtectedCluster.Capture> all = cluster.takeCaptured();
            assertTrue(all.stream().noneMatch((captured) -> captured.to().equals(ProtectedCluster.ATTACKER)));
            assertTrue(all.stream().allMatch((captured) -> captured.from().equals(ProtectedCluster.ATTACKER) ||
                captured.datagram()[PacketFlyweight.ALGORITHM_OFFSET] == ours.number()));
        }
    }

    private static Set<Byte> algorithmsFrom(final List<ProtectedCluster.Capture> all, final SimulatedNode node)
    {
        return all.stream().filter((captured) -> captured.from().equals(node.address()))
            .map((captured) -> captured.datagram()[PacketFlyweight.ALGORITHM_OFFSET]).collect(Collectors.toSet());
    }

    static List<Arguments> pairs()
    {
        final List<Arguments> pairs = new ArrayList<>();
        final List<Algorithm> keyed = TestProtection.keyedAlgorithms();
        for (final Algorithm ours : keyed)
        {
            keyed.stream().filter((theirs) -> theirs != ours)
                .forEach((theirs) -> pairs.add(Arguments.of(ours, theirs)));
        }
        return pairs;
    }
}
