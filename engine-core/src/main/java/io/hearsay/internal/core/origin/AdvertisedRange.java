package io.hearsay.internal.core.origin;

/**
 * A range of sequence numbers that a peer has advertised. This node is missing at least one message in the range.
 */
public final class AdvertisedRange
{
    /**
     * The maximum number of timed-out requests for one range of messages. At this limit, this node stops requesting the
     * range from the peer that advertised it.
     */
    public static final int MAX_TIMEOUTS = 3;

    /** Address of the peer that advertised the range. */
    private int address;
    private long first;
    private long last;
    /** Number of pull requests for this range that have timed out. */
    private int timeoutCount;
    /**
     * The next element in the linked list of message ranges that peers have advertised for one publisher, or null at
     * the end of the list.
     */
    private AdvertisedRange next;

    /**
     * Returns true if this node may still request this range of messages from the peer that advertised it. Returns
     * false once three requests have timed out.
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
     * Extends this range of sequence numbers to include another range that the peer has advertised. If this node had
     * stopped requesting the range after repeated timeouts, it may now request the range again.
     */
    public void merge(final long newFirst, final long newLast)
    {
        timeoutCount = isRequestable() ? timeoutCount : 0;
        resize(Math.min(first, newFirst), Math.max(last, newLast));
    }

    /**
     * Counts a timeout of a request for this range of messages. Returns true if the count has just reached the retry
     * limit, after which this node stops requesting the range.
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
