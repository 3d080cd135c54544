package io.hearsay.internal.core.peer;

import java.util.ArrayList;

import org.agrona.collections.ArrayListUtil;

/**
 * The peers from which this node may be waiting for an ACK, in no particular order. Every event that can start such a
 * wait adds the peer, and the reader removes the peers whose waits have ended. A node that mostly receives therefore
 * need not visit all members to find its next probe.
 */
public final class WaitingPeers
{
    private final ArrayList<Peer> peers = new ArrayList<>();

    public int size()
    {
        return peers.size();
    }

    public Peer get(final int index)
    {
        return peers.get(index);
    }

    public boolean contains(final Peer peer)
    {
        return peer.isWaiting();
    }

    /** Adds a peer unless it is listed. */
    public void add(final Peer peer)
    {
        if (!peer.isWaiting())
        {
            peer.isWaiting(true);
            peers.add(peer);
        }
    }

    /** Removes the peer at an index, and moves the last peer there. */
    public void remove(final int index)
    {
        peers.get(index).isWaiting(false);
        ArrayListUtil.fastUnorderedRemove(peers, index);
    }
}
