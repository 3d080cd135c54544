package io.hearsay.internal.core.origin;

/** A range of missing sequences, and the peers that denied holding it. Changed only by its {@link ReceiveWindow}. */
public final class Hole
{
    private long first;
    private long last;
    /** When it became missing, or was last filled in part. */
    private long sinceNs;
    /** One bit per live peer that holds none of it, see {@link Holes}. */
    private long deniedBy;
    /** Whether the origin itself holds none of it. */
    private boolean isDeniedByOrigin;
    /** Next hole of the same origin, or null. */
    private Hole next;

    void deny(final int peerBit, final boolean isOrigin)
    {
        deniedBy |= 1L << peerBit;
        isDeniedByOrigin |= isOrigin;
    }

    void clearDenial(final int peerBit, final boolean isOrigin)
    {
        deniedBy &= ~(1L << peerBit);
        isDeniedByOrigin &= !isOrigin;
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

    public long deniedBy()
    {
        return deniedBy;
    }

    public boolean isDeniedByOrigin()
    {
        return isDeniedByOrigin;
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
        deniedBy = 0;
        isDeniedByOrigin = false;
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
        deniedBy = other.deniedBy;
        isDeniedByOrigin = other.isDeniedByOrigin;
    }

    void linkTo(final Hole successor)
    {
        next = successor;
    }
}
