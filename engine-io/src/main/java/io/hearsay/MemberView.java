package io.hearsay;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/**
 * Tracks which members have been reported to a membership handler as present. A client can receive the full member list
 * again, for example after it reconnects to the engine. This class then suppresses duplicate JOINED events and reports
 * any departures that the client missed. Not thread-safe.
 */
final class MemberView implements MemberHandler
{
    private final MemberHandler handler;
    private final Map<Long, Member> present = new LinkedHashMap<>();

    MemberView(final MemberHandler handler)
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
                handler.onMember(event, member);
            }
            return;
        }

        final Member previous = present.put(member.nodeId(), member);
        if (previous == null || !previous.metadata().equals(member.metadata()) ||
            !previous.name().equals(member.name()) || !previous.address().equals(member.address()))
        {
            handler.onMember(previous == null ? Member.Event.JOINED : Member.Event.UPDATED, member);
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
    void removeDeparted(final LongPredicate isAnnounced, final LongFunction<List<Member>> source)
    {
        for (final Member member : List.copyOf(present.values()))
        {
            if (!isAnnounced.test(member.nodeId()))
            {
                final boolean hasLeft =
                    source.apply(member.nodeId()).stream().anyMatch(latest -> latest.state() == Member.State.LEFT);
                onMember(
                    hasLeft ? Member.Event.LEFT : Member.Event.FAILED,
                    member.withState(hasLeft ? Member.State.LEFT : Member.State.FAILED));
            }
        }
    }
}
