package io.hearsay.internal.core.node;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

import static io.hearsay.internal.core.config.EngineOption.EAGER_HOPS;
import static io.hearsay.internal.core.config.EngineOption.FANOUT;
import static io.hearsay.internal.core.config.EngineOption.FULL_MESH_MAX_PEERS;

/**
 * Derives the dissemination parameters from the cluster size: the fanout, the number of push hops and sync rounds, and
 * whether the cluster is small enough to be a full mesh.
 */
public final class Topology
{
    private final LocalNode localNode;
    private final PeerTable peers;
    private final int fanout;
    private final int fullMeshMaxPeers;
    private final int configuredEagerHops;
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
        onClusterSize();
    }

    public void onCycle()
    {
        if (peers.clusterSize() != clusterSize)
        {
            onClusterSize();
        }
    }

    /** Number of hops that messages make by push. */
    public int eagerHops()
    {
        return eagerHops;
    }

    /** See {@link Formulas#rounds}. */
    public int rounds()
    {
        return rounds;
    }

    /** Number of peers that a push goes to. */
    public int fanout()
    {
        return isFullMesh() ? Math.max(fanout, peers.candidateCount()) : fanout;
    }

    /** Number of peers that a fresh sync goes to. */
    public int syncFanout()
    {
        return fanout;
    }

    /** Most peers that a push may go to, whatever the size of the cluster. */
    public int maxFanout()
    {
        return Math.max(fanout, fullMeshMaxPeers);
    }

    /** Whether every push goes to all peers. */
    public boolean isFullMesh()
    {
        return Math.max(clusterSize - 1, peers.candidateCount()) <= Math.max(fanout, fullMeshMaxPeers);
    }

    /** Whether another node will never get anything, as it ended, left, or was never heard from. */
    public boolean isGone(final long id)
    {
        final Peer peer = peers.find(id);
        return id != localNode.id() && (peer == null || peer.hasDeparted());
    }

    private void onClusterSize()
    {
        clusterSize = peers.clusterSize();
        // a push that goes to all peers needs one hop, however small the fan-out is
        final int automatic = isFullMesh() ? 1 : Formulas.eagerHops(clusterSize, fanout);
        eagerHops = configuredEagerHops >= 0 ? configuredEagerHops : automatic;
        rounds = Formulas.rounds(clusterSize);
    }
}
