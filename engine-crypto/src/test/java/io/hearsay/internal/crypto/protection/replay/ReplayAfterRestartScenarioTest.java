package io.hearsay.internal.crypto.protection.replay;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.ProtectedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Replays old packets to a receiver that has restarted while their sender kept running.
 */
class ReplayAfterRestartScenarioTest
{
    /**
     * The recorded packet number is inside the new replay window, so only the timestamp check can reject the packet.
     */
    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldRejectStaleReplayFromKnownSender(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(3).start(2, algorithm))
        {
            final byte[] recorded = recordMessage(cluster);
            cluster.run(61 * SECOND_NS);
            cluster.crash(0);

            final SimulatedNode restarted = cluster.restart(0);
            cluster.run(300 * MS_NS);
            assertEquals(1, restarted.counter(CounterDescriptor.PEERS_LIVE), "the sender must be a live peer");
            final long rejectedBefore = ProtectedCluster.rejectedCount(restarted);
            cluster.inject(ProtectedCluster.ATTACKER, restarted, recorded);
            cluster.run(10 * MS_NS);

            assertEquals(
                1, ProtectedCluster.rejectedCount(restarted) - rejectedBefore, "an old recording was accepted");
        }
    }

    /** A replay must not resurrect a message that every node has already evicted from its log. */
    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldNotDeliverEvictedMessageFromReplay(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster =
            new ProtectedCluster(4).set(EngineOption.LOG_LENGTH, 64 * 1024).start(2, algorithm))
        {
            final byte[] recorded = recordMessage(cluster);
            for (int i = 0; i < 200; i++)
            {
                cluster.node(1).client().offer("x".repeat(1_000));
                cluster.run(MS_NS);
            }
            assertEquals(201, cluster.node(0).client().texts().size());
            cluster.run(61 * SECOND_NS);
            cluster.crash(0);

            final SimulatedNode restarted = cluster.restart(0);
            cluster.run(300 * MS_NS);
            cluster.inject(ProtectedCluster.ATTACKER, restarted, recorded);
            cluster.node(1).client().offer("new");
            cluster.run(SECOND_NS);

            assertEquals(List.of("new"), restarted.client().texts());
        }
    }

    /** Publishes a message and returns the datagram that carried it. */
    private static byte[] recordMessage(final ProtectedCluster cluster)
    {
        cluster.takeCaptured();
        cluster.node(1).client().offer("old");
        cluster.run(10 * MS_NS);
        final List<byte[]> recorded = cluster.takeCaptured().stream()
            .filter((captured) -> captured.to().equals(cluster.node(0).address()))
            .filter((captured) -> captured.type() == PacketFlyweight.PUSH_MESSAGE)
            .map(ProtectedCluster.Capture::datagram).toList();
        assertEquals(1, recorded.size());
        return recorded.get(0);
    }
}
