package io.hearsay.internal.core.pull;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

import io.hearsay.internal.core.agent.ComponentFixture;
import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class PullRequesterTest
{
    private final ComponentFixture fixture = new ComponentFixture(new Settings());
    private final NodeComponents node = fixture.node;
    private final PullRequester requester = new PullRequester(
        node.env, node.topology, node.store, node.peers, node.sender, fixture.newAckSender(Integer.MAX_VALUE),
        new Advertiser(node.env, node.rtt, node.store.origins(), node.peers, node.sender, null),
        new GapWarnings(node.env, false));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRequestFromAnotherPeerWhenSourceIsRemoved(final boolean hasResponded)
    {
        final Peer source = fixture.addPeer(3);
        final Peer other = fixture.addPeer(4);
        final Origin origin = fixture.addStream(9);
        requester.onStatus(origin, source, 1, 10);
        assertEquals(List.of(source.address()), requestedAddresses());
        if (hasResponded)
        {
            fixture.append(origin, 1, 100, 0);
            requester.onResponse(origin, source, 1, 1, 100);
        }

        node.peers.removeIf((id) -> id == source.id());
        requester.onStatus(origin, other, 1, 20);

        assertEquals(List.of(other.address()), requestedAddresses());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAskEveryPeerBeforeDeclaringAGap(final boolean isRelayed)
    {
        final List<Peer> peers = IntStream.rangeClosed(3, 12).mapToObj(fixture::addPeer).toList();
        node.peers.ring().localZone("a");
        peers.forEach((peer) -> node.peers.ring().assignZone(peer, !isRelayed || peer.id() > 9 ? "a" : "b"));
        final Origin origin = fixture.addStream(3);
        requester.onStatus(origin, peers.get(0), 1, 10);

        final Set<Integer> asked = new TreeSet<>();
        while (fixture.gaps().isEmpty())
        {
            // The peers keep sending, but receive nothing from this node.
            peers.forEach((peer) -> node.peers.onPacket(peer.address(), peer.id(), 100, fixture.nowNs()));
            asked.addAll(requestedAddresses());
        }

        assertEquals(peers.stream().map(Peer::address).toList(), List.copyOf(asked));
    }

    /** A peer that has lost a message advertises only the later messages, but may still have the earlier ones. */
    @Test
    void shouldAlsoRequestTheMessagesBeforeAnAdvertisedRange()
    {
        requester.onStatus(fixture.addStream(9), fixture.addPeer(3), 8, 10);
        for (int i = 0; i < 100; i++)
        {
            fixture.advance(10 * MS_NS);
            requester.onCycle();
        }

        final int range = PacketFlyweight.BODY_OFFSET + RangeFlyweight.TO_LENGTH;
        assertEquals(List.of(8L, 1L), fixture.environment.transport.takeSent().stream()
            .map((packet) -> RangeFlyweight.first(new UnsafeBuffer(packet.bytes()), range)).distinct().toList());
    }

    private List<Integer> requestedAddresses()
    {
        for (int i = 0; i < 3; i++)
        {
            fixture.advance(MS_NS);
            requester.onCycle();
        }
        return fixture.environment.transport.takeSent().stream().map(FakeTransport.Packet::address).distinct().toList();
    }
}
