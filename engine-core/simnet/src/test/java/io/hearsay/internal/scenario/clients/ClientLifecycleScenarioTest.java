package io.hearsay.internal.scenario.clients;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ClearProtection;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests attaching and detaching clients under load, and the batching and local delivery of published messages.
 */
class ClientLifecycleScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;

    @Test
    void shouldPublishMessagesOfferedBeforeDetach()
    {
        final SimulatedCluster cluster = cluster(1);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient leaving = node.attach(new SimulatedClient());
        int offered = 0;
        while (leaving.offer(0, PublicationDescriptor.RELIABLE, Traffic.payload(leaving, offered, 200)))
        {
            offered++;
        }
        assertTrue(node.agent().detach(leaving.id()));
        assertTrue(node.agent().detach(leaving.id()), "Repeating the call should succeed");

        cluster.runUntil(cluster::isComplete, 5 * SECOND_NS);

        assertTrue(offered > 100);
        assertEquals(offered, cluster.node(1).client().messages().size());
        assertEquals(1, leaving.closedCount());
        assertEquals(ClientPort.CLOSED_BY_CLIENT, leaving.closedReason());
        assertFalse(node.agent().detach(leaving.id()));
        assertFalse(node.client().isClosed());
    }

    @Test
    void shouldDeliverNothingAfterDetach()
    {
        final SimulatedCluster cluster = cluster(2);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient leaving = node.attach(new SimulatedClient().ordered(true));
        node.agent().detach(leaving.id());
        cluster.run(MS_NS);
        assertEquals(1, leaving.closedCount());
        final Traffic traffic = new Traffic(cluster).lengths(100, 200).from(cluster.node(1).client(), 2_000);

        cluster.runUntil(() -> traffic.isOffered() && node.client().messages().size() == 2_000, 5 * SECOND_NS);

        assertEquals(0, leaving.messages().size());
        assertEquals(0, node.counter(CounterDescriptor.SLOW_CLIENTS_DISCONNECTED));
    }

    @Test
    void shouldAttachAndDetachClientsUnderLoad()
    {
        final SimulatedCluster cluster = cluster(3);
        final SimulatedNode node = cluster.node(1);
        final Traffic traffic = new Traffic(cluster).lengths(50, 150).fromAll(1_500);
        final List<SimulatedClient> detached = new ArrayList<>();
        for (int i = 0; i < 20; i++)
        {
            final SimulatedClient temporaryClient = node.attach(
                new SimulatedClient().ordered(i % 2 == 0).deliverLocal(i % 3 == 0).retained(i % 5 == 0).rate(5_000));
            detached.add(temporaryClient);
            cluster.run(2 * MS_NS);
            assertTrue(temporaryClient.offer("from " + i));
            node.agent().detach(temporaryClient.id());
        }

        cluster.runUntil(
            () -> traffic.isOffered() && cluster.node(0).client().messages().size() == 1_520, 20 * SECOND_NS);
        cluster.runUntil(() -> node.client().messages().size() == 1_500, SECOND_NS);

        cluster.run(5 * MS_NS);
        for (final SimulatedClient temporaryClient : detached)
        {
            assertEquals(1, temporaryClient.closedCount());
            assertEquals(ClientPort.CLOSED_BY_CLIENT, temporaryClient.closedReason());
        }
        assertEquals(1, node.counter(CounterDescriptor.CLIENTS));
        cluster.assertNoErrors();
    }

    @Test
    void shouldRejectClientsAboveLimit()
    {
        final SimulatedCluster cluster = new SimulatedCluster(4).set(EngineOption.MAX_CLIENTS, 2);
        final SimulatedNode node = cluster.add();
        final SimulatedClient first = node.attach(new SimulatedClient());
        node.attach(new SimulatedClient());

        assertThrows(AssertionError.class, () -> node.attach(new SimulatedClient()));
        node.agent().detach(first.id());
        cluster.run(MS_NS);
        node.attach(new SimulatedClient());
        assertEquals(3, node.clients().size());
    }

    @Test
    void shouldNotifyClientsWhenEngineCloses()
    {
        final SimulatedCluster cluster = cluster(5);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient second = node.attach(new SimulatedClient().ordered(true));
        final SimulatedClient leaving = node.attach(new SimulatedClient());
        new Traffic(cluster).fromAll(2_000);
        cluster.run(2 * MS_NS);
        node.agent().detach(leaving.id());

        cluster.stop(0);
        node.agent().onClose();

        assertEquals(0, node.agent().doWork());
        assertTrue(((ClearProtection)node.protection()).isClosed());
        for (final SimulatedClient client : node.clients())
        {
            assertEquals(1, client.closedCount());
            assertEquals(
                client == leaving ? ClientPort.CLOSED_BY_CLIENT : ClientPort.CLOSED_BY_ENGINE, client.closedReason());
        }
        assertTrue(second.isClosed());
        assertFalse(node.agent().attach(new SimulatedClient()), "A closed agent should reject new clients");
        cluster.run(100 * MS_NS);
        assertEquals(List.of(), node.errors());
    }

    @Test
    void shouldBatchLocalMessagesByTopicUpToDatagramLength()
    {
        final SimulatedCluster cluster = cluster(6);
        final SimulatedClient publisher = cluster.node(0).client();
        for (int i = 0; i < 400; i++)
        {
            assertTrue(publisher.offer(i / 100, PublicationDescriptor.RELIABLE, new byte[18]));
        }

        cluster.runUntil(cluster::isComplete, SECOND_NS);

        // A 1,408-byte datagram holds 66 messages of 20 bytes, so each of the four topics needs about two datagrams.
        final long pushes = cluster.node(0).counter(CounterDescriptor.PUSHES_SENT);
        assertTrue(pushes <= 9, pushes + " datagrams");
        final List<ReceivedMessage> messages = cluster.node(1).client().messages();
        for (int i = 0; i < 400; i++)
        {
            // Sequence 1 is the publisher's member entry, so application messages start at 2.
            assertEquals(i + 2, messages.get(i).sequence());
            assertEquals(i / 100, messages.get(i).topic());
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
                new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH / 2).deliverLocal(true).ordered(true));
        }
        cluster.discoverAll();
        cluster.run(10 * MS_NS);
        final Traffic traffic = new Traffic(cluster).lengths(0, 100).fromAll(2_000);

        cluster.runUntil(traffic::isComplete, 5 * SECOND_NS);

        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(4_000, node.clients().get(0).messages().size());
            assertEquals(4_000, node.clients().get(1).messages().size());
        }
        cluster.assertNoErrors();
    }

    @Test
    void shouldDeliverLocalMessagesOnlyToClientsThatOptIn()
    {
        final SimulatedCluster cluster = cluster(8);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient localSubscriber = node.attach(new SimulatedClient().deliverLocal(true));
        final SimulatedClient ordered = node.attach(new SimulatedClient().deliverLocal(true).ordered(true));
        final SimulatedClient other = node.attach(new SimulatedClient());
        final Traffic traffic =
            new Traffic(cluster).from(node.client(), 500).from(other, 500).from(localSubscriber, 500);

        cluster.runUntil(traffic::isComplete, SECOND_NS);

        assertEquals(1_500, localSubscriber.messages().size());
        assertEquals(1_500, ordered.messages().size());
        assertEquals(0, other.messages().size());
        assertEquals(0, node.client().messages().size());
        for (final SimulatedClient publisher : List.of(node.client(), other, localSubscriber))
        {
            assertOrderOf(publisher, localSubscriber.messages());
            assertOrderOf(publisher, cluster.node(1).client().messages());
        }
    }

    /** Asserts that the list contains all messages of the publisher in the order in which they were offered. */
    private static void assertOrderOf(final SimulatedClient publisher, final List<ReceivedMessage> messages)
    {
        int expected = 0;
        for (final ReceivedMessage message : messages)
        {
            final byte[] payload = message.payload();
            if (payload[3] == publisher.id())
            {
                assertEquals(expected, (payload[6] & 0xFF) << 8 | payload[7] & 0xFF);
                expected++;
            }
        }
        assertEquals(publisher.offeredCount(), expected);
    }

    private static SimulatedCluster cluster(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .link(SimulatedLink.LAN.withDelay(50_000, 50_000)).start(2);
        cluster.run(50 * MS_NS);
        return cluster;
    }
}
