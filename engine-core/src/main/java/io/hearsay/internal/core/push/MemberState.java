package io.hearsay.internal.core.push;

import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

/** Determines how a member affects pushes, like the state of {@code tracker.Progress} in etcd's Raft library. */
enum MemberState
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

    /** The member is not responding, and is sent no pushes. */
    SUSPENDED;

    private static final long CATCH_UP_AFTER_NS = 100 * CycleClock.MS_NS;

    static MemberState of(final Peer member, final PeerTable peers, final long nowNs)
    {
        if (!member.isVerified() || !member.path().isResponsive() || !peers.isLive(member))
        {
            return SUSPENDED;
        }
        if (member.isLosingPushes())
        {
            return PROBING;
        }

        return member.path().isReorderLimited(CATCH_UP_AFTER_NS, nowNs) ? CATCHING_UP : REPLICATING;
    }
}
