package io.hearsay.system.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.History;
import io.hearsay.internal.core.membership.MemberChange;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.PollingFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the member list, and the order of member events relative to messages and receipts. */
class MemberEventTest extends PollingFixture
{
    private static final MemberChange JOINED_FIRST = new MemberChange(Member.Event.JOINED, 0);

    @Test
    void shouldDiscoverAllMembersThroughOneSeed()
    {
        assertDiscovery(5);
    }

    @Tag("long")
    @Test
    void shouldDiscoverAllMembersOfLargeClusterThroughOneSeed()
    {
        assertDiscovery(31);
    }

    private void assertDiscovery(final int count)
    {
        IntStream.range(0, count).forEach(i -> build("node-" + i, context -> context).start());

        simulation.run(ofSeconds(2));

        nodes.forEach(node -> assertEquals(count, node.members().size()));
    }

    @Test
    void shouldReportFailedMemberWithinFiveSeconds()
    {
        final List<Client> clients = IntStream.range(0, 4).mapToObj(i -> attach(join("node-" + i))).toList();
        final Hearsay victim = join("victim");
        final long victimId = GossipEngine.of(victim).nodeId();
        simulation.network().defaultLink(SimulatedLink.LAN.withLoss(0.1));
        simulation.run(ofSeconds(3));

        kill(victim);
        simulation.run(ofSeconds(5));

        clients.forEach(client -> assertEquals(
            List.of(JOINED_FIRST, new MemberChange(Member.Event.FAILED, 0)), client.changesOf(victimId)));
    }

    @Test
    void shouldReconnectAfterPartitionWithoutSeed()
    {
        final Hearsay seed = join("seed");
        join("b");
        join("c");
        kill(seed);
        separate("b", "c");
        simulation.run(ofSeconds(60));
        nodes.forEach(node -> assertFalse(node.awaitMembers(2, Duration.ZERO)));

        simulation.network().heal();

        nodes.forEach(node -> assertTrue(node.awaitMembers(2, ofSeconds(3))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportJoinBeforeMessagesAndDepartureAfterThem(final boolean isRelayed)
    {
        join("seed");
        final Client client = attach(join("b"));
        final Hearsay c = startPublisher(isRelayed);
        final long publisherId = GossipEngine.of(c).nodeId();

        attach(c).publish(TOPIC, 50);
        close(c);

        await(() -> client.changesOf(publisherId).size() > 1, "the departure");
        assertEquals(List.of(JOINED_FIRST, new MemberChange(Member.Event.LEFT, 50)), client.changesOf(publisherId));
        assertEquals(List.of(), client.gaps);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportFailureBeforeConfirmingWithoutTheMember(final boolean isRelayed)
    {
        join("seed");
        final Client client = attach(join("b"));
        final Hearsay c = startPublisher(isRelayed);
        final long publisherId = GossipEngine.of(c).nodeId();
        attach(c).publish(TOPIC, 1);
        client.awaitReceived(1);

        kill(c);
        client.publish(TOPIC, 1).awaitConfirmed();

        assertEquals(List.of(JOINED_FIRST, new MemberChange(Member.Event.FAILED, 1)), client.changesOf(publisherId));
    }

    private Hearsay startPublisher(final boolean isRelayed)
    {
        if (isRelayed)
        {
            separate("b", "c");
        }
        return build("c", context -> context).start();
    }

    @Test
    void shouldDeliverRetainedMessagesOfFailedMemberWithoutEvents()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final long publisherId = GossipEngine.of(b).nodeId();
        attach(b).publish(TOPIC, 1).awaitConfirmed();
        kill(b);
        simulation.run(ofSeconds(10));

        final Client client = attach(a, new ClientContext().history(History.inMemory()));

        await(() -> !client.received.isEmpty(), "the retained message");
        assertEquals(List.of(), client.changesOf(publisherId));
    }

    @Test
    void shouldReportEachMemberOnceWheneverTheClientAttaches()
    {
        final Hearsay a = join("a");
        final Hearsay b = build("b", context -> context).start();
        final Client publisher = attach(b);
        final List<Client> clients = new ArrayList<>();

        for (int i = 0; i < 20; i++)
        {
            clients.add(attach(a));
            publisher.publish(TOPIC, 1);
            simulation.run(Duration.ofNanos(200_000));
        }
        simulation.run(ofSeconds(1));

        clients.forEach(client -> assertEquals(List.of(JOINED_FIRST), client.changesOf(GossipEngine.of(b).nodeId())));
    }
}
