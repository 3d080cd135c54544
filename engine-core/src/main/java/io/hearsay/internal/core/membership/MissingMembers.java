package io.hearsay.internal.core.membership;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.Minority;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.membership.KnownMember.State;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.replication.RejoinNotice;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.MemberEntry;
import org.jspecify.annotations.NullMarked;

import static io.hearsay.internal.core.options.ProtocolParameters.MISSING_TIMEOUT_NS;

/**
 * Counts the <em>missing</em> members, which have failed but may still be running, and publishes the number of members
 * that this node requires. A node that has fewer is in a {@link Minority}.
 * <p>
 * A member counts once it has been live, here or for a peer. It stops counting when there is evidence that it is gone,
 * when an operator says so, or after a minute in which this node was not in a minority.
 */
@NullMarked
final class MissingMembers
{
    /** An address that discovery has removed earlier than this before a failure says nothing about that failure. */
    private static final long MAX_DELISTED_NS = 60_000 * CycleClock.MS_NS;
    private static final long MAX_PARTITION_NS = TimeUnit.DAYS.toNanos(30);
    private static final long LOST_HALF_NS = TimeUnit.HOURS.toNanos(1);

    private final CycleClock clock;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final PeerTable peers;
    private final MemberRegistry registry;
    private final Successors successors;
    private final MemberAnnouncer announcer;
    private final RejoinNotice rejoinNotice;
    private final int minMembers;
    private final long peerTimeoutNs;

    /** The time since which each member has been missing. */
    private final Map<KnownMember, Long> sinceNs = new IdentityHashMap<>();

    /** The members that have stopped counting only because time has passed, and may still be running. */
    private final Set<KnownMember> expired = Collections.newSetFromMap(new IdentityHashMap<>());
    private Set<String> listedAddresses = Set.of();
    private boolean isListComplete;

    /** The time at which the latest minority ended, or NEVER while it lasts. */
    private long majorityNs;

    /** The size of the half that has expired at {@link #halfExpiredNs}, and may confirm writes too, or 0. */
    private int expiredHalf;
    private long halfExpiredNs;

    MissingMembers(
        final Env env,
        final PeerTable peers,
        final MemberRegistry registry,
        final Successors successors,
        final MemberAnnouncer announcer,
        final RejoinNotice rejoinNotice)
    {
        clock = env.clock();
        counters = env.counters();
        conditions = env.conditions();
        this.peers = peers;
        this.registry = registry;
        this.successors = successors;
        this.announcer = announcer;
        this.rejoinNotice = rejoinNotice;
        minMembers = env.settings().getInt(EngineOption.MIN_MEMBERS);
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
        counters.set(EngineField.REQUIRED_MEMBERS, minMembers);
        publish();
    }

    boolean contains(final KnownMember member)
    {
        return sinceNs.containsKey(member);
    }

    /**
     * Returns the longest absence of a failed member that may return with writes, or 0. A member that is known to have
     * ended can restart from its journal, and is awaited for as long as it is listed.
     */
    long longestAbsenceNs()
    {
        long longestNs = 0;
        final List<KnownMember> members = registry.all();
        for (int i = 0; i < members.size(); i++)
        {
            final KnownMember member = members.get(i);
            if (member.state() == State.FAILED)
            {
                final long absenceNs = Math.max(1, member.absenceNs(clock.nowNs()));
                final boolean mayBeRunning = contains(member) || expired.contains(member);
                if (absenceNs < (mayBeRunning ? MAX_PARTITION_NS : Members.LISTED_NS))
                {
                    longestNs = Math.max(longestNs, absenceNs);
                }
            }
        }
        return longestNs;
    }

