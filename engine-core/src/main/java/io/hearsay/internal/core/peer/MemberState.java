package io.hearsay.internal.core.peer;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.congestion.RelayWindow;
import io.hearsay.internal.core.options.ProtocolParameters;

/**
 * Determines how a member affects pushes, relaying, retention and probing, like the state of {@code tracker.Progress}
 * in etcd's Raft library. The state is derived in {@link #of} and is not stored, so it cannot be outdated.
 */
public enum MemberState
{
    /** The member receives every push, so the stream waits for its windows. */
    REPLICATING,

    /**
     * The member has sent nothing since a packet whose ACK is overdue. The stream still waits for its windows, but
     * other members are preferred as relays and as sources of missing messages.
     */
    OVERDUE,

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

    private static final long CATCH_UP_AFTER_NS = TimeUnit.MILLISECONDS.toNanos(100);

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

        if (member.path().isReorderLimited(CATCH_UP_AFTER_NS, nowNs))
        {
            return CATCHING_UP;
        }

        final long sentNs = member.path().oldestSentNs();
        final long dueNs = nowNs - 2 * member.path().rtt().timeoutNs();
        return sentNs > member.lastSeenNs() && sentNs < dueNs && sentNs > dueNs - MAX_OVERDUE_NS ?
            OVERDUE : REPLICATING;
    }

    /**
     * Returns the state of a member while broadcasts are relayed. The path to the member then carries few pushes, so
     * its progress in the stream also counts.
     *
     * @param window the relayed pushes that are in flight.
     */
    public static MemberState ofRelayed(final Peer member, final RelayWindow window, final long nowNs)
    {
        final MemberState state = of(member, nowNs);
        if (!state.isAwaited())
        {
            return state;
        }

        final PeerProgress progress = member.broadcastProgress();
        final boolean isBehind = state == CATCHING_UP || progress.received() < window.delivered();
        final long stalledNs = nowNs - Math.max(progress.stalledSinceNs(), isBehind ? 0 : window.oldestSentNs(nowNs));
        final long timeoutNs = ProtocolParameters.ACK_TIMEOUT_NS + 4 * member.path().rtt().smoothedNs();
        if (member.path().isOpen() && stalledNs >= timeoutNs)
        {
            return PROBING;
        }
        return isBehind ? CATCHING_UP : state;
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
        return this == REPLICATING || this == OVERDUE || this == CATCHING_UP;
    }
}
