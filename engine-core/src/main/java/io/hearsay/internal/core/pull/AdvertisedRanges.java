package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.origin.AdvertisedRange;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

/**
 * Tracks the sequence ranges that peers have advertised and that contain messages this node has not received. The
 * ranges come from a bounded pool, with at most {@link #MAX_PER_ORIGIN} per origin. Excess ranges are dropped (counter
 * <code>advertised-ranges-dropped</code>) until peers advertise them again.
 * <p>
 * After three request timeouts, a range is not requested from the same peer until the peer advertises it again. The
 * range stays on record while messages are missing, because the peer may still have them: the peer may only be paused,
 * or may not have verified this node's address yet.
 */
public final class AdvertisedRanges
{
    private static final int MAX_RANGES = 8_192;
    private static final int MAX_PER_ORIGIN = 64;

    private final EngineCounters counters;
    private final PeerTable peers;
    private AdvertisedRange free;
    private int uncreatedCount;

    public AdvertisedRanges(final EngineCounters counters, final PeerTable peers, final int capacity)
    {
        this.counters = counters;
        this.peers = peers;
        uncreatedCount = capacity;
    }

    public static int capacity(final int maxOrigins)
    {
        return Math.min(MAX_RANGES, 64 + 4 * maxOrigins);
    }

    /** Records that a peer advertised a range that includes messages this node has not received. */
    public void add(final Origin origin, final int address, final long first, final long last)
    {
        int count = 0;
        for (AdvertisedRange range = origin.firstAdvertisedRange(); range != null; range = range.next())
        {
            if (range.address() == address && first <= range.last() + 1 && last >= range.first() - 1)
            {
                range.merge(first, last);
                return;
            }
            count++;
        }

        if ((count >= MAX_PER_ORIGIN || !hasCapacity()) && !removeExhausted(origin))
        {
            counters.increment(CounterDescriptor.ADVERTISED_RANGES_DROPPED);
            return;
        }
        insertAfter(origin, null, address, first, last, 0);
    }

    /** Removes sequences from a peer's advertised ranges after the peer has reported that it cannot provide them. */
    public void retract(final Origin origin, final int address, final long first, final long last)
    {
        AdvertisedRange before = null;
        while (successor(origin, before) != null)
        {
            final AdvertisedRange range = successor(origin, before);
            if (range.address() == address && range.first() >= first && range.last() <= last)
            {
                removeAfter(origin, before);
            }
            else
            {
                if (range.address() == address && range.first() <= last && range.last() >= first)
                {
                    cut(origin, range, first, last);
                }
                before = range;
            }
        }
    }

    /**
     * Removes sequences from an advertised range. Removing them from the middle leaves two ranges. If the pool has no
     * free element for the second range, only the lower range is kept.
     */
    private void cut(final Origin origin, final AdvertisedRange range, final long first, final long last)
    {
        if (range.first() >= first)
        {
            range.resize(last + 1, range.last());
            return;
        }

        if (range.last() > last && hasCapacity())
        {
            insertAfter(origin, range, range.address(), last + 1, range.last(), range.timeoutCount());
        }
        range.resize(range.first(), first - 1);
    }

    /** Returns true if a message can be requested from a live peer that has advertised it. */
    boolean isAvailable(final Origin origin, final long sequence)
    {
        for (AdvertisedRange range = origin.firstAdvertisedRange(); range != null; range = range.next())
        {
            if (range.first() <= sequence && sequence <= range.last() && range.isRequestable() &&
                peers.isCandidate(range.address()))
            {
                return true;
            }
        }

        return false;
    }

    /**
     * Returns true if at least one advertised range of an origin may still be requested. Requests for a range stop
     * after three timeouts.
     */
    boolean isAnyRequestable(final Origin origin)
    {
        AdvertisedRange range = origin.firstAdvertisedRange();
        while (range != null && !range.isRequestable())
        {
            range = range.next();
        }

        return range != null;
    }

