package io.hearsay.internal.core.membership;

import java.util.HashMap;
import java.util.Map;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.MemberEntry;

/**
 * Reports members that share a name or an address, or that are unreachable at the address that they advertise. A
 * process that has just been replaced causes the same symptoms until its failure is detected, so they must outlast
 * that.
 */
final class MemberConflicts
{
    private static final String REMEDY = "A node behind NAT, as with docker run -p, must set hearsay.advertise to " +
        "the host and port at which the others can reach it.";
    private static final int MAX_UNREACHED = 1_024;

    /** A node that suffers local pauses can consider a crashed member live for this many peer timeouts. */
    private static final int MAX_TIMEOUTS_UNTIL_FAILURE = 4;

    private final CycleClock clock;
    private final Conditions conditions;
    private final long peerTimeoutNs;

    /** The present member that has most recently claimed each name and each address. */
    private final Map<Claim, KnownMember> claimants = new HashMap<>();

    /** The conflicts, which are reported once they are confirmed, by the member that joined later. */
    private final Map<KnownMember, Conflict> conflicts = new HashMap<>();

    /** The uninterrupted period in which others have considered a member live that this node has never reached. */
    private final Map<Long, Period> unreached = new HashMap<>();

    private record Period(long startNs, long endNs)
    {
    }

    /** Every node hashes claims when it starts, and linking the first generated method of a record takes 25 ms. */
    private record Claim(String attribute, String value)
    {
        boolean isAddress()
        {
            return attribute.equals(MemberEntry.ADDRESS);
        }

        @Override
        public boolean equals(final Object other)
        {
            return other instanceof Claim claim && attribute.equals(claim.attribute) && value.equals(claim.value);
        }

        @Override
        public int hashCode()
        {
            return 31 * attribute.hashCode() + value.hashCode();
        }
    }

    private record Conflict(Claim claim, KnownMember rival, long sinceNs)
    {
    }

    MemberConflicts(final Env env)
    {
        clock = env.clock();
        conditions = env.conditions();
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
    }

    void onJoined(final KnownMember member)
    {
        unreached.remove(member.id());
        conditions.clear(Warning.Code.MEMBER_NEVER_REACHED, member.id());
        claim(member, new Claim(MemberEntry.NAME, member.entry().name()), member.entry().get(MemberEntry.NAME));
        claim(member, new Claim(MemberEntry.ADDRESS, member.address()), member.address());
    }

    private void claim(final KnownMember member, final Claim claim, final String configured)
    {
        // A node without a name is named after its address or its identity, which replicas may share.
        final boolean isDefault = claim.attribute.equals(MemberEntry.NAME) && configured.equals(member.address());
        final KnownMember rival = configured.isEmpty() || isDefault ? null : claimants.put(claim, member);
        if (rival != null && !member.wasLive())
        {
            conflicts.put(member, new Conflict(claim, rival, clock.nowNs()));
        }
    }

    /** Releases a member's previous address, which another node may now use. */
    void onAddressChanged(final KnownMember member)
    {
        if (member.isLive())
        {
            claimants.entrySet().removeIf(entry -> entry.getValue() == member && entry.getKey().isAddress());
            conflicts.entrySet().removeIf(entry ->
                (entry.getKey() == member || entry.getValue().rival == member) && entry.getValue().claim.isAddress());
            clearResolved();
            claim(member, new Claim(MemberEntry.ADDRESS, member.address()), member.address());
        }
    }

    void onGone(final KnownMember member)
    {
        claimants.values().removeIf(claimant -> claimant == member);
        conflicts.entrySet().removeIf(entry -> entry.getKey() == member || entry.getValue().rival == member);
        clearResolved();
    }

    private void clearResolved()
    {
        conditions.retain(
            Warning.Code.MEMBER_CONFLICT, id -> conflicts.keySet().stream().anyMatch(member -> member.id() == id));
    }

    /** Reports a member's conflict once both sides have been heard from long after it began. */
    void check(final KnownMember member)
    {
        final Conflict conflict = conflicts.isEmpty() ? null : conflicts.get(member);
        if (conflict != null &&
            Math.min(member.lastSeenNs(), conflict.rival.lastSeenNs()) - conflict.sinceNs > peerTimeoutNs &&
            !conditions.isRaised(Warning.Code.MEMBER_CONFLICT, member.id()))
        {
            conditions.raise(new Warning(Warning.Code.MEMBER_CONFLICT, member.id(),
                "Two live members have the " + conflict.claim.attribute +
                " " + conflict.claim.value + ": " + describe(conflict.rival) + " and " + describe(member) + ". " +
                (conflict.claim.isAddress() ? REMEDY :
                "A lookup by name finds only one of them, so give each node a different hearsay.nodeName.")));
        }
    }

    /** Records that another node considers a member live, with which this node has never been in contact. */
    void onLiveElsewhere(final KnownMember member, final String localAddress)
    {
        if (unreached.size() == MAX_UNREACHED)
        {
            unreached.clear();
        }

        // Anti-entropy fetches the record again whenever its absence reaches the peer timeout.
        final long nowNs = clock.nowNs();
        final Period known = unreached.getOrDefault(member.id(), new Period(nowNs, nowNs));
        final long startNs = nowNs - known.endNs > 2 * peerTimeoutNs ? nowNs : known.startNs;
        final boolean isDue = nowNs - startNs >= MAX_TIMEOUTS_UNTIL_FAILURE * peerTimeoutNs;
        unreached.put(member.id(), new Period(startNs, nowNs));
        if (isDue)
        {
            final boolean isSameAddress = member.address().equals(localAddress);
            final Warning.Code code = isSameAddress ? Warning.Code.MEMBER_CONFLICT : Warning.Code.MEMBER_NEVER_REACHED;
            conditions.onError(new Warning(code, member.id(), "Other members can reach " + describe(member) +
                (isSameAddress ? ", but it advertises the same address as this node. " :
                ", but it has never responded to this node. Check the firewalls in both directions. ") + REMEDY));
        }
    }

    private static String describe(final KnownMember member)
    {
        final String name = member.entry().name();
        return "node " + Long.toHexString(member.id()) + " at " + member.address() +
            (name.isEmpty() || name.equals(member.address()) ? "" : " (" + name + ")");
    }
}
