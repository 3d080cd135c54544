package io.hearsay;

/** The reason why a {@code NearCache} has removed all of its entries. */
public enum ClearCause
{
    /** A member has cleared the cache, or could not send or apply single invalidations fast enough. */
    INVALIDATION,

    /** The node has lost messages, which may have been invalidations. */
    GAP,

    /** A member seems to have failed. It may have changed the source without being able to send an invalidation. */
    MEMBER_FAILURE,

    /** The node has reached a member that was already publishing while the node was caching. */
    LATE_CONTACT
}
