package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

/**
 * Computes the set of peers that must acknowledge the messages in the retransmit buffer. The set is a bit mask indexed
 * by {@link Peer#bit()}. It is refreshed every millisecond and when the peer count changes.
 * <p>
 * The mask can distinguish at most {@value #MAX_PEERS} peers. In a larger cluster all bits are set, so failed peers
 * cannot be excluded. The retransmit buffer then waits for a failed peer's ACK until <code>deliveryTimeout</code>
 * expires.
 */
final class AwaitedPeers
{
    private static final int MAX_PEERS = 64;
    private static final long ALL = -1L;

    private final CycleClock clock;
    private final Topology topology;
    private final PeerTable peers;
    private final long timeoutNs;
    private long live;
    private long responsive;
    private long responsiveIfShort;
    private int longLength;
    private long refreshedNs = Long.MIN_VALUE / 2;
    private int liveCount;
    private int peerCount;

    AwaitedPeers(final CycleClock clock, final Topology topology, final PeerTable peers, final Settings settings)
    {
        this.clock = clock;
        this.topology = topology;
        this.peers = peers;
        timeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    /** Returns true if new broadcasts are pushed directly to all peers and therefore need an ACK from every peer. */
    boolean includesAll()
    {
        return topology.isFullMesh() && topology.eagerHops() > 0;
    }

    /** Returns the live peers as a bit mask, or a mask with all bits set if no peer is known yet. */
    long live()
    {
        refresh();
        return live;
    }

    /**
     * Returns a bit mask of the live peers that are expected to acknowledge a packet with the given body length. The
     * length matters because a network path may drop only large packets.
     * <p>
     * A peer is excluded if it has failed to acknowledge three consecutive packets, and <code>ackTimeout</code> has
     * passed since the first failure.
     */
    long responsive(final int bodyLength)
    {
        refresh();
        return bodyLength < longLength ? responsive : responsive & ~responsiveIfShort;
    }

    private void refresh()
    {
        if (responsive != 0 && clock.nowNs() - refreshedNs < CycleClock.MS_NS &&
            liveCount == peers.candidateCount() && peerCount == peers.peerCount())
        {
            return;
        }

        refreshedNs = clock.nowNs();
        liveCount = peers.candidateCount();
        peerCount = peers.peerCount();
        responsive = liveCount > MAX_PEERS ? ALL : 0;
        live = peerCount == 0 ? ALL : responsive;
        responsiveIfShort = 0;
        longLength = Integer.MAX_VALUE;
        for (int i = 0; i < liveCount && liveCount <= MAX_PEERS; i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer != null)
            {
                final long bit = 1L << peer.bit();
                final int awaitedLength = peer.retentionLengthLimit(clock.nowNs(), timeoutNs);
                live |= bit;
                responsive |= awaitedLength > 0 ? bit : 0;
                responsiveIfShort |= awaitedLength < Integer.MAX_VALUE ? bit : 0;
                longLength = awaitedLength > 0 ? Math.min(longLength, awaitedLength) : longLength;
            }
        }
    }
}
