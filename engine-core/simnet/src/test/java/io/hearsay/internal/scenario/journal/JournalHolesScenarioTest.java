package io.hearsay.internal.scenario.journal;

import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests a node with a journal that stops after packet loss has left holes in a stream. */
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

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void shouldNotReportALossAgainAfterRestart(final int holeCount)
    {
        final SimulatedCluster cluster = new SimulatedCluster(7).journals().start(3);
        cluster.run(300 * MS_NS);
        withhold(cluster, sequence -> sequence % LOSS_INTERVAL == 0);
        publish(cluster, holeCount * LOSS_INTERVAL);
        cluster.runUntil(() -> cluster.node(2).client().gaps().size() == holeCount, 60 * SECOND_NS);

        cluster.crash(2);
        final SimulatedClient client = cluster.restart(2).attach(new SimulatedClient().ordered(true));
        publish(cluster, 1);
        cluster.run(30 * SECOND_NS);

        assertEquals(List.of(), client.gaps());
        assertEquals(1, client.messages().size());
    }

    @Test
    void shouldDeliverMessagesBehindARepairedHoleBeforeClosing()
    {
        final int count = 500;
        final SimulatedCluster cluster = new SimulatedCluster(7).journals().start(3);
        final SimulatedClient client =
            cluster.node(2).attach(new SimulatedClient().ordered(true).rings(16_384, 16_384).rate(0));
        cluster.run(300 * MS_NS);
        withhold(cluster, sequence -> sequence == 2);
        publish(cluster, count);
        cluster.runUntil(() -> cluster.node(2).client().messages().size() == count - 1, 5 * SECOND_NS);
        withhold(cluster, sequence -> false);
        cluster.runUntil(() -> cluster.node(2).client().messages().size() == count, 5 * SECOND_NS);

        client.rate(500);
        cluster.leave(2);
        cluster.runUntil(client::isClosed, 5 * SECOND_NS);

        assertEquals(2 * count, cluster.node(2).counter(CounterDescriptor.MESSAGES_DELIVERED), "for both clients");
        assertEquals(ClientPort.CLOSED_BY_ENGINE, client.closedReason());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void shouldNotifyAClientThatItWasTooSlowForTheShutdown(final int messagesPerSecond)
    {
        final SimulatedCluster cluster = new SimulatedCluster(7).journals().start(3);
        final SimulatedClient client =
            cluster.node(2).attach(new SimulatedClient().ordered(true).rings(16_384, 16_384).rate(messagesPerSecond));
        cluster.run(300 * MS_NS);
        publish(cluster, 1_000);

        cluster.leave(2);
        cluster.runUntil(client::isClosed, 30 * SECOND_NS);

        assertEquals(ClientPort.CLOSED_WITH_BACKLOG, client.closedReason());
        assertEquals(1, cluster.node(2).errors().size());
    }

    private static void publish(final SimulatedCluster cluster, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            assertTrue(cluster.node(0).client().offer("x".repeat(100)));
            cluster.run(MS_NS);
        }
    }

    /** Drops the datagrams that would bring the selected messages of the first node to the third node. */
    private static void withhold(final SimulatedCluster cluster, final LongPredicate isWithheld)
    {
        cluster.network().filter((from, to, packet) ->
            !to.equals(cluster.node(2).address()) || !PacketFlyweight.hasBatches(WireTap.type(packet)) ||
            WireTap.parse(0, from, to, packet).ranges().stream()
                .noneMatch(range -> range.origin() == cluster.node(0).nodeId() && isWithheld.test(range.first())));
    }
}
