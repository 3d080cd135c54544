package io.hearsay.internal.core.membership;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.MemberDescriptions;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.membership.KnownMember.State;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.MemberEntry;

/**
 * Publishes the member list in shared memory. If there are too few rows, a live member takes over the row of the
 * member that has been absent the longest.
 */
final class MemberRows
{
    private static final Set<String> LOCAL_ATTRIBUTES =
        Set.of(MemberEntry.SERIAL, MemberEntry.REACHED_BY_OTHERS, MemberEntry.ENDED);

    private final CycleClock clock;
    private final Conditions conditions;
    private final MemberRegistry registry;
    private final PeerTable peers;
    private final SecurityPolicy security;
    private final Successors successors;
    private final EngineCounters counters;
    private final CounterTable rows;
    private final MemberDescriptions descriptions;
    private final long peerTimeoutNs;

    MemberRows(
        final Env env,
        final MemberRegistry registry,
        final PeerTable peers,
        final SecurityPolicy security,
        final Successors successors)
    {
        clock = env.clock();
        conditions = env.conditions();
        this.registry = registry;
        this.peers = peers;
        this.security = security;
        this.successors = successors;
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
        counters = env.counters();
        rows = env.counters().table(CounterScope.MEMBER);
        descriptions = env.counters().memberDescriptions();
    }

    void onDescriptionChanged(final KnownMember member)
    {
        if (member.row() != CounterTable.NO_ROW)
        {
            // The local attributes come first, so that a member can neither replace them nor push them out.
            final Map<String, String> attributes = new LinkedHashMap<>();
            if (member.serial() != null)
            {
                attributes.put(MemberEntry.SERIAL, member.serial());
            }
            if (member.isReachedByOthers())
            {
                attributes.put(MemberEntry.REACHED_BY_OTHERS, "true");
            }
            if (member.hasEnded())
            {
                attributes.put(MemberEntry.ENDED, "true");
            }
            if (member.entry().get(MemberEntry.STATE).isEmpty() && member.observedState() != NodeState.NONE)
            {
                attributes.put(MemberEntry.STATE, member.observedState().label());
            }
            member.entry().attributes().forEach((name, value) ->
                attributes.putIfAbsent(name, LOCAL_ATTRIBUTES.contains(name) ? "" : value));
            descriptions.put(member.row(), member.id(), new MemberEntry(attributes).value());
        }
    }

    /** Shows the serial number of the certificate with which a member was last admitted, which may be null. */
    private void onSerial(final KnownMember member, final String serial)
    {
        if (!Objects.equals(serial, member.serial()))
        {
            member.serial(serial);
            onDescriptionChanged(member);
        }
    }

    /** An engine without an owner does not announce the end of its initial sync, which its packets show. */
    private void observeState(final KnownMember member)
    {
        if (!member.isLive())
        {
            return;
        }

        final Peer peer = peers.find(member.id());
        final boolean isSyncing = peer == null ? counters.get(EngineField.SYNCED) == 0 : peer.isNew();
        final NodeState state = isSyncing ? NodeState.SYNCING : NodeState.RUNNING;
        if (state != member.observedState())
        {
            member.observedState(state);
            onDescriptionChanged(member);
        }
    }

    private void observeEnd(final KnownMember member)
    {
        final Peer peer = peers.find(member.id());
        final boolean hasEnded = peer == null ? member.hasEnded() : peer.hasExited() || peer.hasDeparted();
        if (hasEnded != member.hasEnded())
        {
            member.hasEnded(hasEnded);
            onDescriptionChanged(member);
        }
    }

