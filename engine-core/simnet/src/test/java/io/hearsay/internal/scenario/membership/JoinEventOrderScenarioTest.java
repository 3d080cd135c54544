package io.hearsay.internal.scenario.membership;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.MemberEvent;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_FAILED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_JOINED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_LEFT;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_UPDATED;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** A member's join event precedes its first message, for ordered and unordered clients. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class JoinEventOrderScenarioTest
{
    private final boolean isOrdered;
    private SimulatedCluster cluster;
    private SimulatedClient client;

    JoinEventOrderScenarioTest(final boolean isOrdered)
    {
        this.isOrdered = isOrdered;
        startCluster(1);
    }

    @Test
    void shouldReportJoinFirstUnderLoss()
    {
        for (int seed = 0; seed < 20; seed++)
        {
            startCluster(seed);
            cluster.link(SimulatedLink.LAN.withLoss(0.2));
            final SimulatedNode publisher = startPublisher();
            publisher.client().offer("first");

            assertJoinedFirst(publisher.nodeId(), "node-2");
        }
    }

    @Test
    void shouldReportJoinBeforeAPointToPointMessageThatOvertakesTheEntry()
    {
        dropEntryOfPublisher();
        final SimulatedNode publisher = startPublisher();
        cluster.run(20 * MS_NS);
        publisher.client().offerTo(cluster.node(0), "first");
        cluster.run(20 * MS_NS);
        cluster.network().filter(null);

        assertJoinedFirst(publisher.nodeId(), "node-2");
    }

    @Test
    void shouldFetchTheEntryFromTheSendersTableWhenItsMessageIsUnavailable()
    {
        cluster.network().filter((from, to, packet) ->
            WireTap.type(packet) != PacketFlyweight.PULL_SYNC && WireTap.type(packet) != PacketFlyweight.PULL_RESPONSE);
        final SimulatedNode publisher = startPublisher();
        cluster.run(20 * MS_NS);
        assertEquals(0, events(publisher.nodeId()).count());

        publisher.client().offerTo(cluster.node(0), "first");

        cluster.runUntil(() -> client.receivedCount() > 0, 5 * MS_NS);
        assertJoinedFirst(publisher.nodeId(), "node-2");
    }

    @Test
    void shouldDeliverWithoutTheEntryAndReportItAsAnUpdate()
    {
        dropEntryOfPublisher();
        final SimulatedNode publisher = startPublisher();
        cluster.run(20 * MS_NS);
        publisher.client().offerTo(cluster.node(0), "first");
        assertJoinedFirst(publisher.nodeId(), "");

        cluster.network().filter(null);

        awaitEvents(publisher.nodeId(), MEMBER_JOINED, MEMBER_UPDATED);
    }

    @Test
    void shouldReportJoinOfAMemberThatCrashedBeforeItsEntryArrived()
    {
        dropEntryOfPublisher();
        final SimulatedNode publisher = startPublisher();
        cluster.run(20 * MS_NS);
        publisher.client().offer("first");
        cluster.run(5 * MS_NS);
        cluster.crash(2);

        assertJoinedFirst(publisher.nodeId(), "");
        awaitEvents(publisher.nodeId(), MEMBER_JOINED, MEMBER_FAILED);
    }

    @Test
    void shouldReportJoinBeforeARelayedMessage()
    {
        final SimulatedNode publisher = startRelayedPublisher();

        assertJoinedFirst(publisher.nodeId(), "node-2");
    }

    @Test
    void shouldReceiveTheEntryOfAMemberThatLeavesAfterItsFirstReceipt()
    {
        dropEntryOfPublisher();
        final SimulatedNode publisher = startPublisher();
        cluster.run(20 * MS_NS);
        publisher.client().offer("first");
        cluster.run(100 * MS_NS);
        assertFalse(publisher.client().isConfirmed(), "A cumulative ACK cannot pass the missing entry");
        cluster.network().filter(null);
        cluster.runUntil(publisher.client()::isConfirmed, SECOND_NS);
        cluster.stop(2);

        assertJoinedFirst(publisher.nodeId(), "node-2");
        assertEquals(List.of(), client.gaps());
    }

    @Test
    void shouldReportJoinAndDepartureOfAMemberThatWasNeverAPeer()
    {
        final SimulatedNode publisher = startRelayedPublisher();
        cluster.stop(2);

        assertJoinedFirst(publisher.nodeId(), "node-2");
        awaitEvents(publisher.nodeId(), MEMBER_JOINED, MEMBER_LEFT);
    }

    @Test
    void shouldReportFailureOfARelayedMemberBeforeConfirmingWithoutIt()
    {
        final SimulatedNode publisher = startRelayedPublisher();
        awaitEvents(publisher.nodeId(), MEMBER_JOINED);
        cluster.crash(2);
        cluster.start(20); // The periodic check of the reported members then takes too long to report the failure.
        cluster.node(0).client().offer("needs a receipt");

        cluster.runUntil(cluster.node(0).client()::isConfirmed, 10 * SECOND_NS);

        assertEquals(List.of(MEMBER_JOINED, MEMBER_FAILED),
            events(publisher.nodeId()).map(MemberEvent::event).toList());
    }

    @Test
    void shouldReportFailureOfAPeerBeforeConfirmingWithoutIt()
    {
        final long peerId = startPublisher().nodeId();
        cluster.start(20); // The periodic scan of the members then takes too long to report the failure.
        cluster.run(SECOND_NS);
        cluster.crash(2);
        cluster.node(0).client().offer("needs a receipt");

        cluster.runUntil(cluster.node(0).client()::isConfirmed, 10 * SECOND_NS);

        assertEquals(List.of(MEMBER_JOINED, MEMBER_FAILED), events(peerId).map(MemberEvent::event).toList());
    }

    @Test
    void shouldReportJoinAfterIdRenewal()
    {
        final SimulatedNode publisher = startPublisher();
        cluster.run(SECOND_NS);
        publisher.clock().jumpUs(2_000_000);
        publisher.client().offer("first");
        cluster.runUntil(() -> publisher.agent().nodeId() != publisher.nodeId(), SECOND_NS);

        assertJoinedFirst(publisher.agent().nodeId(), "node-2");
    }

    @Test
    void shouldReportJoinBeforeRetainedMessagesOfAReplacedMember()
    {
        final SimulatedNode publisher = startPublisher();
        publisher.client().offer("first");
        cluster.run(SECOND_NS);
        cluster.crash(2);
        cluster.restart(2);
        cluster.run(10 * SECOND_NS);

        client = cluster.node(0).attach(new SimulatedClient().ordered(isOrdered).retained(true));

        assertJoinedFirst(publisher.nodeId(), "node-2");
        awaitEvents(publisher.nodeId(), MEMBER_JOINED, MEMBER_FAILED);
    }

    @Test
    void shouldReportEachMemberOnceWheneverTheClientAttaches()
    {
        final SimulatedNode publisher = startPublisher();
        for (int i = 0; i < 30; i++)
        {
            cluster.node(0).attach(new SimulatedClient().ordered(isOrdered));
            publisher.client().offer("message " + i);
            cluster.run(100_000);
        }
        cluster.run(SECOND_NS);

        for (final SimulatedClient attached : cluster.node(0).clients())
        {
            client = attached;
            assertJoinedFirst(publisher.nodeId(), "node-2");
            assertEquals(3, client.memberEvents().size());
        }
    }

    private void startCluster(final long seed)
    {
        cluster = new SimulatedCluster(seed).link(SimulatedLink.LAN).statusRows(0).start(2);
        client = cluster.node(0).attach(new SimulatedClient().ordered(isOrdered));
        cluster.run(10 * MS_NS);
    }

    private SimulatedNode startPublisher()
    {
        return cluster.start(1).node(2);
    }

    private SimulatedNode startRelayedPublisher()
    {
        final SimulatedNode publisher = startPublisher();
        cluster.network().group("publisher", List.of(publisher.address()));
        cluster.network().group("subscriber", List.of(cluster.node(0).address()));
        cluster.network().separate("publisher", "subscriber");
        publisher.client().offer("first");
        return publisher;
    }

    private void dropEntryOfPublisher()
    {
        cluster.network().filter((from, to, packet) ->
            !new String(packet, StandardCharsets.ISO_8859_1).contains("name=node-2"));
    }

    private void assertJoinedFirst(final long nodeId, final String name)
    {
        cluster.runUntil(() -> client.receivedCount() > 0, 30 * SECOND_NS);
        assertEquals(new MemberEvent(nodeId, MEMBER_JOINED, 0), events(nodeId).findFirst().orElse(null));
        assertEquals(name, client.nameAtJoin(nodeId));
    }

    private void awaitEvents(final long nodeId, final Integer... expected)
    {
        cluster.runUntil(() -> events(nodeId).count() >= expected.length, 10 * SECOND_NS);
        assertEquals(List.of(expected), events(nodeId).map(MemberEvent::event).toList());
    }

    private Stream<MemberEvent> events(final long nodeId)
    {
        return client.memberEvents().stream().filter((event) -> event.nodeId() == nodeId);
    }
}
