package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.peer.Peer;

/**
 * Tracks which peers can supply the messages that this node is missing from one stream.
 */
final class Availability
{
    private long unavailableUpTo;
    private long advertisedUpTo;
    private long highestAdvertiserId;

    /** The peer that most recently advertised missing messages, or null. */
    private Peer advertiser;
    private long advertiserFirst;
    private long advertiserHighest;

    /** The advertiser that was displaced last, or null. It takes over if the current advertiser evicts messages. */
    private Peer previous;
    private long previousFirst;
    private long previousHighest;

    void reset()
    {
        unavailableUpTo = 0;
        advertisedUpTo = 0;
        highestAdvertiserId = 0;
        dropAdvertiser();
    }

    /** Applies a status from the publisher, which overrides whatever other peers have advertised beyond it. */
    void onPublisherStatus(final long first, final long highest)
    {
        unavailableUpTo = Math.max(unavailableUpTo, first - 1);
        advertisedUpTo = Math.min(advertisedUpTo, highest);
        advertiserHighest = Math.min(advertiserHighest, highest);
        previousHighest = Math.min(previousHighest, highest);
    }

    /** Applies a status from any other peer. The parameter {@code next} is the first missing sequence number. */
    void onPeerStatus(final Peer peer, final long first, final long highest, final long next)
    {
        onAdvertised(peer.id(), highest);
        final boolean isUseful = first <= highest && highest >= next;
        if (peer == advertiser || isUseful && isBetterSource(next, first))
        {
            if (peer != advertiser)
            {
                swapAdvertisers();
            }
            advertiser = isUseful ? peer : null;
            advertiserFirst = first;
            advertiserHighest = highest;
        }
        if (peer == previous)
        {
            previous = null;
        }
        final boolean hasWorseAdvertiser = advertiser == null || advertiserFirst > Math.max(next, previousFirst);
        if (previous != null && previousHighest >= next && hasWorseAdvertiser)
        {
            swapAdvertisers();
        }
    }

    private boolean isBetterSource(final long next, final long first)
    {
        return !hasAdvertiser(next) || first <= Math.max(next, advertiserFirst);
    }

    /** Records a node's claim that a sequence number exists. */
    void onAdvertised(final long peerId, final long highest)
    {
        if (highest > advertisedUpTo)
        {
            highestAdvertiserId = peerId;
        }
        advertisedUpTo = Math.max(advertisedUpTo, highest);
    }

    private void swapAdvertisers()
    {
        final Peer peer = advertiser;
        final long first = advertiserFirst;
        final long highest = advertiserHighest;
        advertiser = previous;
        advertiserFirst = previousFirst;
        advertiserHighest = previousHighest;
        previous = peer;
        previousFirst = first;
        previousHighest = highest;
    }

    /** Returns the sequence number up to which the publisher no longer has the missing messages. */
    long unavailableUpTo()
    {
        return unavailableUpTo;
    }

    /**
     * Returns the highest advertised sequence number that is still worth requesting. It has not been proven to exist.
     */
    long advertisedUpTo(final long next, final long reportedUpTo)
    {
        return Math.max(advertisedUpTo > reportedUpTo ? advertisedUpTo : 0, hasAdvertiser(next) ?
            advertiserHighest : 0);
    }

    /** Returns the ID of the peer that first advertised the highest sequence number, even if it offered no message. */
    long highestAdvertiserId()
    {
        return highestAdvertiserId;
    }

    boolean hasAdvertiser(final long next)
    {
        return advertiser != null && advertiserHighest >= next;
    }

    /** Returns true if a peer has advertised the first missing message. */
    boolean isAdvertised(final long next)
    {
        return hasAdvertiser(next) && advertiserFirst <= next;
    }

    Peer advertiser()
    {
        return advertiser;
    }

    long advertiserFirst()
    {
        return advertiserFirst;
    }

    void dropAdvertiser()
    {
        advertiser = null;
        previous = null;
    }
}
