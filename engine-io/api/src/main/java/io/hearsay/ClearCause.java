package io.hearsay;

/** The reason why a {@code NearCache} has removed all of its entries, or a whole group of them. */
public enum ClearCause
{
    /** A member has cleared the cache or has different key functions, or too many single invalidations were queued. */
    INVALIDATION,

    /** The node has lost messages, which may have been invalidations. */
    GAP,

    /**
     * A member seems to have failed, or an address that discovery lists has never responded. A node there may have
     * changed the source without being able to send an invalidation.
     */
    MEMBER_FAILURE,

    /** The node has reached a member that was already publishing while the node was caching. */
    LATE_CONTACT,

    /** The invalidation of one key has removed several entries, typically because a class has no key function. */
    AMBIGUOUS_KEY,

    /** Another node has closed 30 s ago while its cache was open, so it may have changed the source after closing. */
    DEPARTURE
}
