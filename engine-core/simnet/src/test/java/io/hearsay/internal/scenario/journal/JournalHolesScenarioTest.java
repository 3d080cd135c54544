package io.hearsay.internal.scenario.journal;

import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a node which crashes during heavy packet loss still knows every message that it lacks. */
class JournalHolesScenarioTest
{
    private static final int LOSS_INTERVAL = 4;

    @ParameterizedTest
    @ValueSource(ints = {100, 1_200})
    void shouldFetchEveryMissingMessageAfterCrash(final int holeCount)
    {
        final int count = holeCount * LOSS_INTERVAL;
        final SimulatedCluster cluster =
            new SimulatedCluster(7).journals().set(EngineOption.LOG_LENGTH, 16 << 20).start(3);
        final long publisher = cluster.node(0).nodeId();
        cluster.run(300 * MS_NS);
        // Requests are dropped too, so that retransmissions do not occupy the congestion window.
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PULL_REQUEST &&
            (!to.equals(cluster.node(2).address()) || !PacketFlyweight.hasBatches(WireTap.type(packet)) ||
            WireTap.parse(0, from, to, packet).ranges().stream().allMatch(ids -> ids.first() % LOSS_INTERVAL != 0)));
        for (int i = 0; i < count; i++)
        {
            assertTrue(cluster.node(0).client().offer("x"));
            cluster.run(MS_NS);
        }
        final long rangeCount = LongStream.rangeClosed(2, count + 1)
            .filter(sequence -> cluster.journal(2).wasAppended(publisher, sequence) &&
                !cluster.journal(2).wasAppended(publisher, sequence - 1)).count();
        assertTrue(rangeCount >= Math.min(holeCount - 10, 1_000), "The journal has only " + rangeCount + " holes");

        cluster.crash(2);
        cluster.network().filter((from, to, packet) -> true);
        cluster.restart(2);
        cluster.run(3 * SECOND_NS);

        assertEquals(List.of(), LongStream.rangeClosed(1, count + 1)
            .filter(sequence -> !cluster.journal(2).wasAppended(publisher, sequence)).boxed().toList());
    }
}
