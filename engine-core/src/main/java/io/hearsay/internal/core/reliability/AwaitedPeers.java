package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.peer.Peer;

/**
 * The peers that own messages are held for, as bits ({@link Peer#bit()}). Updated once per millisecond and when peers
 * come or go. With more than {@value #MAX_PEERS} live addresses, peers are not told apart: all bits are set, and only
 * the hold timeout ends the wait for a dead one.
 */
final class AwaitedPeers
{
    private static final int MAX_PEERS = 64;
    private static final long ALL = -1L;

    private final NodeState node;
    private final long timeoutNs;
    private long live;
    private long answering;
    private long answeringShort;
    private int longLength;
    private long refreshedNs = Long.MIN_VALUE / 2;
    private int liveCount;
    private int provenCount;

    AwaitedPeers(final NodeState node)
    {
        this.node = node;
        timeoutNs = node.settings.get(EngineOption.ACK_TIMEOUT);
    }

    /** Whether own messages published now are held for all peers, because every push goes to all of them. */
    boolean includesAll()
    {
        return node.isFullMesh() && node.eagerHops() > 0;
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
        if (answering != 0 && node.nowNs - refreshedNs < NodeState.MS_NS &&
            liveCount == node.peers.candidateCount() && provenCount == node.peers.provenCount())
        {
            return;
        }

        refreshedNs = node.nowNs;
        liveCount = node.peers.candidateCount();
        provenCount = node.peers.provenCount();
        answering = liveCount > MAX_PEERS ? ALL : 0;
        live = provenCount == 0 ? ALL : answering;
        answeringShort = 0;
        longLength = Integer.MAX_VALUE;
        for (int i = 0; i < liveCount && liveCount <= MAX_PEERS; i++)
        {
            final Peer peer = node.peers.candidatePeer(i);
            if (peer != null)
            {
                final long bit = 1L << peer.bit();
                final int awaitedLength = peer.awaitedLength(node.nowNs, timeoutNs);
                live |= bit;
                answering |= awaitedLength > 0 ? bit : 0;
                answeringShort |= awaitedLength < Integer.MAX_VALUE ? bit : 0;
                longLength = awaitedLength > 0 ? Math.min(longLength, awaitedLength) : longLength;
            }
        }
    }
}
