package io.hearsay.internal.crypto.protection.flood;

import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.ProtectedCluster;
import io.hearsay.internal.crypto.testing.TestProtection;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that members keep communicating and new nodes can join during a flood of forged packets.
 */
class FloodScenarioTest
{
    private static final long STEP_NS = 50_000;
    private static final int FORGED_PER_STEP = 40;

    private final SplittableRandom random = new SplittableRandom(1);

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldAdmitListedNodeDuringFlood(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(1).start(3, algorithm))
        {
            final Forgery forgery = new Forgery(algorithm, 64);
            final SimulatedNode victim = cluster.node(0);
            final SimulatedNode joiner =
                cluster.add(TestProtection.build(algorithm, TestProtection.KEY, cluster.settings()));
            for (int i = 0; i < 400; i++)
            {
                for (int j = 0; j < FORGED_PER_STEP; j++)
                {
                    final String from = "10.8." + random.nextInt(256) + "." + random.nextInt(256) + ":9";
                    cluster.inject(from, victim, forgery.of(random.nextLong(), random.nextLong(), cluster.nowUs()));
                }
                if (i % 20 == 0)
                {
                    cluster.node(1).client().offer("from member " + i);
                    joiner.client().offer("from joiner " + i);
                }
                cluster.run(STEP_NS);
            }
            cluster.run(10 * MS_NS);

            assertEquals(3, victim.counter(CounterDescriptor.PEERS_LIVE));
            assertEquals(20, of(victim, "from member "));
            assertEquals(20, of(victim, "from joiner "));
            assertEquals(400L * FORGED_PER_STEP, victim.counter(CounterDescriptor.REJECTED_NOT_AUTHENTIC) +
                victim.counter(CounterDescriptor.REJECTED_OVER_LIMIT));
            assertTrue(victim.counter(CounterDescriptor.REJECTED_OVER_LIMIT) > 10_000);
            assertEquals(List.of(), victim.errors());
            final List<ProtectedCluster.Capture> sent =
                cluster.takeCaptured().stream().filter((captured) -> captured.to().startsWith("10.8.")).toList();
            assertEquals(0, sent.size(), "the victim responded to forged packets");
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldAcceptPeerDuringFloodThatSpoofsIt(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(2).start(3, algorithm))
        {
            final Forgery forgery = new Forgery(algorithm, 64);
            final SimulatedNode victim = cluster.node(0);
            final SimulatedNode peer = cluster.node(1);
            for (int i = 0; i < 400; i++)
            {
                for (int j = 0; j < FORGED_PER_STEP; j++)
                {
                    final long number = random.nextBoolean() ? random.nextInt(10_000) : random.nextLong();
                    cluster.inject(
                        peer.address(), victim, forgery.of(peer.agent().nodeId(), number, cluster.nowUs()));
                }
                if (i % 20 == 0)
                {
                    peer.client().offer("genuine " + i);
                }
                cluster.run(STEP_NS);
            }
            cluster.run(10 * MS_NS);

            assertEquals(20, of(victim, "genuine "));
            assertEquals(20, victim.client().texts().size());
            assertEquals(2, victim.counter(CounterDescriptor.PEERS_LIVE));
            assertEquals(
                0, peer.counter(CounterDescriptor.PUSHES_WITHOUT_MAJORITY),
                "a forged packet advanced the replay window");
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldKeepPeersWhenKeyHolderFillsSenderTable(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(3).set(EngineOption.MAX_SENDERS, 16).start(3, algorithm))
        {
            final SimulatedNode victim = cluster.node(0);
            for (int id = 1; id <= 40; id++)
            {
                cluster.inject("10.7.0." + id + ":9", victim, TestProtection.seal(
                    algorithm, TestProtection.KEY, PacketFlyweight.PUSH_MESSAGE, id, 1, cluster.nowUs()));
                cluster.run(MS_NS);
            }
            assertEquals(40 - 16 / 2, victim.counter(CounterDescriptor.REJECTED_OVER_LIMIT));

            for (int i = 0; i < 20; i++)
            {
                cluster.node(1).client().offer("genuine " + i);
                victim.client().offer("from victim " + i);
                cluster.run(MS_NS);
            }
            cluster.run(10 * MS_NS);
            assertEquals(20, of(victim, "genuine "));

            // The victim pushes to the fake peers until they time out, so real peers may have to pull its messages.
            cluster.run(2_000 * MS_NS);
            assertEquals(20, of(cluster.node(1), "from victim "));
            assertEquals(20, of(cluster.node(2), "from victim "));
        }
    }

    private static long of(final SimulatedNode node, final String prefix)
    {
        return node.client().texts().stream().filter((text) -> text.startsWith(prefix)).count();
    }
}
