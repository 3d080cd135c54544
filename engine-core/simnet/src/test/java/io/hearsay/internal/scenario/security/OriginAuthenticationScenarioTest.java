package io.hearsay.internal.scenario.security;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.DatagramFilter;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ClearProtection;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that a relayed message is accepted only if it carries a valid authenticator from its origin.
 */
class OriginAuthenticationScenarioTest
{
    /** The offset of a byte in the signature, counted from the end of the batch. */
    private static final int SIGNATURE_OFFSET = -9;
    private static final int BURST = 300;
    private static final SimulatedLink NARROWEST = SimulatedLink.LAN.withMaxLength(PacketFlyweight.BASE_PACKET_LENGTH);

    @Test
    void shouldFragmentMessageThatDoesNotFitWithAuthenticator()
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(2).signedBroadcasts().link(SimulatedLink.LAN.withLoss(0.1)).start(3);
        cluster.run(SECOND_NS);
        for (int length = 680; length <= 830; length += 10)
        {
            assertTrue(cluster.node(0).client().offer("x".repeat(length)));
        }

        cluster.settle(10 * SECOND_NS);

        // A batch holds 1,050 payload bytes. The authenticator of a segment takes 290, so 7 messages are fragmented.
        assertEquals(16 + 7, cluster.node(0).messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertEquals(0, cluster.sum(CounterDescriptor.REJECTED_SIGNATURE));
    }

    @Test
    void shouldFillDatagramsWithOneSignedBatch()
    {
        final SimulatedCluster cluster = startWithLongDatagrams(2, 1);
        final WireTap tap = WireTap.on(cluster);

        offerBurst(cluster);
        cluster.settle(SECOND_NS);

        assertTrue(tap.pushes().stream().flatMap(push -> push.ranges().stream())
            .anyMatch(batch -> batch.last() - batch.first() >= 70), "A batch should have about 8 kB of messages");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldForwardLongSignedBatchesOverTheNarrowestPathsAfterThePublisherHasCrashed(final int seed)
    {
        final SimulatedCluster cluster = startWithLongDatagrams(4, seed);
        final List<String> addresses = cluster.nodes().stream().map(SimulatedNode::address).toList();
        cluster.network().link(addresses.get(1), addresses.get(2), NARROWEST.withLoss(0.05));
        cluster.network().block(addresses.get(1), addresses.get(3));
        cluster.run(12 * SECOND_NS);
        cluster.network().block(addresses.get(0), addresses.get(2));
        cluster.network().block(addresses.get(0), addresses.get(3));

        offerBurst(cluster);
        cluster.runUntil(() -> cluster.node(1).client().messages().size() == BURST, 5 * SECOND_NS);
        cluster.crash(0);

        cluster.runUntil(() -> cluster.node(3).client().messages().size() == BURST, 30 * SECOND_NS);
        assertEquals(List.of(), cluster.node(3).client().gaps());
        assertEquals(0, cluster.node(2).counter(CounterDescriptor.REJECTED_SIGNATURE));
        assertEquals(0, cluster.node(3).counter(CounterDescriptor.REJECTED_SIGNATURE));
    }

    @Test
    void shouldPushSegmentsWhenThePathNarrowsBelowQueuedBatches()
    {
        final SimulatedCluster cluster = startWithLongDatagrams(3, 4);
        cluster.link(NARROWEST.withBandwidth(20_000_000, 100_000));

        for (int i = 0; i < 10; i++)
        {
            offerBurst(cluster);
        }
        cluster.settle(20 * SECOND_NS);

        assertEquals(10 * BURST, cluster.node(2).client().messages().size());
        assertEquals(0, cluster.sum(CounterDescriptor.REJECTED_SIGNATURE));
    }

    private static SimulatedCluster startWithLongDatagrams(final int nodeCount, final int seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).signedBroadcasts()
            .transports(transport -> transport.maxDatagramLength(PacketFlyweight.MAX_PACKET_LENGTH)).start(nodeCount);
        cluster.run(SECOND_NS);
        return cluster;
    }

