package io.hearsay.internal.core.origin;

/**
 * A sequence range that a peer has advertised and that contains messages this node has not received.
 */
public final class AdvertisedRange
{
    /** Number of request timeouts after which the range is no longer requested from the peer. */
    public static final int MAX_TIMEOUTS = 3;

    /** Address of the peer that advertised the range. */
    private int address;
    private long first;
    private long last;
    /** Number of pull requests for this range that have timed out. */
    private int timeoutCount;
    /** The next advertised range of the same origin, or null. */
    private AdvertisedRange next;

    /**
     * Returns true if this range of messages may still be requested from the peer that advertised it. Requests stop
     * after three timeouts.
     */
    public boolean isRequestable()
    {
        return timeoutCount < MAX_TIMEOUTS;
    }

    public int address()
    {
        return address;
    }

    public long first()
    {
        return first;
    }

    public long last()
    {
        return last;
    }

    public int timeoutCount()
    {
        return timeoutCount;
    }

    public AdvertisedRange next()
    {
        return next;
    }

    public void init(final int peerAddress, final long newFirst, final long newLast, final int timeouts)
    {
        address = peerAddress;
        resize(newFirst, newLast);
        timeoutCount = timeouts;
    }

    public void resize(final long newFirst, final long newLast)
    {
        first = newFirst;
        last = newLast;
    }

    /**
     * Extends this range to include a newly advertised range. If repeated timeouts had stopped the pull requests for
     * this range, requests are allowed again.
     */
    public void merge(final long newFirst, final long newLast)
    {
        timeoutCount = isRequestable() ? timeoutCount : 0;
        resize(Math.min(first, newFirst), Math.max(last, newLast));
    }

    /**
     * Records that a pull request for this range timed out. Returns true if the number of timeouts has just reached the
     * limit at which the range is no longer requested.
     */
    public boolean onTimeout()
    {
        return isRequestable() && ++timeoutCount == MAX_TIMEOUTS;
    }

    public void onResponse()
    {
        timeoutCount = 0;
    }

    public void linkTo(final AdvertisedRange successor)
    {
        next = successor;
    }
}
