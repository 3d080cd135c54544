package io.hearsay.internal.node.callback;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.Member;
import io.hearsay.MemberHandler;
import io.hearsay.Subscription;
import io.hearsay.internal.client.delivery.MemberMap;
import io.hearsay.internal.node.callback.Registrations.Registration;

/**
 * Passes the events of the client's {@link MemberMap} to a node's listeners. While a listener's queue is full, its
 * events are deferred and merged. This class is thread-safe. It uses the lock of the map, so that a new listener
 * neither misses nor repeats an event.
 */
public final class MemberListeners implements MemberHandler
{
    private final Registrations registrations;
    private final MemberMap members;
    private final List<Listener> listeners = new ArrayList<>();

    private final class Listener
    {
        private final Registration registration = registrations.create("a member listener", null);
        private final MemberHandler handler;

        /** The deferred event of each present member that has one, by node ID. */
        private final Map<Long, Member.Event> deferred = new HashMap<>();

        Listener(final MemberHandler handler)
        {
            this.handler = handler;
        }

        void onMember(final Member.Event event, final Member member)
        {
            if (!member.isPresent())
            {
                // Report a member's departure even if the listener's event queue is full. The queue still cannot grow
                // without limit, because at most one departure is added for each member that the listener knows.
                if (deferred.remove(member.nodeId()) != Member.Event.JOINED)
                {
                    submit(event, member);
                }
            }
            else if (!deferred.isEmpty() || registration.mailbox().isFull())
            {
                deferred.putIfAbsent(member.nodeId(), event);
            }
            else
            {
                submit(event, member);
            }
        }

        void submitDeferred()
        {
            if (!deferred.isEmpty() && !registration.mailbox().isFull())
            {
                members.present().stream().filter(member -> deferred.containsKey(member.nodeId()))
                    .forEach(member -> submit(deferred.remove(member.nodeId()), member));
            }
        }

        private void submit(final Member.Event event, final Member member)
        {
            registration.submit(member.tags().toString().length(), () -> handler.onMember(event, member));
        }
    }

    public MemberListeners(final Registrations registrations, final MemberMap members)
    {
        this.registrations = registrations;
        this.members = members;
    }

    /** Adds a listener, which first receives a join event for each present member. */
    public Subscription add(final MemberHandler handler)
    {
        synchronized (members)
        {
            final Listener listener = new Listener(handler);
            listeners.add(listener);
            members.present().forEach(member -> listener.deferred.put(member.nodeId(), Member.Event.JOINED));
            listener.submitDeferred();
            return listener.registration.onClose(() -> remove(listener));
        }
    }

    private void remove(final Listener listener)
    {
        synchronized (members)
        {
            listeners.remove(listener);
        }
    }

    /** Returns the members whose join events the client has polled. This is much cheaper than asking the engine. */
    public List<Member> present()
    {
        return new ArrayList<>(members.present());
    }

    public boolean isPresent(final long nodeId)
    {
        return members.present().stream().anyMatch(member -> member.nodeId() == nodeId);
    }

    @Override
    public void onMember(final Member.Event event, final Member member)
    {
        assert Thread.holdsLock(members);
        listeners.forEach(listener -> listener.onMember(event, member));
    }

    /** Delivers the deferred events of the listeners whose queues have space again. */
    public void submitDeferred()
    {
        synchronized (members)
        {
            listeners.forEach(Listener::submitDeferred);
        }
    }

    public void clear()
    {
        synchronized (members)
        {
            listeners.clear();
        }
    }
}
