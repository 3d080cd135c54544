package io.hearsay.internal.core.peer;

/**
 * Receives notifications when a peer fails, leaves, or is removed from the peer table.
 */
public interface PeerHandler
{
    /**
     * Called when a peer has failed or left. If the peer reported earlier that it cannot supply certain messages, the
     * handler must discard those reports. The peer may have obtained the messages by the time it returns.
     */
    void onNotLive(Peer peer);

    /**
     * Called when a peer is removed from the peer table, for example because another node took over its address. The
     * {@link Peer#bit() bit} that represented the peer in peer masks may then be assigned to another peer.
     */
    void onRemoved(Peer peer);
}
