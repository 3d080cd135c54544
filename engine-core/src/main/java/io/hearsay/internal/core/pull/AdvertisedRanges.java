package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.origin.AdvertisedRange;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

/**
 * Tracks which peers have advertised messages that this node is missing. At most {@link #MAX_PER_ORIGIN} ranges of
 * messages are stored per origin (publisher), and the total is also bounded. Excess ranges are dropped and counted in
 * <code>advertised-ranges-dropped</code>.
 * <p>
 * After three requests for a range time out, this node stops requesting the range from that peer until the peer
 * advertises it again. The range is not deleted, because timeouts do not prove that the messages are gone. The peer may
 * be paused, or may not have verified this node's address yet.
 */
public final class AdvertisedRanges
{
    private static final int MAX_RANGES = 8_192;
    private static final int MAX_PER_ORIGIN = 64;

    private final EngineCounters counters;
    private final PeerTable peers;
    private AdvertisedRange free;
    private int unallocatedCount;

    public AdvertisedRanges(final EngineCounters counters, final PeerTable peers, final int capacity)
    {
        this.counters = counters;
        this.peers = peers;
        unallocatedCount = capacity;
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

    /**
     * Removes messages from the ranges that a peer has advertised, after the peer has reported that it cannot provide
     * those messages.
     */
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
     * Removes the sequence numbers from <code>first</code> to <code>last</code> from a range that a peer advertised.
     * Removing the middle of the range splits it in two. If there is no capacity to store an additional range, the part
     * above <code>last</code> is discarded.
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
     * Returns true if this node may still request any of the message ranges that peers have advertised for the given
     * publisher. This node stops requesting a range after three requests for it have timed out.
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
     * Removes obsolete entries from the list of message ranges that peers have advertised for one publisher. A range is
     * obsolete in any of these cases:
     * <ul>
     * <li>All its messages have arrived.</li>
     * <li>The peer that advertised it has left.</li>
     * <li>Requests for it have timed out repeatedly, and none of the publisher's messages are known to be missing.</li>
     * </ul>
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

    /**
     * Records that a request to a peer for one publisher's messages timed out. Increments the timeout count of every
     * message range that the peer has advertised for that publisher.
     */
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

    /**
     * Returns true if a request to the given peer has timed out. Only requests for messages that belong to the given
     * stream and that the peer still advertises are considered.
     */
    boolean hasTimedOut(final Origin origin, final int address)
    {
        AdvertisedRange range = origin.firstAdvertisedRange();
        while (range != null && (range.address() != address || range.timeoutCount() == 0))
        {
            range = range.next();
        }

        return range != null;
    }

    /**
     * Returns true if a live peer has advertised that it has at least one message in the given range of sequence
     * numbers.
     */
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
        return free != null || unallocatedCount > 0;
    }

    private void insertAfter(
        final Origin origin, final AdvertisedRange before, final int address, final long first, final long last,
        final int timeouts)
    {
        if (free == null)
        {
            free = new AdvertisedRange();
            unallocatedCount--;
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

    /**
     * Returns the successor of the element <code>before</code> in the origin's linked list of advertised message
     * ranges. If <code>before</code> is null, returns the head of the list.
     */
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
