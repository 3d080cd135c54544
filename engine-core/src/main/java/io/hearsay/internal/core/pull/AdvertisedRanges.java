package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.origin.AdvertisedRange;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

/**
 * Tracks which peers have advertised messages that this node has not received. The ranges come from a bounded pool,
 * with at most {@link #MAX_PER_ORIGIN} per origin. Excess ranges are dropped (counter
 * <code>advertised-ranges-dropped</code>) until peers advertise them again.
 * <p>
 * After three request timeouts, a range is not requested from the same peer until the peer advertises it again. The
 * range is kept while messages are missing, because the peer may only be paused or may not have verified this node yet.
 */
public final class AdvertisedRanges
{
    private static final int MAX_CLAIMS = 8_192;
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
        return Math.min(MAX_CLAIMS, 64 + 4 * maxOrigins);
    }

    /** Records that a peer advertised a range that includes messages this node has not received. */
    public void add(final Origin origin, final int address, final long first, final long last)
    {
        int count = 0;
        for (AdvertisedRange claim = origin.advertisedRanges.next(); claim != null; claim = claim.next())
        {
            if (claim.address() == address && first <= claim.last() + 1 && last >= claim.first() - 1)
            {
                claim.merge(first, last);
                return;
            }
            count++;
        }

        if ((count >= MAX_PER_ORIGIN || !hasRoom()) && !removeUnasked(origin))
        {
            counters.increment(CounterDescriptor.ADVERTISED_RANGES_DROPPED);
            return;
        }
        insertAfter(origin.advertisedRanges, address, first, last, 0);
    }

    /** Removes a range that a peer reported as unavailable from the peer's advertised ranges. */
    public void retract(final Origin origin, final int address, final long first, final long last)
    {
        AdvertisedRange before = origin.advertisedRanges;
        while (before.next() != null)
        {
            final AdvertisedRange claim = before.next();
            if (claim.address() == address && claim.first() >= first && claim.last() <= last)
            {
                removeAfter(before);
            }
            else
            {
                if (claim.address() == address && claim.first() <= last && claim.last() >= first)
                {
                    cut(claim, first, last);
                }
                before = claim;
            }
        }
    }

    /**
     * Removes sequences from an advertised range. If that splits the range and the pool is empty, the upper half is
     * dropped.
     */
    private void cut(final AdvertisedRange claim, final long first, final long last)
    {
        if (claim.first() >= first)
        {
            claim.resize(last + 1, claim.last());
            return;
        }

        if (claim.last() > last && hasRoom())
        {
            insertAfter(claim, claim.address(), last + 1, claim.last(), claim.unanswered());
        }
        claim.resize(claim.first(), first - 1);
    }

    /** Returns true if a message can be requested from a live peer that has advertised it. */
    boolean isAvailable(final Origin origin, final long sequence)
    {
        for (AdvertisedRange claim = origin.advertisedRanges.next(); claim != null; claim = claim.next())
        {
            if (claim.first() <= sequence && sequence <= claim.last() && claim.isAsked() &&
                peers.isCandidate(claim.address()))
            {
                return true;
            }
        }

        return false;
    }

    /** Returns true if any advertised range of an origin has not yet reached its limit of request timeouts. */
    boolean isAnyAsked(final Origin origin)
    {
        AdvertisedRange claim = origin.advertisedRanges.next();
        while (claim != null && !claim.isAsked())
        {
            claim = claim.next();
        }

        return claim != null;
    }

    private boolean removeUnasked(final Origin origin)
    {
        AdvertisedRange before = origin.advertisedRanges;
        while (before.next() != null && before.next().isAsked())
        {
            before = before.next();
        }

        final boolean isFound = before.next() != null;
        if (isFound)
        {
            removeAfter(before);
        }
        return isFound;
    }

    /**
     * Removes advertised ranges that are fully received or whose peer has left. If no message is missing, also removes
     * ranges whose requests kept timing out.
     */
    void purge(final Origin origin)
    {
        AdvertisedRange before = origin.advertisedRanges;
        while (before.next() != null)
        {
            final AdvertisedRange claim = before.next();
            final Peer peer = peers.at(claim.address());
            if (origin.window.nextMissing(claim.first()) > claim.last() || peer == null || peer.hasDeparted() ||
                !claim.isAsked() && origin.window.firstHole() == null)
            {
                removeAfter(before);
            }
            else
            {
                before = claim;
            }
        }
    }

    /** Counts a request timeout against all ranges of an origin that a peer has advertised. */
    void onUnanswered(final Origin origin, final int address)
    {
        for (AdvertisedRange claim = origin.advertisedRanges.next(); claim != null; claim = claim.next())
        {
            if (claim.address() == address && claim.onTimeout())
            {
                counters.increment(CounterDescriptor.ADVERTISED_RANGES_DROPPED);
            }
        }
    }

    void onAnswered(final Origin origin, final int address)
    {
        for (AdvertisedRange claim = origin.advertisedRanges.next(); claim != null; claim = claim.next())
        {
            if (claim.address() == address)
            {
                claim.onResponse();
            }
        }
    }

    /** Returns true if a request has timed out for any range of an origin that the peer still advertises. */
    boolean isAnyUnanswered(final Origin origin, final int address)
    {
        AdvertisedRange claim = origin.advertisedRanges.next();
        while (claim != null && (claim.address() != address || claim.unanswered() == 0))
        {
            claim = claim.next();
        }

        return claim != null;
    }

    /** Returns true if a live peer has advertised any message of a range. */
    boolean isClaimed(final Origin origin, final long first, final long last)
    {
        for (AdvertisedRange claim = origin.advertisedRanges.next(); claim != null; claim = claim.next())
        {
            if (claim.first() <= last && claim.last() >= first && peers.isCandidate(claim.address()))
            {
                return true;
            }
        }

        return false;
    }

    /** Returns true if the given peer has advertised a message in the range that this node has not received. */
    boolean isLackingClaimed(final Origin origin, final int address, final long first, final long last)
    {
        for (AdvertisedRange claim = origin.advertisedRanges.next(); claim != null; claim = claim.next())
        {
            if (claim.address() == address &&
                origin.window.nextMissing(Math.max(claim.first(), first)) <= Math.min(claim.last(), last))
            {
                return true;
            }
        }

        return false;
    }

    private boolean hasRoom()
    {
        return free != null || uncreatedCount > 0;
    }

    private void insertAfter(
        final AdvertisedRange before, final int address, final long first, final long last, final int timeouts)
    {
        if (free == null)
        {
            free = new AdvertisedRange();
            uncreatedCount--;
        }

        final AdvertisedRange claim = free;
        free = claim.next();
        claim.init(address, first, last, timeouts);
        claim.linkTo(before.next());
        before.linkTo(claim);
    }

    private void removeAfter(final AdvertisedRange before)
    {
        final AdvertisedRange claim = before.next();
        before.linkTo(claim.next());
        claim.linkTo(free);
        free = claim;
    }
}
