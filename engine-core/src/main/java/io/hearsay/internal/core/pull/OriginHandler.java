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
     * Called when an origin is reset or its index in the origin table is assigned to another origin. The handler must
     * discard any state that it stores for the index.
     */
    void onReset(int originIndex);
}
