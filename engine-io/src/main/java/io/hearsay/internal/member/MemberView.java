package io.hearsay.internal.member;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

import io.hearsay.Member;
import io.hearsay.MemberHandler;

/**
 * Tracks which members have been reported to a membership handler as present. A client can receive the full member list
 * again, for example after it reconnects to the engine. This class then suppresses duplicate JOINED events and reports
 * any departures that the client missed. Not thread-safe.
 */
public final class MemberView implements MemberHandler
{
    private final MemberHandler handler;
    private final Map<Long, Member> present = new LinkedHashMap<>();

    public MemberView(final MemberHandler handler)
    {
        this.handler = handler;
    }

    @Override
    public void onMember(final Member.Event event, final Member member)
    {
        if (event == Member.Event.LEFT || event == Member.Event.FAILED)
        {
            if (present.remove(member.nodeId()) != null)
            {
                onDeparture(event, member);
            }
            return;
        }

        final Member previous = present.put(member.nodeId(), member);
        if (previous == null || MemberSnapshot.isUpdate(previous, member))
        {
            handler.onMember(previous == null ? Member.Event.JOINED : Member.Event.UPDATED, member);
        }
    }

    /** Reports a departure, and then any member that keeps the name, so that a registry keyed by name is correct. */
    private void onDeparture(final Member.Event event, final Member member)
    {
        try
        {
            handler.onMember(event, member);
        }
        finally
        {
            present.values().stream().filter(other -> other.name().equals(member.name()))
                .max(MemberSnapshot.NAME_PRECEDENCE)
                .ifPresent(successor -> handler.onMember(Member.Event.UPDATED, successor));
        }
    }

    /**
     * Reports the members that departed while the client was disconnected from the engine. The call can be retried if
     * the membership handler throws.
     *
     * @param isAnnounced tests whether a node ID is in the member list that the engine sent when the client
     *     reconnected.
     * @param source looks up a member in the engine, to determine whether the member left gracefully or failed.
     */
    public void removeDeparted(final LongPredicate isAnnounced, final LongFunction<List<Member>> source)
    {
        for (final Member member : List.copyOf(present.values()))
        {
            if (!isAnnounced.test(member.nodeId()))
            {
                final boolean hasLeft =
                    source.apply(member.nodeId()).stream().anyMatch(latest -> latest.state() == Member.State.LEFT);
                onMember(
                    hasLeft ? Member.Event.LEFT : Member.Event.FAILED,
                    MemberSnapshot.withState(member, hasLeft ? Member.State.LEFT : Member.State.FAILED));
            }
        }
    }
}
