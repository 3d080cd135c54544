package io.hearsay.internal.core.peer;

/**
 * Receives the verdicts of the failure detector. Calls for one peer alternate, starting with {@link #onLive}.
 */
public interface PeerHandler
{
    /** Called at first contact with a peer, and when a failed peer responds again. */
    void onLive(Peer peer);

    /** Called when a live peer fails, leaves or is removed. */
    void onNotLive(Peer peer);
}
