package io.hearsay.internal.core.peer;

/** The state of the two handovers between this node and one peer, either of which may be closing. */
public final class HandoverState
{
    /** The peer's part in this node's handover. */
    public enum Role
    {
        /** The peer has not been queried, because nothing suggests that it depends on this node. */
        UNINVOLVED,
        /** The peer has been queried, and has not released this node. */
        DEPENDENT,
        RELEASED
    }

    private static final long NEVER = Long.MAX_VALUE;

    private Role role = Role.UNINVOLVED;
    private long requestNs;
    private long queryNs;
    private long replyNs;
    private long closingNs = NEVER;
    private long reconciledNs;
    private long suppliedNs;
    private boolean isReleaseSent;

    public Role role()
    {
        return role;
    }

    public boolean hasReleased()
    {
        return role == Role.RELEASED;
    }

    /** Records that the peer has requested messages or member records. */
    public void onRequest(final long nowNs)
    {
        requestNs = nowNs;
    }

    public long requestNs()
    {
        return requestNs;
    }

    /** Starts to wait for the peer, as if it had last replied at the given time. */
    public void begin(final long sinceNs)
    {
        role = Role.DEPENDENT;
        replyNs = sinceNs;
    }

    public void onQuery(final long nowNs)
    {
        queryNs = nowNs;
    }

    public long queryNs()
    {
        return queryNs;
    }

    /** Records a reply. A release is final, so the order in which replies arrive does not matter. */
    public void onReply(final boolean isRelease, final long nowNs)
    {
        if (isRelease && role == Role.DEPENDENT)
        {
            role = Role.RELEASED;
        }
        replyNs = nowNs;
    }

    public long replyNs()
    {
        return replyNs;
    }

    /** Records that the peer is closing. */
    public void onClosing(final long nowNs)
    {
        closingNs = Math.min(closingNs, nowNs);
    }

    public boolean isClosing()
    {
        return closingNs != NEVER;
    }

    /** Returns the time at which this node learned that the peer is closing. */
    public long closingNs()
    {
        return closingNs;
    }

    public void onReleaseSent()
    {
        isReleaseSent = true;
    }

    /** Returns true if this node has released the closing peer, which then no longer serves its sync sessions. */
    public boolean isReleaseSent()
    {
        return isReleaseSent;
    }

    /** Records that the peer has supplied missing messages. */
    public void onSupplied(final long nowNs)
    {
        suppliedNs = nowNs;
    }

    /** Returns the time since which a closing peer has supplied no missing message. */
    public long unproductiveSinceNs()
    {
        return Math.max(closingNs, suppliedNs);
    }

    /** Records that this node has copied the tables that the peer had at the given time. */
    public void onReconciled(final long timeNs)
    {
        reconciledNs = Math.max(reconciledNs, timeNs);
    }

    /** Returns true if this node has copied the peer's tables since the peer began to close. */
    public boolean isReconciled()
    {
        return reconciledNs >= closingNs;
    }
}