    /** Returns the longest absence of a listed member that has left, and whose attached clients may return, or 0. */
    long longestLeaveNs()
    {
        long longestNs = 0;
        final List<KnownMember> members = registry.all();
        for (int i = 0; i < members.size(); i++)
        {
            final KnownMember member = members.get(i);
            final long absenceNs = Math.max(1, member.absenceNs(clock.nowNs()));
            if (member.state() == State.LEFT && absenceNs < Members.LISTED_NS &&
                member.entry().is(MemberEntry.ATTACHED))
            {
                longestNs = Math.max(longestNs, absenceNs);
            }
        }
        return longestNs;
    }

    /** Returns true if the list has changed. Only a complete list shows that an address has been removed. */
    boolean onDiscovery(final Set<String> addresses, final boolean isComplete)
    {
        final boolean isChanged = isComplete != isListComplete || !addresses.equals(listedAddresses);
        listedAddresses = addresses;
        isListComplete = isComplete;
        return isChanged;
    }

    /**
     * Handles a member that a peer counts as missing. A joining node adopts that, because it has no other sign of the
     * partition. Any other node has its own count, which a peer that was cut off for long must not overrule.
     */
    void onMissingElsewhere(final KnownMember member)
    {
        if (clock.nowNs() - peers.firstContactNs() < 2 * peerTimeoutNs)
        {
            member.isCounted(true);
        }
    }

    /** Forgets the members that were missing when an operator requested that. */
    void onForgotten(final long timeMs)
    {
        final long timeNs = clock.nowNs() - Math.max(0, clock.nowMs() - timeMs - 1) * CycleClock.MS_NS;
        for (final KnownMember member : new ArrayList<>(sinceNs.keySet()))
        {
            if (sinceNs.getOrDefault(member, CycleClock.NEVER) <= timeNs)
            {
                remove(member);
            }
        }
        expired.removeIf(member -> member.aliveNs() <= timeNs);
        publish();
    }

    /** Must follow the member's transition to the state LIVE. */
    void onJoined(final KnownMember member)
    {
        for (final KnownMember other : new ArrayList<>(sinceNs.keySet()))
        {
            if (hasNameOf(member, other) || successors.isReplaced(other))
            {
                remove(other);
            }
        }
        publish();
    }

    /** Updates the count with a member's state. It must follow a failure before any receipt settles. */
    void check(final KnownMember member)
    {
        if (listedAddresses.contains(member.address()))
        {
            member.listedNs(clock.nowNs());
        }

        if (member.isLive())
        {
            member.isCounted(true);
            sinceNs.remove(member);
            expired.remove(member);
        }
        else if (member.state() == State.LEFT || !member.isRegistered())
        {
            remove(member);
        }
        else if (member.state() == State.FAILED && member.isCounted())
        {
            checkFailed(member);
        }
        else if (expired.contains(member) &&
            (isDelisted(member, member.aliveNs()) || hasEnded(member) || hasNamesake(member)))
        {
            remove(member);
        }
        publish();
    }

    private void checkFailed(final KnownMember member)
    {
        final boolean isNew = !contains(member);
        if (isNew)
        {
            sinceNs.put(member, clock.nowNs());
        }

        final long missingNs = sinceNs.getOrDefault(member, clock.nowNs());
        final boolean isExpired =
            clock.nowNs() - Math.max(majorityNs, Math.max(missingNs, member.aliveNs())) >= MISSING_TIMEOUT_NS;
        if (isExpired && sinceNs.size() == counters.get(EngineField.MEMBERS))
        {
            expiredHalf = sinceNs.size();
            halfExpiredNs = clock.nowNs();
        }
        if (isDelisted(member, missingNs) || hasEnded(member) || isNew && hasNamesake(member))
        {
            remove(member);
        }
        else if (isExpired)
        {
            remove(member);
            expired.add(member);
        }
    }

    private boolean isDelisted(final KnownMember member, final long missingNs)
    {
        return isListComplete && !listedAddresses.contains(member.address()) &&
            member.listedNs() >= missingNs - MAX_DELISTED_NS;
    }