    /** Makes a member's row show its state, or frees the row if the member is no longer of interest. */
    void write(final KnownMember member)
    {
        reportIfPartitioned(member);

        // A node without peers keeps reporting the members that it has lost.
        final boolean isLostByLoneNode =
            peers.livePeerCount() == 0 && member.wasLive() && member.state() == State.FAILED;
        final boolean isExpired = member.absenceNs(clock.nowNs()) >= Members.LISTED_NS && !isLostByLoneNode;
        if (!member.isRegistered() || isExpired || isSuperseded(member))
        {
            free(member);
            return;
        }

        onSerial(member, security.serial(member.id()));
        observeState(member);
        observeEnd(member);
        if (isUndecided(member) || member.row() == CounterTable.NO_ROW && !allocate(member))
        {
            return;
        }

        final int code = switch (member.state())
        {
            case PRESUMED, LIVE -> isSuspect(member) ? MemberEntry.STATE_SUSPECT : MemberEntry.STATE_ALIVE;
            case LEARNED, FAILED -> MemberEntry.STATE_FAILED;
            case LEFT -> MemberEntry.STATE_LEFT;
        };
        final int row = member.row();
        rows.begin(row, member.id());
        rows.set(row, CounterDescriptor.MEMBER_STATE, code);
        rows.set(row, CounterDescriptor.MEMBER_LAST_SEEN, lastSeenMs(member));
        rows.set(row, CounterDescriptor.MEMBER_UNREACHABLE_MEMBERS, member.unreachableCount());
        rows.end(row);
    }

    private boolean isSuperseded(final KnownMember member)
    {
        return !member.isCurrent() && successors.isReplaced(member);
    }

    /** For a member that has failed before this node had contact with it, the time is that of the other members. */
    private long lastSeenMs(final KnownMember member)
    {
        if (member.lastSeenNs() != 0)
        {
            return clock.nowMs() - (clock.nowNs() - member.lastSeenNs()) / CycleClock.MS_NS;
        }

        final boolean hasFailedElsewhere = member.state() == State.FAILED && !member.isCurrent();
        return hasFailedElsewhere ? clock.nowMs() - member.absenceNs(clock.nowNs()) / CycleClock.MS_NS : 0;
    }

    /** After a crash, the verdicts of the members differ by less than two timeouts. Records then repeat within one. */
    private void reportIfPartitioned(final KnownMember member)
    {
        final boolean isPartitioned = member.state() == State.FAILED &&
            member.outlivedStateNs() >= 2 * peerTimeoutNs && member.absenceNs(clock.nowNs()) < 2 * peerTimeoutNs;
        if (!isPartitioned)
        {
            conditions.clear(Warning.Code.MEMBER_PARTITIONED, member.id());
        }
        else if (!conditions.isRaised(Warning.Code.MEMBER_PARTITIONED, member.id()))
        {
            conditions.raise(new Warning(Warning.Code.MEMBER_PARTITIONED, member.id(),
                "This node cannot reach " + conditions.nameOf(member.id()) + " although other members can, so it " +
                "hides that member's ephemeral entries. Check the firewalls in both directions."));
        }
    }

    void free(final KnownMember member)
    {
        conditions.clear(Warning.Code.MEMBER_PARTITIONED, member.id());
        if (member.row() != CounterTable.NO_ROW)
        {
            rows.free(member.row());
            descriptions.free(member.row());
            member.row(CounterTable.NO_ROW);
        }
    }

    /** Returns true if a member is not absent, but must not be shown as alive because receipts do not wait for it. */
    private boolean isUndecided(final KnownMember member)
    {
        return member.state() == State.LEARNED ||
            member.state() == State.PRESUMED && !peers.expected().contains(member.id());
    }

    /** Returns true if a member is silent and has ignored probes. A member that is not monitored may be silent. */
    private boolean isSuspect(final KnownMember member)
    {
        final Peer peer = peers.find(member.id());
        return (peer == null || peer.unackedProbes() >= 2) &&
            clock.nowNs() - member.lastSeenNs() >= peerTimeoutNs / 2 + peerTimeoutNs / 10;
    }

    private boolean allocate(final KnownMember member)
    {
        if (member.isLive() && rows.rowCount() > 0 && rows.firstFree() == CounterTable.NO_ROW)
        {
            freeLongestAbsent();
        }
        member.row(rows.firstFree());
        if (member.row() == CounterTable.NO_ROW)
        {
            return false;
        }

        onDescriptionChanged(member);
        rows.allocate(member.row(), member.entry().name());
        return true;
    }

    private void freeLongestAbsent()
    {
        final List<KnownMember> members = registry.all();
        KnownMember oldest = null;
        for (int i = 0; i < members.size(); i++)
        {
            final KnownMember member = members.get(i);
            if (!member.isLive() && member.row() != CounterTable.NO_ROW &&
                (oldest == null || member.aliveNs() < oldest.aliveNs()))
            {
                oldest = member;
            }
        }
        if (oldest != null)
        {
            free(oldest);
        }
    }
}
