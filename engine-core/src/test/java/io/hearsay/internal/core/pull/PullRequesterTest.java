package io.hearsay.internal.core.pull;

import java.util.List;

import io.hearsay.internal.core.agent.ComponentFixture;
import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.testing.FakeTransport;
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
        new Advertiser(node.env, node.rtt, node.store.origins(), node.peers, node.sender, null));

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
