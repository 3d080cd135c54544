package io.hearsay.internal.status;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.wire.MemberEntry;
import org.jspecify.annotations.NullMarked;

/**
 * Combines the verdict of the local failure detector with the state that a member announces. The constants are in the
 * order in which they need an operator's attention.
 */
@NullMarked
public enum MemberReadiness
{
    FAILED,

    /** The member has failed for this node, but other members may still reach it. */
    UNREACHABLE,
    DEGRADED,
    SUSPECT,

    /** The member trails too far, or has had no space for some table entries. */
    OUT_OF_SYNC,
    IN_MINORITY,
    SYNCING,
    CLOSING,
    READY,
    LEFT;

    /** Returns a function that gives the readiness of each member of an engine. */
    public static Function<MemberStatus, MemberReadiness> in(final EngineStatus status)
    {
        final long localId = status.info().nodeId();
        final NodeState localState = HealthLine.state(status);
        final Set<Long> laggingIds = new HashSet<>(status.laggingIds());
        if (status.get(CounterDescriptor.LAGGING) != 0)
        {
            laggingIds.add(localId);
        }

        // An engine without an owner does not announce that it is degraded.
        return member -> of(
            member,
            member.nodeId() == localId ? localState.label() : member.entry().get(MemberEntry.STATE),
            laggingIds.contains(member.nodeId()));
    }

    static MemberReadiness of(final MemberStatus member, final String nodeState, final boolean isLagging)
    {
        return switch (member.state())
        {
            case MemberEntry.STATE_ALIVE -> ofAlive(member.entry(), nodeState, isLagging);
            case MemberEntry.STATE_LEFT -> LEFT;
            case MemberEntry.STATE_FAILED -> member.entry().is(MemberEntry.REACHED_BY_OTHERS) ? UNREACHABLE : FAILED;
            default -> SUSPECT;
        };
    }

    private static MemberReadiness ofAlive(final MemberEntry entry, final String nodeState, final boolean isLagging)
    {
        if (nodeState.equals(NodeState.DEGRADED.label()) || nodeState.equals(NodeState.FAILED.label()))
        {
            return DEGRADED;
        }
        if (nodeState.equals(NodeState.CLOSED.label()))
        {
            return CLOSING;
        }
        if (!nodeState.equals(NodeState.RUNNING.label()))
        {
            return SYNCING;
        }
        if (isLagging || entry.hasPartialTables())
        {
            return OUT_OF_SYNC;
        }
        return entry.is(MemberEntry.MINORITY) ? IN_MINORITY : READY;
    }

    public String label()
    {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
