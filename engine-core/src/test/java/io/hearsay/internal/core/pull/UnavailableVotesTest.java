package io.hearsay.internal.core.pull;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the 64-bit mask of peers that have reported a message as unavailable. A peer must not inherit the vote of a
 * peer that it replaces or shares a bit with.
 */
class UnavailableVotesTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final byte ACK = PacketFlyweight.PUSH_ACK;
    private static final byte SYNC = PacketFlyweight.PULL_SYNC;
    private static final long ORIGIN = 9;
    private static final int FIRST = 3;
    private static final int MANY = 70;

    private final AgentFixture fixture =
        new AgentFixture(new Settings().set(EngineOption.GAP_TIMEOUT, 3_600 * SECOND_NS));

    @Test
    void shouldNotCarryVoteOverToNewIncarnation()
    {
        addPeers(2);
        reportUnavailable(FIRST + 1);
        restart(FIRST + 1, 200);
        reportUnavailable(FIRST);
        fixture.run(SECOND_NS);
        assertEquals(2, fixture.count(CounterDescriptor.PEERS_LIVE));
        assertGaps(0, "the new incarnation may have the message");

        reportUnavailable(FIRST + 1, 200);
        fixture.run(SECOND_NS);
        assertGaps(1, "both peers voted");
    }

    @Test
    void shouldDiscardVoteWhenPeerFails()
    {
        addPeers(2);
        reportUnavailable(FIRST + 1);
        for (int i = 0; i < 6; i++)
        {
            fixture.receive(FIRST, fixture.node.from(idOf(FIRST), PUSH));
            fixture.run(SECOND_NS);
        }
        assertEquals(1, fixture.count(CounterDescriptor.PEERS_LIVE));
        fixture.receive(FIRST + 1, fixture.node.from(idOf(FIRST + 1), PUSH));
        reportUnavailable(FIRST);
        fixture.run(SECOND_NS);
        assertEquals(2, fixture.count(CounterDescriptor.PEERS_LIVE));
        assertGaps(0, "the peer may have received the message since its vote");

        reportUnavailable(FIRST + 1);
        fixture.run(SECOND_NS);
        assertGaps(1, "the peer voted again");
    }

    @Test
    void shouldCountPeerOnceAfterAddressChange()
    {
        addPeers(2);
        reportUnavailable(FIRST + 1);
        final int moved = FIRST + 40;
        fixture.receive(moved, fixture.node.from(idOf(FIRST + 1), PUSH));
        acknowledgeProbe(moved, idOf(FIRST + 1));
        assertEquals(1, fixture.count(CounterDescriptor.PEERS_MOVED));
        assertEquals(3, fixture.agent.state().peers.candidateCount(), "Discovery still returns the old address");
        reportUnavailable(moved, idOf(FIRST + 1));
        reportUnavailable(FIRST);
        fixture.run(SECOND_NS);
        assertGaps(0, "only two of three peers voted");

        reportUnavailable(FIRST + 1, 200);
        fixture.run(SECOND_NS);
        assertGaps(1, "all three peers voted");
    }

    @Test
    void shouldCountPeersSharingBitAsOneVote()
    {
        addPeers(MANY);
        final List<Peer> pair = pair();
        final int needed = fixture.agent.state().topology.rounds();
        reportUnavailable(pair.get(0).address());
        reportUnavailable(pair.get(1).address());
        final List<Integer> others = others(pair, needed - 1);
        others.subList(1, others.size()).forEach(this::reportUnavailable);
        fixture.run(SECOND_NS);
        assertGaps(0, "Eight peers have voted, but only seven distinct bits are set");

        reportUnavailable(others.get(0));
        fixture.run(SECOND_NS);
        assertGaps(1, "Eight distinct bits are set");
    }

    @Test
    void shouldNotCarryVoteOverToPeerSharingBit()
    {
        addPeers(MANY);
        final List<Peer> pair = pair();
        final int needed = fixture.agent.state().topology.rounds();
        reportUnavailable(pair.get(0).address());
        restart(pair.get(0).address(), 200);
        final List<Integer> others = others(pair, needed - 1);
        others.forEach(this::reportUnavailable);
        fixture.run(SECOND_NS);
        assertTrue(fixture.agent.state().peers.isCandidate(pair.get(1).address()));
        assertGaps(0, "the remaining peer has not voted");

        reportUnavailable(pair.get(1).address());
        fixture.run(SECOND_NS);
        assertGaps(1, "the remaining peer voted");
    }

    @Test
    void shouldNotCarryVoteOverToPeerReusingAddressHandle()
    {
        addPeers(1);
        fixture.receive(50, fixture.node.from(150, SYNC).range(ORIGIN, 3, 3));
        for (int i = 0; i < 7; i++)
        {
            fixture.receive(FIRST, fixture.node.from(idOf(FIRST), PUSH));
            fixture.run(SECOND_NS);
        }
        assertTrue(fixture.node.transport.wasReleased(50));
        fixture.receive(50, fixture.node.from(151, PUSH));
        reportUnavailable(FIRST);
        fixture.run(SECOND_NS);
        assertEquals(2, fixture.count(CounterDescriptor.PEERS_LIVE));
        assertGaps(0, "the new peer has not voted");
    }

    /** Adds live peers and creates an origin whose message 2 is missing. */
    private void addPeers(final int count)
    {
        fixture.discover(IntStream.range(FIRST, FIRST + count).toArray());
        for (int address = FIRST; address < FIRST + count; address++)
        {
            fixture.receive(address, fixture.node.from(idOf(address), PUSH));
        }
        fixture.receive(
            FIRST,
            fixture.node.from(idOf(FIRST), PUSH).batch(ORIGIN, 1, 1, new byte[1]).batch(ORIGIN, 3, 1, new byte[1]));
        assertEquals(count, fixture.agent.state().peers.peerCount());
    }

    private void reportUnavailable(final int address)
    {
        reportUnavailable(address, idOf(address));
    }

    private void reportUnavailable(final int address, final long id)
    {
        fixture.receive(address, fixture.node.from(id, SYNC).range(ORIGIN, 3, 3));
    }

    private void restart(final int address, final long newId)
    {
        fixture.receive(address, fixture.node.from(newId, PUSH));
        acknowledgeProbe(address, newId);
        assertEquals(newId, fixture.agent.state().peers.at(address).id());
    }

    private void acknowledgeProbe(final int address, final long id)
    {
        long number = -1;
        for (final FakeTransport.Packet packet : fixture.takeSent(PUSH))
        {
            number = packet.address() == address ?
                PacketFlyweight.packetNumber(new UnsafeBuffer(packet.bytes()), 0) : number;
        }
        assertNotEquals(-1, number, "no probe");
        fixture.receive(address, fixture.node.from(id, ACK).to(NodeFixture.NODE_ID).ack(number));
    }

    /** Returns two peers that share a bit. */
    private List<Peer> pair()
    {
        final Peer[] byBit = new Peer[Long.SIZE];
        for (int address = FIRST; ; address++)
        {
            final Peer peer = fixture.agent.state().peers.at(address);
            if (byBit[peer.bit()] != null)
            {
                return List.of(byBit[peer.bit()], peer);
            }
            byBit[peer.bit()] = peer;
        }
    }

    /** Returns the addresses of peers whose bits differ from each other and from the bit of the given pair. */
    private List<Integer> others(final List<Peer> pair, final int count)
    {
        final List<Integer> result = new ArrayList<>();
        long bits = 1L << pair.get(0).bit();
        for (int address = FIRST; result.size() < count; address++)
        {
            final long bit = 1L << fixture.agent.state().peers.at(address).bit();
            if ((bits & bit) == 0)
            {
                bits |= bit;
                result.add(address);
            }
        }

        return result;
    }

    private void assertGaps(final long expected, final String message)
    {
        assertEquals(expected, fixture.count(CounterDescriptor.GAPS_DECLARED), message);
    }

    private static long idOf(final int address)
    {
        return 70 + address;
    }
}
