package io.hearsay.engine;

/** The reason why a key has disappeared from a replicated table. */
public enum RemovalCause
{
    /** A client removed the key. This cause is also reported if a listener was too slow to observe the actual cause. */
    REMOVED,

    /** The entry's time to live has passed. */
    EXPIRED,

    /**
     * The entry is ephemeral, and its owner has withdrawn it, has left or has failed. It returns if the owner was only
     * unreachable.
     */
    OWNER_ABSENT
}
