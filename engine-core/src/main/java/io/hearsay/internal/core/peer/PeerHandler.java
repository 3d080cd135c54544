package io.hearsay.internal.core.peer;

/**
 * Receives notifications when a peer fails, leaves, or is removed from the peer table.
 */
public interface PeerHandler
{
    /**
     * Called when a peer has failed or left. The handler must discard the peer's earlier reports that it cannot supply
     * certain messages. If the peer comes back, it may have those messages by then.
     */
    void onNotLive(Peer peer);

    /**
     * Called when a peer is removed from the peer table, for example because another node took over its address. Sets
     * of peers are stored as bit masks, and the removed peer's {@link Peer#bit() bit} may be assigned to another peer
     * after this call.
     */
    void onRemoved(Peer peer);
}
