package io.hearsay.internal.core.pull;

import java.util.ArrayList;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.peer.MemberRing;
import io.hearsay.internal.core.peer.MemberState;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

/**
 * The repair policy for one stream while it arrives through relays.
 * <p>
 * Relays reorder messages, so a hole is requested only after a <em>reordering window</em>. As in RACK (RFC 8985,
 * section 6.2), the window grows when a request turns out to have been unnecessary.
 * <p>
 * A packet that is lost before it reaches a relay is missing at every member of the arc. As in RRMP (Xiao and Birman,
 * 2001), members therefore request it from random peers in their zone, and only a few request it from the publisher.
 * Every third request goes to the parent in a repair tree, whose root is the zone's only member that
 * requests from the publisher. For as long as the hole remains, further levels of the tree turn to the publisher.
 */
final class RelayedRepair implements RepairPolicy
{
    static final long MIN_REORDER_NS = CycleClock.MS_NS;
    static final long MAX_REORDER_NS = 64 * CycleClock.MS_NS;

    /** The window after the first unnecessary request, which shows that packets are queueing at relays. */
    private static final long QUEUED_REORDER_NS = 8 * CycleClock.MS_NS;

    /** The time after the last routed push for which the stream counts as relayed. */
    private static final long ACTIVE_NS = 1_000 * CycleClock.MS_NS;

    /** The time without an unnecessary request that halves the reordering window. */
    private static final long HALF_LIFE_NS = 500 * CycleClock.MS_NS;

    /** The time in which random requests spread a message from one member to its zone. */
    private static final long SPREAD_NS = 10 * CycleClock.MS_NS;

    /** The holes of a relayed stream are often shared by the neighbors for a few milliseconds. */
    private static final int QUICK_ROUNDS = 2;
    private static final int ROUNDS_PER_DOUBLING = 8;
    /** Extends the wait for a busy neighbor, because each further random neighbor would read its journal as well. */
    private static final int PATIENCE = 8;
    private static final int ATTEMPTS_PER_PUBLISHER_TURN = 3;
    private static final int MAX_ESCALATIONS = 15;

    /** The binary logarithm of the number of children in the repair tree. */
    private static final int DEGREE_BITS = 2;

    private long routedNs;
    private long reorderNs;
    private long grownNs;

    void reset()
    {
        routedNs = 0;
        reorderNs = MIN_REORDER_NS;
        grownNs = 0;
    }

    void onRouted(final boolean isDuplicate, final long nowNs)
    {
        routedNs = nowNs;
        if (isDuplicate && nowNs - grownNs > 2 * reorderNs)
        {
            reorderNs = Math.min(MAX_REORDER_NS, Math.max(QUEUED_REORDER_NS, 2 * reorderNs(nowNs)));
            grownNs = nowNs;
        }
    }

    boolean isActive(final long nowNs)
    {
        return nowNs - routedNs < ACTIVE_NS;
    }

    long reorderNs(final long nowNs)
    {
        return Math.max(MIN_REORDER_NS, reorderNs >> Math.min(Integer.SIZE, (nowNs - grownNs) / HALF_LIFE_NS));
    }

    @Override
    public boolean retriesImmediately(final int timeouts, final boolean isAdvertised)
    {
        return timeouts < QUICK_ROUNDS;
    }

    @Override
    public int failures(final int attempts)
    {
        // Requests to neighbors can fail in quick succession, and do not show whether a message is lost.
        return attempts / ATTEMPTS_PER_PUBLISHER_TURN;
    }

    @Override
    public long reorderNs(final Peer publisher, final long nowNs)
    {
        return reorderNs(nowNs);
    }

    @Override
    public long detourNs(final long nowNs)
    {
        return reorderNs(nowNs);
    }

    @Override
    public long publisherLimit(final long ripeUpTo)
    {
        return ripeUpTo;
    }

    @Override
    public int doublings(final int timeouts, final int silentRounds)
    {
        return Math.max(timeouts / ROUNDS_PER_DOUBLING, silentRounds / 2);
    }

    @Override
    public int patience(final boolean isKnownToHaveMessages)
    {
        return PATIENCE;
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
        // An overdue publisher may be unable to reach the whole zone, so the messages have to come from another zone.
        final Peer selected = selectInZone(peers, publisher, attempts, elapsedNs, nowNs);
        return selected != publisher || !MemberState.of(publisher, nowNs).isSilent() ? selected : null;
    }

    /**
     * Returns the peer that should receive the next request.
     *
     * @param attempts  the number of requests for the first hole so far.
     * @param elapsedNs the time since the first of those requests.
     */
    private static Peer selectInZone(
        final PeerTable peers, final Peer publisher, final int attempts, final long elapsedNs, final long nowNs)
    {
        if (attempts % ATTEMPTS_PER_PUBLISHER_TURN == ATTEMPTS_PER_PUBLISHER_TURN - 1)
        {
            // The rank counts the zone's members from the publisher's position, so that it differs between streams.
            final MemberRing ring = peers.ring();
            final ArrayList<Peer> zone = ring.local();
            final int start = MemberRing.indexOf(zone, publisher.position() + 1);
            final int distance = MemberRing.indexOf(zone, ring.localPosition()) - start;
            final int rank = ring.localPosition() > publisher.position() ? distance : distance + zone.size();
            final long escalations = elapsedNs / (publisher.path().rtt().timeoutNs() + SPREAD_NS);
            if (rank < 1L << DEGREE_BITS * Math.min(MAX_ESCALATIONS, escalations))
            {
                return publisher;
            }

            final Peer parent = zone.get((start + (rank - 1 >> DEGREE_BITS)) % zone.size());
            if (parent.respondsPromptly(nowNs))
            {
                return parent;
            }
        }

        final Peer neighbor = peers.selectLocal(publisher, nowNs);
        return neighbor == null ? publisher : neighbor;
    }
}
