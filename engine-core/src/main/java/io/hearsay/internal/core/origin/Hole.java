package io.hearsay.internal.core.origin;

/**
 * A range of missing sequence numbers in a {@link ReceiveWindow}, and the peers that reported the range as unavailable.
 */
public final class Hole
{
    private long first;
    private long last;
    /**
     * The start time of the timeout after which these missing messages are declared lost. The timeout starts when the
     * messages are found to be missing, and restarts whenever some of them arrive.
     */
    private long sinceNs;
    /** The live peers that reported having none of the messages in this range, as a bit set. */
    private long unavailableAt;
    /** True if the publisher has reported that it cannot provide any of the missing messages in this range. */
    private boolean isUnavailableAtOrigin;
    /** The next range of missing messages of the same origin, or null. */
    private Hole next;

    void markUnavailable(final int peerBit, final boolean isOrigin)
    {
        unavailableAt |= 1L << peerBit;
        isUnavailableAtOrigin |= isOrigin;
    }

    void clearUnavailable(final int peerBit, final boolean isOrigin)
    {
        unavailableAt &= ~(1L << peerBit);
        isUnavailableAtOrigin &= !isOrigin;
    }

    public long first()
    {
        return first;
    }

    public long last()
    {
        return last;
    }

    public long sinceNs()
    {
        return sinceNs;
    }

    public long unavailableAt()
    {
        return unavailableAt;
    }

    public boolean isUnavailableAtOrigin()
    {
        return isUnavailableAtOrigin;
    }

    public Hole next()
    {
        return next;
    }

    void init(final long newFirst, final long newLast, final long nowNs)
    {
        first = newFirst;
        last = newLast;
        sinceNs = nowNs;
        unavailableAt = 0;
        isUnavailableAtOrigin = false;
    }

    void startAt(final long sequence)
    {
        first = sequence;
    }

    void endAt(final long sequence)
    {
        last = sequence;
    }

    void restartTimer(final long nowNs)
    {
        sinceNs = nowNs;
    }

    void copyUnavailability(final Hole other)
    {
        unavailableAt = other.unavailableAt;
        isUnavailableAtOrigin = other.isUnavailableAtOrigin;
    }

    void linkTo(final Hole successor)
    {
        next = successor;
    }
}
