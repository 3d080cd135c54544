package io.hearsay.internal.core.origin;

/** A range of missing sequences, and the peers that denied holding it. Changed only by its {@link ReceiveWindow}. */
public final class Hole
{
    public long first;
    public long last;
    /** When it became missing, or was last filled in part. */
    public long sinceNs;
    /** One bit per live peer that holds none of it, see {@link Holes}. */
    public long deniedBy;
    /** Whether the origin itself holds none of it. */
    public boolean isDeniedByOrigin;
    /** Next hole of the same origin, or null. */
    public Hole next;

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
}
