package io.hearsay;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Delivers membership events to a node's listeners. A listener misses events while its queue is full. Once the queue
 * has space again, the listener receives the events needed to catch up with the current membership. This class is
 * thread-safe.
 */
final class MemberListeners implements MemberHandler
{
    private final Dispatcher dispatcher;
    private final Map<Long, Member> present = new LinkedHashMap<>();
    private final List<Registration> registrations = new ArrayList<>();

    private final class Registration
    {
        private final Dispatcher.Listener listener = dispatcher.newListener("a member listener");
        private final MemberView view;
        private boolean isStale = true;

        Registration(final MemberHandler handler)
        {
            view = new MemberView((event, member) ->
                listener.submit(member.metadata().length(), () -> handler.onMember(event, member)));
        }
    }

    MemberListeners(final Dispatcher dispatcher)
    {
        this.dispatcher = dispatcher;
    }

    synchronized void add(final MemberHandler handler)
    {
        registrations.add(new Registration(handler));
        reconcile();
    }

    @Override
    public synchronized void onMember(final Member.Event event, final Member member)
    {
        present.compute(member.nodeId(), (nodeId, previous) -> member.isPresent() ? member : null);
        for (final Registration registration : registrations)
        {
            registration.isStale |= registration.listener.isBacklogFull();
            // Report a member's departure even if the listener's event queue is full. The queue still cannot grow
            // without limit, because at most one departure is added for each member that the listener knows.
            if (!registration.isStale || !member.isPresent())
            {
                registration.view.onMember(event, member);
            }
        }
    }

    /** Sends a join event for each current member to the listeners that were just added or have missed events. */
    synchronized void reconcile()
    {
        for (final Registration registration : registrations)
        {
            if (registration.isStale && !registration.listener.isBacklogFull())
            {
                registration.isStale = false;
                present.values().forEach(member -> registration.view.onMember(Member.Event.JOINED, member));
            }
        }
    }

    synchronized void clear()
    {
        registrations.clear();
    }
}
