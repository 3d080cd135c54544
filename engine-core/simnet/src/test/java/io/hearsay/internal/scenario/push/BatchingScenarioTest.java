package io.hearsay.internal.scenario.push;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests how published messages are combined into datagrams, and split into the records of a delivery ring. */
class BatchingScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;

    @Test
    void shouldBatchAlternatingTopicsUpToDatagramLength()
    {
        final SimulatedCluster cluster = cluster(6);
        final SimulatedClient publisher = cluster.node(0).client();
        for (int i = 0; i < 400; i++)
        {
            assertTrue(publisher.offer(i % 4, PublicationDescriptor.RELIABLE, new byte[18]));
        }

        cluster.runUntil(cluster::isComplete, SECOND_NS);

        // A 1,408-byte datagram holds 57 of these messages, three quarters of which carry their own topic.
        final long pushes = cluster.node(0).counter(CounterDescriptor.PUSHES_SENT);
        assertTrue(pushes <= 9, pushes + " datagrams");
        final List<ReceivedMessage> messages = cluster.node(1).client().messages();
        for (int i = 0; i < 400; i++)
        {
            // Sequence 1 is the publisher's member entry, so application messages start at 2.
            assertEquals(i + 2, messages.get(i).sequence());
            assertEquals(i % 4, messages.get(i).topic());
        }
    }

    @Test
    void shouldSplitBatchThatExceedsMaximumRingRecord()
    {
        final SimulatedCluster cluster = new SimulatedCluster(7)
            .transports((transport) -> transport.maxDatagramLength(8_192));
        final int[] lengths = {MIN_BUFFER_LENGTH, 1 << 20};
        for (int i = 0; i < 2; i++)
        {
            final SimulatedNode node = cluster.add();
            node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, lengths[i]).deliverLocal(true));
            // This client's delivery ring limits a record to 4 KiB, which is smaller than a datagram.
            node.attach(
                new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH / 2).deliverLocal(true));
        }
        cluster.discoverAll();
        cluster.run(10 * MS_NS);
        final Traffic traffic = new Traffic(cluster).topics(2).lengths(0, 100).fromAll(2_000);

        cluster.runUntil(traffic::isComplete, 5 * SECOND_NS);

        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(4_000, node.clients().get(0).messages().size());
            assertEquals(4_000, node.clients().get(1).messages().size());
        }
        cluster.assertNoErrors();
    }

    private static SimulatedCluster cluster(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .link(SimulatedLink.LAN.withDelay(50_000, 50_000)).start(2);
        cluster.run(50 * MS_NS);
        return cluster;
    }
}
