package io.hearsay.internal.scenario.reliability;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests that a node retains and retransmits its reliable messages until all members acknowledge them, and that it
 * drops best-effort messages when its log is full.
 */
class RetransmissionScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;

    @Test
    void shouldReleaseAcknowledgedMessages()
    {
        final SimulatedCluster cluster = cluster(1, 5, MIN_BUFFER_LENGTH);
        final Traffic traffic = new Traffic(cluster).from(cluster.node(0).client(), 50);

        cluster.runUntil(traffic::isComplete, SECOND_NS);
        cluster.run(MS_NS);

        assertEquals(50, cluster.node(0).messages(CounterDescriptor.MESSAGES_CONFIRMED));
        assertEquals(0, cluster.node(0).counter(CounterDescriptor.DELIVERY_TIMEOUTS));
    }

    @Test
    void shouldConfirmAfterAckIsLost()
    {
        // The message arrives but its ACK is lost. The publisher's probe timeout requests another ACK.
        final SimulatedCluster cluster = cluster(2, 2, MIN_BUFFER_LENGTH).awaitMembers().mark();
        final SimulatedNode publisher = cluster.node(0);
        final SimulatedNode receiver = cluster.node(1);
        assertTrue(publisher.client().offer("data"));
        cluster.run(20_000);
        cluster.network().block(receiver.address(), publisher.address());
        cluster.run(100 * MS_NS);
        assertEquals(1, receiver.client().messages().size());
        assertEquals(0, publisher.messages(CounterDescriptor.MESSAGES_CONFIRMED));
        cluster.network().heal();

        cluster.runUntil(() -> publisher.messages(CounterDescriptor.MESSAGES_CONFIRMED) == 1, SECOND_NS);

        assertEquals(0, publisher.sent(PacketFlyweight.PULL_RESPONSE));
        assertEquals(0, publisher.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
    }

    @Test
    void shouldRetransmitOnlyToMemberThatMissedMessage()
    {
        final SimulatedCluster cluster = cluster(9, 5, MIN_BUFFER_LENGTH).awaitMembers().mark();
        final SimulatedNode publisher = cluster.node(0);
        final String unlucky = cluster.node(4).address();
        cluster.network().filter((from, to, packet) ->
            !to.equals(unlucky) || WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE);
        assertTrue(publisher.client().offer("data"));

        cluster.runUntil(publisher.client()::isConfirmed, 50 * MS_NS);
        cluster.run(100 * MS_NS);

        assertEquals(1, publisher.sent(PacketFlyweight.PULL_RESPONSE));
        assertEquals(1, cluster.node(4).since(CounterDescriptor.MESSAGES_BY_PULL));
        assertEquals(0, cluster.since(CounterDescriptor.DUPLICATES_DROPPED));
    }

    @Test
    void shouldLimitUnackedMessagesToHalfOfLogAndKeepReceiving()
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(3).set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH).start(2);
        cluster.run(50 * MS_NS);
        final SimulatedNode publisher = cluster.node(0);
        cluster.network().block(publisher.address(), cluster.node(1).address());
        final Traffic unacked = new Traffic(cluster).lengths(500, 500).from(publisher.client(), 200);
        cluster.run(100 * MS_NS);
        final long appended = publisher.messages(CounterDescriptor.MESSAGES_PUBLISHED);
        assertTrue(appended > 25 && appended * 500 <= MIN_BUFFER_LENGTH / 2, appended + " messages");

        final ScriptedPeer peer = ScriptedPeers.addPublisher(cluster, "10.9.0.1:1", 77);
        for (int i = 1; i <= 300; i += 2)
        {
            ScriptedPeers.publish(cluster, peer, publisher, i, 2, 500);
        }

        assertEquals(300, publisher.client().messages().size());
        assertEquals(0, publisher.counter(CounterDescriptor.REJECTED_LOG_FULL));
        assertEquals(appended, publisher.messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertEquals(0, publisher.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        assertFalse(unacked.isComplete());
    }

    @Test
    void shouldExpireUnackedMessageAfterDeliveryTimeout()
    {
        final SimulatedCluster cluster = new SimulatedCluster(4)
            .set(EngineOption.DELIVERY_TIMEOUT, SECOND_NS)
            .set(EngineOption.PEER_TIMEOUT, 3_600 * SECOND_NS)
            .start(2);
        cluster.run(50 * MS_NS);
        final SimulatedNode publisher = cluster.node(0);
        cluster.network().block(cluster.node(1).address(), publisher.address());
        assertTrue(publisher.client().offer("never acknowledged"));

        cluster.run(990 * MS_NS);
        assertEquals(0, publisher.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        cluster.run(20 * MS_NS);
        assertEquals(1, publisher.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
    }

    @Test
    void shouldRestartDeliveryTimeoutOnBackPressure()
    {
        final SimulatedCluster cluster = new SimulatedCluster(5)
            .set(EngineOption.DELIVERY_TIMEOUT, SECOND_NS)
            .set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH)
            .set(EngineOption.CLIENT_LIVENESS_TIMEOUT, 60 * SECOND_NS);
        for (int i = 0; i < 2; i++)
        {
            cluster.add().attach(
                new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).rate(i == 0 ? 1e9 : 0));
        }
        cluster.discoverAll();
        cluster.run(50 * MS_NS);
        final SimulatedNode publisher = cluster.node(0);
        final Traffic traffic = new Traffic(cluster).lengths(500, 500).from(publisher.client(), 600);
        cluster.runUntil(() -> cluster.node(1).counter(CounterDescriptor.DELIVERY_BACK_PRESSURED) > 0, SECOND_NS);
        cluster.run(900 * MS_NS);
        assertEquals(0, publisher.counter(CounterDescriptor.DELIVERY_TIMEOUTS));

        cluster.node(1).client().rate(SimulatedClient.UNLIMITED);
        cluster.runUntil(traffic::isComplete, 10 * SECOND_NS);
        assertEquals(600, cluster.node(1).client().messages().size());
    }

    @Test
    void shouldNotAwaitAcksWithoutLivePeers()
    {
        final SimulatedCluster cluster = cluster(6, 1, MIN_BUFFER_LENGTH);
        final Traffic traffic = new Traffic(cluster).lengths(500, 500).from(cluster.node(0).client(), 1_000);

        cluster.runUntil(traffic::isOffered, SECOND_NS);
        cluster.run(MS_NS);

        assertEquals(1_000, cluster.node(0).messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertEquals(0, cluster.node(0).counter(CounterDescriptor.DELIVERY_TIMEOUTS));
    }

    @Test
    void shouldRetainMessagesPublishedBeforeFirstPeerStarts()
    {
        final SimulatedCluster cluster = startWithPeerDown(10);
        final SimulatedNode publisher = cluster.node(0);
        final Traffic traffic = new Traffic(cluster).lengths(500, 500).from(publisher.client(), 300);
        cluster.run(8 * SECOND_NS);
        assertFalse(traffic.isOffered(), "Unacknowledged messages should have caused back pressure");
        final long published = publisher.messages(CounterDescriptor.MESSAGES_PUBLISHED);
        assertTrue(published > 25 && published * 500 <= MIN_BUFFER_LENGTH / 2, published + " messages");

        final SimulatedNode joiner = cluster.restart(1);
        final long elapsedNs = cluster.runUntil(() -> joiner.client().receivedCount() == 300, SECOND_NS);

        assertTrue(elapsedNs < 100 * MS_NS, "The last message arrived " + elapsedNs + " ns after the peer started");
        assertEquals(0, publisher.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        cluster.assertNoErrors();
    }

    @Test
    void shouldNotBlameTheNetworkBeforeDiscoveryReturnsAnAddress()
    {
        final SimulatedCluster cluster = new SimulatedCluster(11);
        final SimulatedNode node = cluster.add();
        cluster.add();
        cluster.crash(1);
        cluster.run(15 * SECOND_NS);
        cluster.discoverAll();
        cluster.run(9 * SECOND_NS);
        cluster.assertNoErrors();

        cluster.run(2 * SECOND_NS);

        assertEquals(
            List.of(Warning.Code.NO_CONTACT), node.errors().stream().map(error -> ((Warning)error).code()).toList());
    }

    @Test
    void shouldLogOnceThatNoPeerIsReachable()
    {
        final SimulatedCluster cluster = startWithPeerDown(11);
        final SimulatedNode publisher = cluster.node(0);
        final Traffic traffic = new Traffic(cluster).lengths(500, 500).from(publisher.client(), 1_000);
        cluster.run(9 * SECOND_NS);
        assertEquals(0, publisher.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        final long unacked = publisher.messages(CounterDescriptor.MESSAGES_PUBLISHED);

        cluster.run(12 * SECOND_NS);

        assertTrue(traffic.isOffered(), "Publishing should resume after the delivery timeout");
        assertEquals(1_000, publisher.messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertTrue(publisher.counter(CounterDescriptor.DELIVERY_TIMEOUTS) >= unacked);
        assertEquals(
            List.of(Warning.Code.NO_CONTACT, Warning.Code.UNACKNOWLEDGED),
            publisher.errors().stream().map(error -> ((Warning)error).code()).sorted().toList());
    }

    @Test
    void shouldDropBestEffortAndQueueReliableMessagesWhenLogIsFull()
    {
        final SimulatedCluster cluster = cluster(7, 1, MIN_BUFFER_LENGTH);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient reader =
            node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).deliverLocal(true).rate(0));
        final SimulatedClient bestEffort = node.attach(new SimulatedClient());
        new Traffic(cluster).lengths(500, 500).flags(PublicationDescriptor.BEST_EFFORT).from(bestEffort, 1_000);
        cluster.run(100 * MS_NS);
        final long dropped = node.counter(CounterDescriptor.BEST_EFFORT_DROPPED);
        assertTrue(dropped > 700, dropped + " dropped");
        assertEquals(1_000, dropped + node.messages(CounterDescriptor.MESSAGES_PUBLISHED));

        for (int i = 0; i < 50; i++)
        {
            final byte[] payload = Traffic.payload(node.client(), i, 500);
            assertTrue(node.client().offer(0, PublicationDescriptor.RELIABLE, payload));
        }
        cluster.run(100 * MS_NS);
        assertEquals(1_000 - dropped, node.messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertEquals(dropped, node.counter(CounterDescriptor.BEST_EFFORT_DROPPED));

        reader.rate(SimulatedClient.UNLIMITED);
        cluster.run(100 * MS_NS);
        final int count = reader.messages().size();
        assertEquals(1_050 - dropped, count);
        for (int i = 0; i < 50; i++)
        {
            assertArrayEquals(
                Traffic.payload(node.client(), i, 500), reader.messages().get(count - 50 + i).payload());
        }
    }

    /** Starts a node whose discovery result lists a second node that is down. */
    private static SimulatedCluster startWithPeerDown(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH);
        cluster.add().attach(new SimulatedClient());
        cluster.add();
        cluster.crash(1);
        cluster.discoverAll();
        return cluster;
    }

    private static SimulatedCluster cluster(final long seed, final int nodeCount, final int logLength)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, logLength).start(nodeCount);
        cluster.run(50 * MS_NS);
        return cluster;
    }
}
