package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

/**
 * The peers that own messages are held for, as bits ({@link Peer#bit()}). Updated once per millisecond and when peers
 * come or go. With more than {@value #MAX_PEERS} live addresses, peers are not told apart: all bits are set, and only
 * the hold timeout ends the wait for a dead one.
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
    private long answering;
    private long answeringShort;
    private int longLength;
    private long refreshedNs = Long.MIN_VALUE / 2;
    private int liveCount;
    private int provenCount;

    AwaitedPeers(final CycleClock clock, final Topology topology, final PeerTable peers, final Settings settings)
    {
        this.clock = clock;
        this.topology = topology;
        this.peers = peers;
        timeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    /** Whether own messages published now are held for all peers, because every push goes to all of them. */
    boolean includesAll()
    {
        return topology.isFullMesh() && topology.eagerHops() > 0;
    }

    /** Live peers that were heard from; all bits if none was yet. */
    long live()
    {
        refresh();
        return live;
    }

    /**
     * Live peers that answer pushes of this length. A peer does not if it left three of them in a row unanswered, for
     * at least <code>ackTimeout</code>.
     *
     * @param bodyLength length of a push of one message alone.
     */
    long answering(final int bodyLength)
    {
        refresh();
        return bodyLength < longLength ? answering : answering & ~answeringShort;
    }

    private void refresh()
    {
        if (answering != 0 && clock.nowNs() - refreshedNs < CycleClock.MS_NS &&
            liveCount == peers.candidateCount() && provenCount == peers.provenCount())
        {
            return;
        }

        refreshedNs = clock.nowNs();
        liveCount = peers.candidateCount();
        provenCount = peers.provenCount();
        answering = liveCount > MAX_PEERS ? ALL : 0;
        live = provenCount == 0 ? ALL : answering;
        answeringShort = 0;
        longLength = Integer.MAX_VALUE;
        for (int i = 0; i < liveCount && liveCount <= MAX_PEERS; i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer != null)
            {
                final long bit = 1L << peer.bit();
                final int awaitedLength = peer.awaitedLength(clock.nowNs(), timeoutNs);
                live |= bit;
                answering |= awaitedLength > 0 ? bit : 0;
                answeringShort |= awaitedLength < Integer.MAX_VALUE ? bit : 0;
                longLength = awaitedLength > 0 ? Math.min(longLength, awaitedLength) : longLength;
            }
        }
    }
}
