package io.hearsay.internal.scenario.support;

import java.util.Collection;
import java.util.stream.Stream;

import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;

import static io.hearsay.internal.core.testing.TimeUnits.US_NS;

/**
 * Connects {@link ScriptedPeer} instances to a simulated cluster. The peers use the key and the clock of the cluster's
 * first node, which must already exist.
 */
public final class ScriptedPeers
{
    /** Long enough for a datagram to cross a simulated LAN link and be processed. */
    public static final long ARRIVAL_NS = 200 * US_NS;

    private static final int MAX_SEQUENCE = 1_000;

    private ScriptedPeers()
    {
    }

    /** Adds a peer at an unused address. Datagrams sent to that address arrive but are never read. */
    public static ScriptedPeer add(final SimulatedCluster cluster, final String address, final long nodeId)
    {
        cluster.network().open(address);
        return spoof(cluster, address, nodeId, 0);
    }

    /** Adds a peer for use with {@link #publish}. The peer may start at any sequence number up to 1,000. */
    public static ScriptedPeer addPublisher(final SimulatedCluster cluster, final String address, final long nodeId)
    {
        for (int i = 0; i < MAX_SEQUENCE; i++)
        {
            cluster.ledger().onOffered(nodeId, 0, new byte[0]);
        }
        return add(cluster, address, nodeId);
    }

    /** Returns a peer that sends from an address without binding it, starting at the given packet number. */
    public static ScriptedPeer spoof(
        final SimulatedCluster cluster, final String address, final long nodeId, final long packetNumber)
    {
        return new ScriptedPeer(nodeId, () -> cluster.node(0).clock().microTime())
            .nextPacketNumber(packetNumber)
            .connect(address, cluster.node(0).protection(), cluster.network()::inject);
    }

    /** Returns a peer that uses the address and ID of a real node, with packet numbers far ahead of that node's. */
    public static ScriptedPeer impersonate(final SimulatedCluster cluster, final SimulatedNode node)
    {
        return spoof(cluster, node.address(), node.nodeId(), 1_000_000);
    }

    /** Makes discovery list all nodes and the given peers, so that the nodes treat their addresses as verified. */
    public static void discover(final SimulatedCluster cluster, final Collection<ScriptedPeer> peers)
    {
        final String[] addresses = Stream.concat(
            cluster.nodes().stream().map(SimulatedNode::address), peers.stream().map(ScriptedPeer::address))
            .toArray(String[]::new);
        cluster.nodes().forEach((node) -> node.agent().discovered(addresses));
    }

    /** Registers the first messages that {@link ScriptedPeer#messages} generates, so that their delivery is valid. */
    public static void expectMessages(final SimulatedCluster cluster, final long origin, final long count)
    {
        for (long sequence = 1; sequence <= count; sequence++)
        {
            cluster.ledger().onOffered(origin, 0, ScriptedPeer.payload(sequence));
        }
    }

    /** Stores a peer's member record on a node, as anti-entropy would. */
    public static void storeMemberEntry(final ScriptedPeer peer, final SimulatedNode node)
    {
        node.agent().members().onRecord(
            peer.nodeId(), node.clock().microTime(), TestMembers.entry("fake", peer.address()).value(), 0, false);
    }

    /** Pushes a batch of messages that originate at the peer, and runs the cluster until the packet has arrived. */
    public static void publish(
        final SimulatedCluster cluster,
        final ScriptedPeer peer,
        final SimulatedNode to,
        final long first,
        final int count,
        final int length)
    {
        final byte[][] payloads = new byte[count][length];
        for (int i = 0; i < count; i++)
        {
            payloads[i][0] = (byte)(first + i);
            cluster.ledger().onOffered(peer.nodeId(), 0, payloads[i]);
        }
        peer.send(to.address(), peer.packet(PacketFlyweight.PUSH_MESSAGE).batch(peer.nodeId(), first, 1, payloads));
        cluster.run(ARRIVAL_NS);
    }
}
