package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

/** The repair policy for a stream that its publisher pushes directly. Two of three requests go to the publisher. */
final class DirectRepair implements RepairPolicy
{
    static final DirectRepair INSTANCE = new DirectRepair();

    /**
     * The number of unsuccessful rounds after which this node waits between rounds, even if the source responds
     * immediately that the messages are unavailable.
     */
    private static final int QUICK_ROUNDS = 8;

    private DirectRepair()
    {
    }

    @Override
    public boolean retriesImmediately(final int timeouts, final boolean isAdvertised)
    {
        return timeouts < QUICK_ROUNDS || isAdvertised;
    }

    @Override
    public int failures(final int attempts)
    {
        return attempts;
    }

    @Override
    public long reorderNs(final Peer publisher, final long nowNs)
    {
        return publisher == null ? 0 : publisher.rttNs() / 4;
    }

    @Override
    public long detourNs(final long nowNs)
    {
        return 0;
    }

    @Override
    public long publisherLimit(final long ripeUpTo)
    {
        return Long.MAX_VALUE;
    }

    @Override
    public int doublings(final int timeouts, final int silentRounds)
    {
        return timeouts / 2;
    }

    @Override
    public int patience(final boolean isKnownToHaveMessages)
    {
        return isKnownToHaveMessages ? 1 : 0;
    }

    @Override
    public Peer selectSource(
        final PeerTable peers,
        final Peer publisher,
        final int attempts,
        final int timeouts,
        final long elapsedNs,
        final long nowNs)
    {
        return timeouts % 3 != 2 ? publisher : null;
    }
}
