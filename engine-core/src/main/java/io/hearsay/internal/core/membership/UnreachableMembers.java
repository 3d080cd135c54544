package io.hearsay.internal.core.membership;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.MemberRing;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.wire.MemberEntry;

/** Lists the neighbors that this node cannot reach in its own record, which helps operators to find partitions. */
final class UnreachableMembers
{
    private static final int MAX_NAMES = 8;
    private static final long PERIOD_PER_PEER_NS = 10 * CycleClock.MS_NS;
    private static final long TURN_NS = 500 * CycleClock.MS_NS;

    /** Keeps the description within {@link MemberEntry#MAX_LENGTH}, whatever names other members have chosen. */
    private static final int MAX_LENGTH = 400;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final MemberAnnouncer announcer;
    private final Predicate<KnownMember> isMissing;

    /** The registered members that this node was monitoring when they last failed. */
    private final Set<KnownMember> neighbors = new HashSet<>();
    private long updatedNs;
    private boolean isChanged;

    UnreachableMembers(
        final CycleClock clock,
        final LocalNode localNode,
        final PeerTable peers,
        final MemberAnnouncer announcer,
        final Predicate<KnownMember> isMissing)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.peers = peers;
        this.announcer = announcer;
        this.isMissing = isMissing;
    }

    /** Records an event that may change the list. */
    void onChange()
    {
        isChanged = true;
    }

    void onFailed(final KnownMember member)
    {
        final Peer peer = peers.find(member.id());
        if (peer == null || peer.wasNeighbor())
        {
            neighbors.add(member);
        }
        else
        {
            neighbors.remove(member);
        }
    }

    void onUnregistered(final KnownMember member)
    {
        neighbors.remove(member);
        isChanged = true;
    }

    /** Returns the longest interval between calls of {@link #updateIfDue} with which this node cannot miss its turn. */
    long idleIntervalNs()
    {
        return isChanged ? TURN_NS / 2 : CycleClock.HOUSEKEEPING_NS;
    }

    /**
     * Returns true if the list of unreachable members should be updated now. In a large cluster, each node has one turn
     * per period, so that a mass failure does not make all nodes broadcast their records at the same time.
     */
    boolean isDue()
    {
        final int count = peers.peerCount();
        final long periodNs = count * PERIOD_PER_PEER_NS;

        return isChanged && (count <= MemberRing.NEIGHBOR_COUNT || hasTurn(periodNs));
    }

    private boolean hasTurn(final long periodNs)
    {
        return Math.floorMod(clock.nowNs() + (localNode.id() >>> 2), periodNs) < TURN_NS &&
            clock.nowNs() - updatedNs > TURN_NS;
    }

    void updateIfDue()
    {
        if (!isDue())
        {
            return;
        }

        isChanged = false;
        updatedNs = clock.nowNs();
        final String names = neighbors.stream().filter(isMissing).map(member -> member.entry().get(MemberEntry.NAME))
            .sorted().limit(MAX_NAMES).reduce("", UnreachableMembers::appendName);
        if (!names.equals(announcer.entry().get(MemberEntry.UNREACHABLE)))
        {
            announcer.replace(announcer.entry().with(MemberEntry.UNREACHABLE, names));
        }
    }

    private static String appendName(final String names, final String name)
    {
        final String joined = names.isEmpty() ? name : names + "," + name;
        return joined.getBytes(StandardCharsets.UTF_8).length <= MAX_LENGTH ? joined : names;
    }
}
