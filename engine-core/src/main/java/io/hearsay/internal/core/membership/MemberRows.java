package io.hearsay.internal.core.membership;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.counters.MemberDescriptions;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.wire.MemberEntry;

/**
 * Publishes the member list in shared memory. If there are too few rows, a present member takes over the row of the
 * member that has been absent the longest.
 */
final class MemberRows
{
    private final CycleClock clock;
    private final MemberRegistry registry;
    private final CounterTable rows;
    private final MemberDescriptions descriptions;
    private final long peerTimeoutNs;

    MemberRows(final Env env, final MemberRegistry registry, final long peerTimeoutNs)
    {
        clock = env.clock();
        this.registry = registry;
        this.peerTimeoutNs = peerTimeoutNs;
        rows = env.counters().table(CounterScope.MEMBER);
        descriptions = env.counters().memberDescriptions();
    }

    void onDescriptionChanged(final KnownMember member)
    {
        if (member.row() != CounterTable.NO_ROW)
        {
            // The serial number comes first, so that a member can neither replace it nor push it out.
            final Map<String, String> attributes = new LinkedHashMap<>();
            if (member.serial() != null)
            {
                attributes.put(MemberEntry.SERIAL, member.serial());
            }
            member.entry().attributes().forEach((name, value) ->
                attributes.putIfAbsent(name, name.equals(MemberEntry.SERIAL) ? "" : value));
            descriptions.put(member.row(), member.id(), new MemberEntry(attributes, member.entry().metadata()).value());
        }
    }

    /** Shows the serial number of the certificate with which a member was last admitted, which may be null. */
    void onSerial(final KnownMember member, final String serial)
    {
        if (!Objects.equals(serial, member.serial()))
        {
            member.serial(serial);
            onDescriptionChanged(member);
        }
    }

    /**
     * Updates a member's row. A member is listed as present only while receipts wait for it, so it is not listed at all
     * while this node is still trying to make contact.
     *
     * @param isExpected true if receipts wait for the member although it has not made contact.
     * @param isResponsive true unless the member has ignored probes. A member that is not monitored may be silent.
     */
    void write(final KnownMember member, final boolean isExpected, final boolean hasLeft, final boolean isResponsive)
    {
        final boolean isAwaited = member.isCurrent() && !member.wasPresent() && !isExpected &&
            clock.nowNs() - member.learnedNs() < peerTimeoutNs;
        if (member.row() == CounterTable.NO_ROW && (isAwaited || !allocate(member)))
        {
            return;
        }

        final int row = member.row();
        rows.begin(row, member.id());
        rows.set(row, CounterDescriptor.MEMBER_STATE, state(member, isExpected, hasLeft, isResponsive));
        rows.set(row, CounterDescriptor.MEMBER_LAST_SEEN,
            member.lastSeenNs() == 0 ? 0 : clock.nowMs() - (clock.nowNs() - member.lastSeenNs()) / CycleClock.MS_NS);
        rows.set(row, CounterDescriptor.MEMBER_UNREACHABLE_MEMBERS, member.unreachableCount());
        rows.end(row);
    }

    void free(final KnownMember member)
    {
        if (member.row() != CounterTable.NO_ROW)
        {
            rows.free(member.row());
            descriptions.free(member.row());
            member.row(CounterTable.NO_ROW);
        }
    }

    private int state(
        final KnownMember member, final boolean isExpected, final boolean hasLeft, final boolean isResponsive)
    {
        if (!member.isPresent() && hasLeft)
        {
            return MemberEntry.STATE_LEFT;
        }
        if (!member.isPresent() && !isExpected)
        {
            return MemberEntry.STATE_FAILED;
        }
        return !isResponsive && clock.nowNs() - member.lastSeenNs() >= peerTimeoutNs / 2 + peerTimeoutNs / 10 ?
            MemberEntry.STATE_SUSPECT : MemberEntry.STATE_ALIVE;
    }

    private boolean allocate(final KnownMember member)
    {
        if (member.isPresent() && rows.rowCount() > 0 && rows.firstFree() == CounterTable.NO_ROW)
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
            if (!member.isPresent() && member.row() != CounterTable.NO_ROW &&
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
