package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.node.CycleClock;

/**
 * Determines how a member affects pushes, relaying, retention and probing, like the state of {@code tracker.Progress}
 * in etcd's Raft library. The state is derived in {@link #of} and is not stored, so it cannot be outdated.
 */
public enum MemberState
{
    /** The member receives every push, so the stream waits for its windows. */
    REPLICATING,

    /**
     * The member is too far behind to store all pushes, and pulls the others. The stream may leave it out while the
     * member advances twice as fast as the stream.
     */
    CATCHING_UP,

    /** The member's path does not seem to carry pushes. It is sent a push if possible, but is not waited for. */
    PROBING,

    /** The member responds, but is sent no pushes until its address has been verified. */
    UNVERIFIED,
    /** The member is not responding, and is sent no pushes. */
    SUSPENDED;

    private static final long CATCH_UP_AFTER_NS = 100 * CycleClock.MS_NS;

    public static MemberState of(final Peer member, final long nowNs)
    {
        if (!member.path().isResponsive() || member.hasDeparted() || member.isRemoved())
        {
            return SUSPENDED; // A verdict of the failure detector also suspends the path.
        }
        if (!member.isVerified())
        {
            return UNVERIFIED;
        }
        if (member.isLosingPushes())
        {
            return PROBING;
        }

        return member.path().isReorderLimited(CATCH_UP_AFTER_NS, nowNs) ? CATCHING_UP : REPLICATING;
    }

    /** Returns true if the member may be sent pushes. */
    public boolean isReachable()
    {
        return this != SUSPENDED && this != UNVERIFIED;
    }

    /** Returns true if a stream may have to wait for the member's windows. */
    public boolean isAwaited()
    {
        return this == REPLICATING || this == CATCHING_UP;
    }
}
