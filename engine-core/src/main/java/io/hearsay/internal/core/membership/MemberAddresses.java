package io.hearsay.internal.core.membership;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Selects the member addresses that this node probes.
 * <p>
 * The addresses of <em>recent</em> members are treated like discovered addresses. The addresses of other failed members
 * are <em>remembered</em>. This node keeps probing a few of them at a time, so that a partition of any length heals,
 * but does not expect a response. Absent members leave a few entries of the peer table free for new nodes.
 */
public final class MemberAddresses
{
    static final int MAX_REMEMBERED = 8;
    private static final int MAX_RECENTLY_FAILED = 256;
    private static final int FREE_ADDRESSES = 4;

    /** How long a member is recent if only other nodes have been in contact with it. */
    private static final long UNCONFIRMED_NS = 60_000_000_000L;

    private final LocalNode localNode;
    private final PeerTable peers;
    private final PacketTransport transport;
    private final MemberRegistry registry;
    private final Predicate<KnownMember> hasLeft;
    private final int limit;
    /** How long a live member's new address is probed. A member whose old address is dead fails sooner. */
    private final long moveNs;
    private long rotation;
    private boolean isChanged;
    private boolean isIncomplete;

    /** The addresses at which a response is expected, and the addresses that are only remembered. */
    public record Selection(List<String> expected, List<String> remembered)
    {
    }

    MemberAddresses(
        final LocalNode localNode,
        final PeerTable peers,
        final PacketTransport transport,
        final MemberRegistry registry,
        final Predicate<KnownMember> hasLeft,
        final Settings settings)
    {
        this.localNode = localNode;
        this.peers = peers;
        this.transport = transport;
        this.registry = registry;
        this.hasLeft = hasLeft;
        limit = settings.getInt(EngineOption.MAX_PEERS) - FREE_ADDRESSES;
        moveNs = 2 * settings.get(EngineOption.PEER_TIMEOUT);
    }

    /** Records an event that may change the selection. */
    public void onChange()
    {
        isChanged = true;
    }

    public boolean isChanged()
    {
        return isChanged;
    }

    /** Updates whether a member is recent, and whether it is moving. */
    void check(final KnownMember member, final long nowNs)
    {
        final boolean isRecent = member.absenceNs(nowNs) < (member.wasLive() ? Members.LISTED_NS : UNCONFIRMED_NS);
        isChanged |= isRecent != member.isRecent();
        member.isRecent(isRecent);
        if (member.isMoving() && nowNs - member.movedNs() >= moveNs)
        {
            member.movedNs(CycleClock.NEVER);
            isChanged = true;
        }
    }

    /** Moves on to the next remembered addresses, unless the selection already contains all of them. */
    public void rotate()
    {
        rotation++;
        isChanged |= isIncomplete;
    }

    /** Returns the addresses of all known members, including those that are not probed. */
    public Set<String> all()
    {
        return registry.all().stream().map(KnownMember::address).collect(Collectors.toSet());
    }

    /**
     * Returns the addresses to probe.
     *
     * @param discovered the addresses that discovery has returned, which are probed in any case.
     */
    public Selection select(final List<String> discovered)
    {
        isChanged = false;
        final List<KnownMember> wanted = new ArrayList<>();
        boolean areAllLive = true;
        for (final KnownMember member : registry.all())
        {
            if (isWanted(member))
            {
                wanted.add(member);
                areAllLive &= member.isLive();
            }
        }

        // Discovery may list many addresses, which matter only for a member that is not live.
        final Set<String> seeds = areAllLive ? Set.of() : new HashSet<>(discovered);
        final Set<String> expected = new LinkedHashSet<>();
        final List<KnownMember> absent = new ArrayList<>();
        for (final KnownMember member : wanted)
        {
            if (member.isLive() || seeds.contains(member.address()))
            {
                expected.add(member.address());
            }
            else
            {
                absent.add(member);
            }
        }
        if (absent.isEmpty())
        {
            isIncomplete = false;
            return new Selection(List.copyOf(expected), newAddresses());
        }

        // Absent members get only the space that the present ones leave.
        final List<KnownMember> failed = new ArrayList<>();
        for (final KnownMember member : absent)
        {
            if (member.isCurrent() && !member.wasLive() && expected.size() < limit)
            {
                expected.add(member.address());
            }
            else
            {
                failed.add(member);
            }
        }

        failed.sort(Comparator.comparingLong(KnownMember::aliveNs).reversed());
        final int free = limit - expected.size() - (int)seeds.stream().filter(seed -> !expected.contains(seed)).count();
        final int recentLimit = Math.min(MAX_RECENTLY_FAILED, failed.size() <= free ? free : free - 1);
        int recentCount = 0;
        final List<KnownMember> remaining = new ArrayList<>();
        for (final KnownMember member : failed)
        {
            if (member.isRecent() && recentCount < recentLimit)
            {
                recentCount += expected.add(member.address()) ? 1 : 0;
            }
            else if (!expected.contains(member.address()))
            {
                remaining.add(member);
            }
        }

        final List<String> remembered = new ArrayList<>(remembered(remaining, free - recentCount));
        remembered.addAll(newAddresses());
        return new Selection(List.copyOf(expected), remembered);
    }

    private boolean isWanted(final KnownMember member)
    {
        final Peer peer = peers.find(member.id());
        final boolean isAtAddress = peer != null && member.address().equals(transport.describe(peer.address()));
        if (!member.hasRecord() && !(isAtAddress && peer.isVerified()))
        {
            // The address is only the source of a packet, and selecting it would lift the anti-amplification limit.
            return false;
        }

        final boolean isLiveAtOtherAddress =
            peer != null && peers.isLive(peer) && !isAtAddress && !peers.flows().isIndirect(peer.address());
        // The records of this node's former IDs and processes have this node's address.
        final KnownMember self = registry.find(localNode.id());
        final boolean isLocal = self != null && self.address().equals(member.address());
        return !isLocal && !member.address().isEmpty() && !hasLeft.test(member) && !isLiveAtOtherAddress;
    }

    /**
     * Returns the new addresses of the members that have just moved. If this node has moved too, it receives no packet
     * that would reveal them. No response is expected, because a member may remain reachable only at its old address.
     */
    private List<String> newAddresses()
    {
        final List<String> addresses = new ArrayList<>();
        for (final KnownMember member : registry.all())
        {
            if (member.isMoving() && member.isLive() && member.id() != localNode.id())
            {
                addresses.add(member.address());
            }
        }
        return addresses;
    }

    private List<String> remembered(final List<KnownMember> members, final int free)
    {
        // A failed peer is evicted only while its address is not listed, so its address has to wait for a later turn.
        final List<String> addresses = members.stream()
            .filter(member -> peers.find(member.id()) == null).map(KnownMember::address).distinct().toList();
        final int count = Math.min(addresses.size(), Math.max(1, Math.min(MAX_REMEMBERED, free)));
        isIncomplete = count < addresses.size() || members.stream().anyMatch(member -> peers.find(member.id()) != null);

        // Each node starts at a different address, so that the cluster covers a long list quickly.
        final long start = (localNode.id() >>> Integer.SIZE) + rotation * count;
        return LongStream.range(start, start + count).mapToObj(i -> addresses.get((int)(i % addresses.size())))
            .toList();
    }
}
