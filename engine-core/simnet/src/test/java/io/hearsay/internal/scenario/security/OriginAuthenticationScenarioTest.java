package io.hearsay.internal.scenario.security;

import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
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
    /** The offset, from the end of a batch, of the last byte of the MAC for the third of four members. */
    private static final int RECEIVER_MAC_OFFSET = -Long.BYTES - 1;

    @Test
    void shouldFragmentMessageThatDoesNotFitWithAuthenticator()
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(2).originAuthentication(8).link(SimulatedLink.LAN.withLoss(0.1)).start(3);
        cluster.run(SECOND_NS);
        for (int length = 900; length <= 1_050; length += 10)
        {
            assertTrue(cluster.node(0).client().offer("x".repeat(length)));
        }

        cluster.settle(10 * SECOND_NS);

        // A batch holds 1,050 payload bytes. An authenticator for 8 members takes 66 bytes, so 7 messages are
        // fragmented.
        assertEquals(16 + 7, cluster.node(0).messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertEquals(0, cluster.sum(CounterDescriptor.REJECTED_ORIGIN_MAC));
    }

    @ParameterizedTest
    @ValueSource(ints = {
        BatchFlyweight.ORIGIN_OFFSET, BatchFlyweight.ORIGIN_OFFSET + 7, BatchFlyweight.FIRST_SEQUENCE_OFFSET + 6,
        BatchFlyweight.FLAGS_OFFSET, BatchFlyweight.PUBLISHED_OFFSET + 5, BatchFlyweight.TOPIC_OFFSET,
        BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH, RECEIVER_MAC_OFFSET})
    void shouldRejectTamperedMessageAndAcceptOriginalLater(final int tamperOffset)
    {
        final TamperingProtection tampering = new TamperingProtection(tamperOffset);
        final SimulatedCluster cluster = clusterWith(tampering);
        final SimulatedNode origin = cluster.node(0);
        final SimulatedNode last = cluster.node(2);
        final long requestsBefore = last.counter(CounterDescriptor.REQUESTS_SENT);
        cluster.network().block(origin.address(), last.address());
        for (int i = 0; i < 10; i++)
        {
            origin.client().offer("genuine " + i);
            cluster.run(100 * MS_NS);
        }

        assertEquals(10, cluster.node(1).client().messages().size());
        assertTrue(tampering.forgedCount > 0);
        assertTrue(last.counter(CounterDescriptor.REJECTED_ORIGIN_MAC) > 0);
        assertEquals(0, last.client().messages().size());
        final long requests = last.counter(CounterDescriptor.REQUESTS_SENT) - requestsBefore;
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
        final SimulatedCluster cluster = clusterWith(new TamperingProtection(RECEIVER_MAC_OFFSET));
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
        assertTrue(last.counter(CounterDescriptor.REJECTED_ORIGIN_MAC) > 0);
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
        final SimulatedCluster cluster = new SimulatedCluster(3).originAuthentication(4).start(1);
        cluster.protections((settings) -> tampering).add().attach(new SimulatedClient());
        cluster.protections((settings) -> new ClearProtection(TamperingProtection.KEY_ID, Long.MAX_VALUE));
        cluster.add().attach(new SimulatedClient());
        cluster.network().filter(filter);
        cluster.discoverAll();
        cluster.run(SECOND_NS);
        return cluster;
    }

    /** Unconfirmed messages follow the start position but cannot be verified. They must not delay later messages. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSkipMessagesPublishedBeforeNodeBecameMember(final boolean isConfirmed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(4).originAuthentication(2).journals()
            .set(EngineOption.LOG_LENGTH, 1 << 17).start(2);
        cluster.run(SECOND_NS);
        offer(cluster, 2_000);
        cluster.run(isConfirmed ? 10 * MS_NS : 0);

        final WireTap tap = WireTap.on(cluster);
        final SimulatedNode joiner = cluster.add().attach(new SimulatedClient().ordered(true)).node();
        cluster.discoverAll();
        cluster.run(100 * MS_NS);
        offer(cluster, 100);
        cluster.run(5 * SECOND_NS);

        assertEquals(100, joiner.client().messages().size());
        assertTrue(!isConfirmed || joiner.client().gaps().isEmpty(), joiner.client().gaps()::toString);
        final long requests = tap.ofType(PacketFlyweight.PULL_REQUEST).stream()
            .filter((request) -> request.containsOrigin(cluster.node(0).nodeId())).count();
        assertTrue(requests < 20, "The node kept requesting messages that it cannot authenticate");
        cluster.mark().run(3 * SECOND_NS);
        assertEquals(0, joiner.since(CounterDescriptor.REQUESTS_SENT));
        cluster.assertNoErrors();
    }

    private static void offer(final SimulatedCluster cluster, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            cluster.node(0).client().offer("message " + i);
            cluster.run(MS_NS / 10);
        }
    }
}
