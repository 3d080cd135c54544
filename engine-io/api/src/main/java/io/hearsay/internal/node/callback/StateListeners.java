package io.hearsay.internal.node.callback;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import io.hearsay.Hearsay;
import io.hearsay.Subscription;
import io.hearsay.internal.node.callback.Registrations.Registration;

/**
 * Delivers a node's state to its listeners. A listener whose backlog is full skips to the latest state. Any thread may
 * add and remove listeners.
 */
public final class StateListeners
{
    private final Registrations registrations;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    private static final class Listener
    {
        private final Registration registration;
        private final Consumer<? super Hearsay.State> handler;
        private Hearsay.State reported;

        Listener(final Registration registration, final Consumer<? super Hearsay.State> handler)
        {
            this.registration = registration;
            this.handler = handler;
        }
    }

    public StateListeners(final Registrations registrations)
    {
        this.registrations = registrations;
    }

    public Subscription add(final Consumer<? super Hearsay.State> handler)
    {
        final Listener listener = new Listener(registrations.create("a state listener", null), handler);
        listeners.add(listener);
        return listener.registration.onClose(() -> listeners.remove(listener));
    }

    public void update(final Hearsay.State state)
    {
        for (final Listener listener : listeners)
        {
            if (listener.reported != state && !listener.registration.mailbox().isFull())
            {
                listener.reported = state;
                listener.registration.submit(0, () -> listener.handler.accept(state));
            }
        }
    }

    public void clear()
    {
        listeners.clear();
    }
}