    private static void offerBurst(final SimulatedCluster cluster)
    {
        for (int i = 0; i < BURST; i++)
        {
            final int topic = i % 3;
            cluster.runUntil(() -> cluster.node(0).client().offer(topic, 0, new byte[100]), 10 * SECOND_NS);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {
        BatchFlyweight.ORIGIN_OFFSET, BatchFlyweight.ORIGIN_OFFSET + 7, BatchFlyweight.FIRST_SEQUENCE_OFFSET + 6,
        BatchFlyweight.FLAGS_OFFSET, BatchFlyweight.PUBLISHED_OFFSET + 5, BatchFlyweight.TOPIC_OFFSET,
        BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH, SIGNATURE_OFFSET})
    void shouldRejectTamperedMessageAndAcceptOriginalLater(final int tamperOffset)
    {
        final TamperingProtection tampering = new TamperingProtection(tamperOffset);
        final SimulatedCluster cluster = clusterWith(tampering);
        final SimulatedNode origin = cluster.node(0);
        final SimulatedNode last = cluster.node(2);
        final long requestsBefore = last.sent(PacketFlyweight.PULL_REQUEST);
        cluster.network().block(origin.address(), last.address());
        for (int i = 0; i < 10; i++)
        {
            origin.client().offer("genuine " + i);
            cluster.run(100 * MS_NS);
        }

        assertEquals(10, cluster.node(1).client().messages().size());
        assertTrue(tampering.forgedCount > 0);
        assertTrue(last.counter(CounterDescriptor.REJECTED_SIGNATURE) > 0);
        assertEquals(0, last.client().messages().size());
        final long requests = last.sent(PacketFlyweight.PULL_REQUEST) - requestsBefore;
        // The relay tampers with two streams: the origin's broadcasts, and the member records that it sends itself.
        assertTrue(requests < 2 * 15, "The node should stop sending requests to the malicious relay: " + requests);

        cluster.network().unblock(origin.address(), last.address());
        cluster.run(SECOND_NS);
        assertEquals(10, last.client().messages().size());
        cluster.assertNoErrors();
    }

    @Test
    void shouldPullFromAnotherPeerWhenRelayTampers()
    {
        final SimulatedCluster cluster = clusterWith(new TamperingProtection(SIGNATURE_OFFSET));
        final SimulatedNode last = cluster.node(2);
        cluster.add().attach(new SimulatedClient());
        cluster.discoverAll();
        cluster.run(SECOND_NS);
        cluster.network().block(cluster.node(0).address(), last.address());
        for (int i = 0; i < 100; i++)
        {
            cluster.node(0).client().offer("genuine " + i);
            cluster.run(10 * MS_NS);
        }
        cluster.run(5 * SECOND_NS);

        assertEquals(100, last.client().messages().size());
        assertTrue(last.counter(CounterDescriptor.REJECTED_SIGNATURE) > 0);
        cluster.assertNoErrors();
    }

    @Test
    void shouldRecoverMessageWhoseAuthenticatorWasTruncatedByRelay()
    {
        // The last node can receive the publisher's first message, its member entry, only through the malicious relay.
        final SimulatedCluster cluster =
            clusterWith(new TamperingProtection(TamperingProtection.TRUNCATE), (from, to, packet) ->
            !from.equals("10.0.0.0:7400") || !to.equals("10.0.0.2:7400") ||
                WireTap.type(packet) != PacketFlyweight.PULL_RESPONSE);
        final SimulatedNode last = cluster.node(2);
        cluster.network().filter(null);
        cluster.network().block(cluster.node(0).address(), last.address());
        cluster.run(SECOND_NS);
        cluster.node(0).client().offer("genuine");
        cluster.run(SECOND_NS);
        assertEquals(List.of(), last.client().messages());

        cluster.network().unblock(cluster.node(0).address(), last.address());
        cluster.run(SECOND_NS);
        assertEquals(1, last.client().messages().size());
        cluster.assertNoErrors();
    }

    /** Starts three nodes: a publisher, a malicious relay and a receiver. */
    private static SimulatedCluster clusterWith(final TamperingProtection tampering)
    {
        return clusterWith(tampering, null);
    }

    private static SimulatedCluster clusterWith(final TamperingProtection tampering, final DatagramFilter filter)
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).signedBroadcasts().start(1);
        cluster.protections((settings) -> tampering).add().attach(new SimulatedClient());
        cluster.protections((settings) -> new ClearProtection(TamperingProtection.KEY_ID, Long.MAX_VALUE));
        cluster.add().attach(new SimulatedClient());
        cluster.network().filter(filter);
        cluster.discoverAll();
        cluster.run(SECOND_NS);
        return cluster;
    }
}