    boolean hasEnded(final KnownMember member)
    {
        final Peer peer = peers.find(member.id());
        final boolean isFormerSelf = member.address().equals(announcer.entry().get(MemberEntry.ADDRESS));
        return peer != null && peer.hasExited() || isFormerSelf || successors.isReplaced(member);
    }

    private boolean hasNamesake(final KnownMember member)
    {
        return registry.all().stream().anyMatch(other -> other.isLive() && hasNameOf(other, member));
    }

    /** Members that have long run side by side merely share a name, as do unnamed replicas with one certificate. */
    private boolean hasNameOf(final KnownMember successor, final KnownMember member)
    {
        final MemberEntry entry = member.entry();
        final String configured = entry.get(MemberEntry.NAME);
        return !configured.isEmpty() && !configured.equals(member.address()) &&
            entry.name().equals(successor.entry().name()) && successor.entry().startedMs() > entry.startedMs() &&
            successor.learnedNs() >= member.aliveNs() - 2 * peerTimeoutNs;
    }

    private void remove(final KnownMember member)
    {
        member.isCounted(false);
        expired.remove(member);
        sinceNs.remove(member);
    }

    private void publish()
    {
        final int missingCount = sinceNs.size();
        if (minMembers == 0)
        {
            // Without a missing member, a message needs no other member, because all of them may have just joined.
            final long half = (counters.get(EngineField.MEMBERS) + missingCount + 1) / 2;
            counters.set(EngineField.MISSING_MEMBERS, missingCount);
            counters.set(EngineField.REQUIRED_MEMBERS, Math.min(missingCount, half));
        }

        publishLostHalf();

        final boolean isMinority = Minority.isIn(counters);
        if (isMinority != (majorityNs == CycleClock.NEVER))
        {
            majorityNs = isMinority ? CycleClock.NEVER : clock.nowNs();
            announcer.isMinority(isMinority);
            if (!isMinority)
            {
                rejoinNotice.onMinorityEnded();
            }
        }
        if (isMinority && missingCount > 0)
        {
            rejoinNotice.onPartitioned();
        }
        report(isMinority);
    }

    /** An even split is reported for longer than its members count, and a node that is alone keeps reporting it. */
    private void publishLostHalf()
    {
        final long liveCount = counters.get(EngineField.MEMBERS);
        if (liveCount > expiredHalf || liveCount > 1 && clock.nowNs() - halfExpiredNs >= LOST_HALF_NS)
        {
            expiredHalf = 0;
        }
        final long lostCount = sinceNs.size() == liveCount ? liveCount : expiredHalf;
        final long revision = lostCount << Integer.SIZE | liveCount;
        if (lostCount == 0 || Minority.isIn(counters))
        {
            conditions.clear(Warning.Code.LOST_HALF);
        }
        else if (!conditions.isRaised(Warning.Code.LOST_HALF, 0, revision))
        {
            conditions.raise(new Warning(Warning.Code.LOST_HALF, "This node has lost contact with " + lostCount +
                " of " + (lostCount + liveCount) + " members, so its data may be outdated. Check those members and " +
                "this node's network link."), revision);
        }
    }

    /** With an explicit <code>minMembers</code>, every cluster begins as a minority, which is not worth a warning. */
    private void report(final boolean isMinority)
    {
        final Warning.Code code = sinceNs.isEmpty() ? Warning.Code.AWAITING_MEMBERS : Warning.Code.MINORITY;
        if (!isMinority || code != Warning.Code.MINORITY)
        {
            conditions.clear(Warning.Code.MINORITY);
        }
        if (!isMinority || code != Warning.Code.AWAITING_MEMBERS)
        {
            conditions.clear(Warning.Code.AWAITING_MEMBERS);
        }

        final long revision = (long)sinceNs.size() << Integer.SIZE | counters.get(EngineField.MEMBERS);
        if (isMinority && !conditions.isRaised(code, 0, revision))
        {
            conditions.raise(new Warning(
                code, "Receipts fail and caches are bypassed, because " + Minority.explain(counters::get) + "."),
                revision);
        }
    }
}
