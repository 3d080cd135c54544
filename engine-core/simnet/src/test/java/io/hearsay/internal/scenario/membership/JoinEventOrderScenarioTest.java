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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_FAILED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_JOINED;
import static io.hearsay.internal.core.rings.DeliveryDescriptor.MEMBER_UPDATED;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** A member's join event precedes its first message, even if the packets with its member entry are lost. */
class JoinEventOrderScenarioTest
{
    private final SimulatedCluster cluster = new SimulatedCluster(1).link(SimulatedLink.LAN).statusRows(0).start(2);
    private final SimulatedClient client = cluster.node(0).attach(new SimulatedClient());

    @BeforeEach
    void connect()
    {
        cluster.run(10 * MS_NS);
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

    private SimulatedNode startPublisher()
    {
        return cluster.start(1).node(2);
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
