package io.hearsay.internal.scenario.journal;

import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests which fragmented messages a node delivers after it has restarted with holes in its journal. */
class InterruptedMessageScenarioTest
{
    private static final int MESSAGES = 3;
    private static final int FRAGMENTS = 3;
    private static final int LARGE_LENGTH = FRAGMENTS * FragmentFlyweight.BYTES_LENGTH;

    /** The sequence number after the publisher's member record. */
    private static final long FIRST = 2;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseOnlyTheMessageThatWasPartlyJournaled(final boolean isInterleaved)
    {
        for (int i = 0; i < MESSAGES * FRAGMENTS; i++)
        {
            restartWithOneFragment(isInterleaved, i);
        }
    }

    private static void restartWithOneFragment(final boolean isInterleaved, final int fragmentIndex)
    {
        // Each datagram carries one fragment or message, and the publishing clients alternate.
        final SimulatedCluster cluster = new SimulatedCluster(7).journals()
            .set(EngineOption.MAX_DATAGRAM_LENGTH, 1_200).set(EngineOption.PUBLISH_LIMIT, 1).start(3);
        final SimulatedClient other = cluster.node(0).attach(new SimulatedClient());
        cluster.run(300 * MS_NS);
        admit(cluster, sequence -> false);
        for (int i = 0; i < MESSAGES; i++)
        {
            assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.RELIABLE, new byte[LARGE_LENGTH]));
        }
        for (int i = 0; isInterleaved && i < MESSAGES * FRAGMENTS; i++)
        {
            assertTrue(other.offer("x".repeat(700)));
        }
        cluster.run(SECOND_NS);
        final List<Long> small = sequences(cluster.node(1).client(), false);
        final long[] fragments = LongStream.iterate(FIRST, sequence -> sequence + 1)
            .filter(sequence -> !small.contains(sequence)).limit(MESSAGES * FRAGMENTS).toArray();
        assertEquals(isInterleaved, fragments[FRAGMENTS - 1] - fragments[0] >= FRAGMENTS);
        admit(cluster, sequence -> sequence == fragments[fragmentIndex]);
        cluster.runUntil(
            () -> cluster.journal(2).wasAppended(cluster.node(0).nodeId(), fragments[fragmentIndex]), 4 * SECOND_NS);

        cluster.crash(2);
        admit(cluster, sequence -> true);
        final SimulatedClient restarted = cluster.restart(2).client();
        cluster.run(3 * SECOND_NS);

        final int firstIndex = fragmentIndex - fragmentIndex % FRAGMENTS;
        assertEquals(
            List.of(DeliveryDescriptor.GAP_CAUSE_INCOMPLETE + " at " + fragments[firstIndex]),
            restarted.gaps().stream().map(gap -> gap.cause() + " at " + gap.first()).toList());
        assertEquals(MESSAGES - 1, sequences(restarted, true).size());
        assertEquals(small, sequences(restarted, false));
    }

    /** Drops the datagrams that would bring other messages of the publisher to the third node. */
    private static void admit(final SimulatedCluster cluster, final LongPredicate isAdmitted)
    {
        cluster.network().filter((from, to, packet) ->
            !to.equals(cluster.node(2).address()) || !PacketFlyweight.hasBatches(WireTap.type(packet)) ||
            WireTap.parse(0, from, to, packet).ranges().stream()
                .allMatch(range -> range.origin() != cluster.node(0).nodeId() || isAdmitted.test(range.first())));
    }

    private static List<Long> sequences(final SimulatedClient client, final boolean isLarge)
    {
        return client.messages().stream().filter(message -> isLarge == (message.payload().length == LARGE_LENGTH))
            .map(ReceivedMessage::sequence).sorted().toList();
    }
}
