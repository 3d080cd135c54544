package io.hearsay;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

/**
 * Tracks which members have been reported to a membership handler as present. When the full member list is delivered
 * again, for example after a reattachment, this class suppresses duplicate JOINED events and reports missed departures.
 * This class is not thread-safe.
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
     * @param isAnnounced tests whether the new connection's snapshot contained a node ID.
     * @param source      looks up a member in the engine, to distinguish LEFT from FAILED.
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
