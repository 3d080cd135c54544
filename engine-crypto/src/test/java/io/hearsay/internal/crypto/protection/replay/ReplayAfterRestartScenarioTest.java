package io.hearsay.internal.crypto.protection.replay;

import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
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
import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * A receiver that restarted and a sender that did not: what was recorded before.
 */
class ReplayAfterRestartScenarioTest
{
    /**
     * The sender still lives, and its recordings are behind its present packet number but not behind the window: they
     * are as old as those of a sender that is not known.
     */
    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldRefuseOldRecordingsAfterARestartThoughTheirSenderIsKnownAgain(final Algorithm algorithm)
    {
        try (ProtectedCluster cluster = new ProtectedCluster(3).start(2, algorithm))
        {
            final byte[] recorded = recordMessage(cluster);
            cluster.run(61 * SECOND_NS, MS_NS);
            cluster.crash(0);

            final SimulatedNode reborn = cluster.restart(0);
            cluster.run(300 * MS_NS);
            assertEquals(1, reborn.counter(CounterDescriptor.PEERS_LIVE), "its sender is known");
            final long refusedBefore = ProtectedCluster.refusedCount(reborn);
            cluster.inject(ProtectedCluster.STRANGER, reborn, recorded);
            cluster.run(10 * MS_NS);

            assertEquals(
                1, ProtectedCluster.refusedCount(reborn) - refusedBefore, "an old recording was accepted");
        }
    }

    /**
     * What has left every log is not what a late joiner gets.
     */
    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldNotDeliverAfterARestartWhatNobodyRetains(final Algorithm algorithm)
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
            cluster.run(61 * SECOND_NS, MS_NS);
            cluster.crash(0);

            final SimulatedNode reborn = cluster.restart(0);
            cluster.run(300 * MS_NS);
            cluster.inject(ProtectedCluster.STRANGER, reborn, recorded);
            cluster.run(SECOND_NS);

            assertFalse(reborn.client().texts().isEmpty(), "what is retained");
            assertFalse(reborn.client().texts().contains("old"), "delivered although it was in nobody's log");
        }
    }

    /** Publish a message, and keep what the other node gets. */
    private static byte[] recordMessage(final ProtectedCluster cluster)
    {
        cluster.takeHeard();
        cluster.node(1).client().offer("old");
        cluster.run(10 * MS_NS);
        final List<byte[]> recorded = cluster.takeHeard().stream()
            .filter((heard) -> heard.to().equals(cluster.node(0).address()))
            .filter((heard) -> heard.type() == PacketFlyweight.PUSH_MESSAGE)
            .map(ProtectedCluster.Heard::datagram).toList();
        assertEquals(1, recorded.size());
        return recorded.get(0);
    }
}
