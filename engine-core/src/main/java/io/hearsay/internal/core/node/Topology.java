package io.hearsay.internal.core.node;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

import static io.hearsay.internal.core.config.EngineOption.EAGER_HOPS;
import static io.hearsay.internal.core.config.EngineOption.FANOUT;
import static io.hearsay.internal.core.config.EngineOption.FULL_MESH_MAX_PEERS;

/**
 * Derives the gossip parameters from the cluster size: the fanout, the number of hops over which a message is
 * forwarded, and the number of anti-entropy rounds. Also decides whether the cluster is small enough for each node to
 * send directly to all others (a full mesh).
 */
public final class Topology
{
    private static final long ACK_COST_NS = 20_000;

    private final LocalNode localNode;
    private final PeerTable peers;
    private final int fanout;
    private final int fullMeshMaxPeers;
    private final int configuredEagerHops;
    private final long ackDelayNs;
    private int clusterSize;
    private int eagerHops;
    private int rounds;

    public Topology(final LocalNode localNode, final PeerTable peers, final Settings settings)
    {
        this.localNode = localNode;
        this.peers = peers;
        fanout = settings.getInt(FANOUT);
        fullMeshMaxPeers = settings.getInt(FULL_MESH_MAX_PEERS);
        configuredEagerHops = settings.getInt(EAGER_HOPS);
        ackDelayNs = settings.get(EngineOption.ACK_DELAY);
        onClusterSize();
    }

    public void onCycle()
    {
        if (peers.clusterSize() != clusterSize)
        {
            onClusterSize();
        }
    }

    /**
     * Returns the number of hops for which nodes forward a message without a request. After that many hops, nodes only
     * advertise the message so that peers can request it.
     */
    public int eagerHops()
    {
        return eagerHops;
    }

    /**
     * Returns the number of anti-entropy rounds in which this node advertises a new message to peers; see
     * {@link Formulas#rounds}.
     */
    public int rounds()
    {
        return rounds;
    }

    /** Returns the number of peers to which each push is sent. */
    public int fanout()
    {
        return isFullMesh() ? Math.max(fanout, peers.candidateCount()) : fanout;
    }

    /** Returns the number of peers to which a new message is advertised in its first anti-entropy round. */
    public int syncFanout()
    {
        return fanout;
    }

    /** Returns the interval between delayed ACKs to one peer. It limits a publisher's load to 50,000 ACKs a second. */
    public long ackIntervalNs()
    {
        return isFullMesh() ? ackDelayNs : Math.max(ackDelayNs, clusterSize * ACK_COST_NS);
    }

    /**
     * Returns an upper bound on the number of peers to which a node pushes one packet. The bound holds for every
     * cluster size.
     */
    public int maxFanout()
    {
        return Math.max(fanout, fullMeshMaxPeers);
    }

    /** Returns true if the cluster is small enough for a publisher to send each message directly to all peers. */
    public boolean isFullMesh()
    {
        return Math.max(clusterSize - 1, peers.candidateCount()) <= Math.max(fanout, fullMeshMaxPeers);
    }

    /**
     * Returns true if messages cannot be sent to the given node because it has left the cluster, was removed, or is
     * unknown.
     */
    public boolean isAbsent(final long id)
    {
        final Peer peer = peers.find(id);
        return id != localNode.id() && (peer == null || peer.hasDeparted());
    }

    private void onClusterSize()
    {
        clusterSize = peers.clusterSize();
        // In a full mesh, one hop reaches every peer regardless of the configured fanout.
        final int automatic = isFullMesh() ? 1 : Formulas.eagerHops(clusterSize, fanout);
        eagerHops = configuredEagerHops >= 0 ? configuredEagerHops : automatic;
        rounds = Formulas.rounds(clusterSize);
    }
}