    private boolean removeExhausted(final Origin origin)
    {
        AdvertisedRange before = null;
        while (successor(origin, before) != null && successor(origin, before).isRequestable())
        {
            before = successor(origin, before);
        }

        final boolean isFound = successor(origin, before) != null;
        if (isFound)
        {
            removeAfter(origin, before);
        }
        return isFound;
    }

    /**
     * Removes advertised ranges that are fully received or whose peer has left. If no message is missing, also removes
     * ranges whose requests kept timing out.
     */
    void purge(final Origin origin)
    {
        AdvertisedRange before = null;
        while (successor(origin, before) != null)
        {
            final AdvertisedRange range = successor(origin, before);
            final Peer peer = peers.at(range.address());
            if (origin.window.nextMissing(range.first()) > range.last() || peer == null || peer.hasDeparted() ||
                !range.isRequestable() && origin.window.firstHole() == null)
            {
                removeAfter(origin, before);
            }
            else
            {
                before = range;
            }
        }
    }

    /** Increments the request timeout count of every range that the given peer has advertised for an origin. */
    void onTimeout(final Origin origin, final int address)
    {
        for (AdvertisedRange range = origin.firstAdvertisedRange(); range != null; range = range.next())
        {
            if (range.address() == address && range.onTimeout())
            {
                counters.increment(CounterDescriptor.ADVERTISED_RANGES_DROPPED);
            }
        }
    }

    void onResponse(final Origin origin, final int address)
    {
        for (AdvertisedRange range = origin.firstAdvertisedRange(); range != null; range = range.next())
        {
            if (range.address() == address)
            {
                range.onResponse();
            }
        }
    }

    /** Returns true if a request has timed out for any range that the given peer advertises for an origin. */
    boolean hasTimedOut(final Origin origin, final int address)
    {
        AdvertisedRange range = origin.firstAdvertisedRange();
        while (range != null && (range.address() != address || range.timeoutCount() == 0))
        {
            range = range.next();
        }

        return range != null;
    }

    /** Returns true if a live peer has advertised any message of a range. */
    boolean isAdvertised(final Origin origin, final long first, final long last)
    {
        for (AdvertisedRange range = origin.firstAdvertisedRange(); range != null; range = range.next())
        {
            if (range.first() <= last && range.last() >= first && peers.isCandidate(range.address()))
            {
                return true;
            }
        }

        return false;
    }

    /**
     * Returns true if the given range contains a message that the peer has advertised and this node has not received.
     */
    boolean advertisesMissing(final Origin origin, final int address, final long first, final long last)
    {
        for (AdvertisedRange range = origin.firstAdvertisedRange(); range != null; range = range.next())
        {
            if (range.address() == address &&
                origin.window.nextMissing(Math.max(range.first(), first)) <= Math.min(range.last(), last))
            {
                return true;
            }
        }

        return false;
    }

    private boolean hasCapacity()
    {
        return free != null || uncreatedCount > 0;
    }

    private void insertAfter(
        final Origin origin, final AdvertisedRange before, final int address, final long first, final long last,
        final int timeouts)
    {
        if (free == null)
        {
            free = new AdvertisedRange();
            uncreatedCount--;
        }

        final AdvertisedRange range = free;
        free = range.next();
        range.init(address, first, last, timeouts);
        range.linkTo(successor(origin, before));
        link(origin, before, range);
    }

    private void removeAfter(final Origin origin, final AdvertisedRange before)
    {
        final AdvertisedRange range = successor(origin, before);
        link(origin, before, range.next());
        range.linkTo(free);
        free = range;
    }

    /** Returns the range that follows <code>before</code>, or the origin's first range if that argument is null. */
    private static AdvertisedRange successor(final Origin origin, final AdvertisedRange before)
    {
        return before == null ? origin.firstAdvertisedRange() : before.next();
    }

    private static void link(final Origin origin, final AdvertisedRange before, final AdvertisedRange range)
    {
        if (before == null)
        {
            origin.firstAdvertisedRange(range);
        }
        else
        {
            before.linkTo(range);
        }
    }
}
