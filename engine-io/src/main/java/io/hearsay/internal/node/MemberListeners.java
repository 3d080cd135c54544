package io.hearsay.internal.node;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.Member;
import io.hearsay.MemberHandler;
import io.hearsay.Subscription;
import io.hearsay.internal.member.MemberView;
import io.hearsay.internal.node.Registrations.Registration;

/**
 * Delivers membership events to a node's listeners. A listener misses events while its queue is full. Once the queue
 * has space again, the listener receives the events needed to catch up with the current membership. This class is
 * thread-safe.
 */
final class MemberListeners implements MemberHandler
{
    private final Registrations registrations;
    private final Map<Long, Member> present = new LinkedHashMap<>();
    private final List<Listener> listeners = new ArrayList<>();

    private final class Listener
    {
        private final Registration registration = registrations.create("a member listener", null);
        private final MemberView view;
        private boolean isStale = true;

        Listener(final MemberHandler handler)
        {
            view = new MemberView((event, member) ->
                registration.submit(member.metadata().length(), () -> handler.onMember(event, member)));
        }
    }

    MemberListeners(final Registrations registrations)
    {
        this.registrations = registrations;
    }

    synchronized Subscription add(final MemberHandler handler)
    {
        final Listener listener = new Listener(handler);
        listeners.add(listener);
        reconcile();
        return listener.registration.onClose(() -> remove(listener));
    }

    private synchronized void remove(final Listener listener)
    {
        listeners.remove(listener);
    }

    /** Returns the members whose join events the client has polled. This is much cheaper than asking the engine. */
    synchronized List<Member> present()
    {
        return new ArrayList<>(present.values());
    }

    @Override
    public synchronized void onMember(final Member.Event event, final Member member)
    {
        present.compute(member.nodeId(), (nodeId, previous) -> member.isPresent() ? member : null);
        for (final Listener listener : listeners)
        {
            listener.isStale |= listener.registration.mailbox().isBacklogFull();
            // Report a member's departure even if the listener's event queue is full. The queue still cannot grow
            // without limit, because at most one departure is added for each member that the listener knows.
            if (!listener.isStale || !member.isPresent())
            {
                listener.view.onMember(event, member);
            }
        }
    }

    /** Sends a join event for each current member to the listeners that were just added or have missed events. */
    synchronized void reconcile()
    {
        for (final Listener listener : listeners)
        {
            if (listener.isStale && !listener.registration.mailbox().isBacklogFull())
            {
                listener.isStale = false;
                present.values().forEach(member -> listener.view.onMember(Member.Event.JOINED, member));
            }
        }
    }

    synchronized void clear()
    {
        listeners.clear();
    }
}
