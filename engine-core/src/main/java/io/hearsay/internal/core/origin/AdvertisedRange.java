package io.hearsay.internal.core.origin;

/** A range that a peer claims to hold and this node lacks. */
public final class AdvertisedRange
{
    /** Unanswered requests after which the peer is no longer asked for the range. */
    public static final int MAX_UNANSWERED = 3;

    /** Address of the peer. */
    public int address;
    public long first;
    public long last;
    /** Requests for this range that the peer left unanswered. */
    public int unanswered;
    /** Next claim on the same origin, or null. */
    public AdvertisedRange next;

    /** Whether the peer is still asked for this range. */
    public boolean isAsked()
    {
        return unanswered < MAX_UNANSWERED;
    }
}
