package io.hearsay.internal.core.peer;

import java.util.concurrent.TimeUnit;

/**
 * Determines how a member affects pushes, relaying, retention and probing, like the state of {@code tracker.Progress}
 * in etcd's Raft library. The state is derived in {@link #of} and is not stored, so it cannot be outdated.
 */
public enum MemberState
{
    /** The member responds in time, so a stream may wait for its windows. */
    REPLICATING,

    /**
     * The member has sent nothing since a packet whose ACK is overdue. A stream may still wait for its windows, but
     * other members are preferred as relays and as sources of missing messages.
     */
    OVERDUE,

    /** The member's path does not seem to carry pushes. It is sent a push if possible, but is not waited for. */
    PROBING,

    /** The member responds, but is sent no pushes until its address has been verified. */
    UNVERIFIED,
    /** The member is not responding, and is sent no pushes. */
    SUSPENDED;

    /** The time after which an overdue member is tried again, in case only one packet was lost. */
    private static final long MAX_OVERDUE_NS = TimeUnit.SECONDS.toNanos(1);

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

        final long sentNs = member.path().oldestSentNs();
        final long dueNs = nowNs - 2 * member.path().rtt().timeoutNs();
        return sentNs > member.lastSeenNs() && sentNs < dueNs && sentNs > dueNs - MAX_OVERDUE_NS ?
            OVERDUE : REPLICATING;
    }

    /** Returns true if a packet to the member is unlikely to get a response. */
    public boolean isSilent()
    {
        return this == OVERDUE || this == SUSPENDED;
    }

    /** Returns true if the member may be sent pushes. */
    public boolean isReachable()
    {
        return this != SUSPENDED && this != UNVERIFIED;
    }

    /** Returns true if a stream may have to wait for the member's windows. */
    public boolean isAwaited()
    {
        return this == REPLICATING || this == OVERDUE;
    }
}
