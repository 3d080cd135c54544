package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.origin.Origin;

/**
 * Receives a notification when an origin's receive window is moved or reset. Implementations use it to update the next
 * sequence number that they expect to deliver from that origin.
 */
public interface OriginHandler
{
    /** Called when the lower bound of an origin's receive window has been raised or lowered. */
    void onBaseMoved(Origin origin);

    /**
     * Notifies the handler that it must discard its state for the message stream at <code>originIndex</code>. Called
     * when that stream is reset, or when the index is reused for another stream.
     */
    void onReset(int originIndex);
}
