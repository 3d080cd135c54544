package io.hearsay;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tracks which members a handler considers present, so that its events stay consistent after an interruption: JOINED
 * is not repeated and no departure is omitted. Not thread-safe.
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

    /** Reports the departure of each member that is missing from a snapshot, or is listed there as departed. */
    void removeDeparted(final Collection<Member> snapshot)
    {
        final Map<Long, Member> latest = new LinkedHashMap<>();
        present.forEach((nodeId, member) -> latest.put(nodeId, member.in(Member.State.FAILED)));
        snapshot.forEach(member -> latest.replace(member.nodeId(), member));
        for (final Member member : latest.values())
        {
            if (!member.isPresent())
            {
                onMember(member.state() == Member.State.LEFT ? Member.Event.LEFT : Member.Event.FAILED, member);
            }
        }
    }
}
