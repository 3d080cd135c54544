package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.origin.Origin;

/**
 * Receives notifications that invalidate the delivery position of an origin.
 */
public interface OriginHandler
{
    /** Called when the base of an origin's receive window has been raised or lowered. */
    void onBaseMoved(Origin origin);

    /** Called when an origin index is reset or reassigned, so that any state stored for the index must be discarded. */
    void onReset(int originIndex);
}
