package io.hearsay.internal.core.peer;

/**
 * Receives notifications when a peer fails, leaves, or is removed from the peer table.
 */
public interface PeerHandler
{
    /**
     * Called when a peer has failed or left. Its reports of unavailable messages must be discarded, because it may have
     * those messages when it returns.
     */
    void onNotLive(Peer peer);

    /**
     * Called when a peer is removed, for example because another node replaced it. Its {@link Peer#bit() bit} will be
     * reused.
     */
    void onRemoved(Peer peer);
}
