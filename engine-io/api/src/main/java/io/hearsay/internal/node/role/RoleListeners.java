package io.hearsay.internal.node.role;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.Role;
import io.hearsay.Subscription;
import io.hearsay.internal.node.callback.Registrations;
import io.hearsay.internal.node.callback.Registrations.Registration;
import org.jspecify.annotations.NullMarked;

/** Keeps the state of one candidate, and delivers each change to that candidate's listeners. Thread-safe. */
@NullMarked
final class RoleListeners
{
    private final Registrations registrations;
    private final String role;

    @GuardedBy("this")
    private final Map<Registration, Consumer<? super Role.State>> listeners = new LinkedHashMap<>();

    /** The listeners that have yet to receive their first state, which is known only after the next step. */
    @GuardedBy("this")
    private final List<Registration> added = new ArrayList<>();

    @GuardedBy("this")
    private boolean isClosed;
    private volatile Role.State state = Election.VACANT;

    RoleListeners(final Registrations registrations, final String role)
    {
        this.registrations = registrations;
        this.role = role;
    }

    Role.State state()
    {
        return state;
    }

    Subscription add(final Consumer<? super Role.State> listener, final boolean isCandidateClosed)
    {
        final Registration registration = registrations.create("a listener for role \"" + role + "\"", null);
        registration.onClose(() -> remove(registration));
        synchronized (this)
        {
            if (!isCandidateClosed && !isClosed)
            {
                listeners.put(registration, listener);
                added.add(registration);
                return registration;
            }
        }

        registration.close();
        throw new IllegalStateException("Cannot add a listener, because the candidate for role \"" + role +
            "\" is closed. Call Hearsay.role again for a new candidate.");
    }

    private synchronized void remove(final Registration registration)
    {
        listeners.remove(registration);
    }

    synchronized void publish(final Role.State next)
    {
        final boolean isChanged = !next.equals(state);
        state = next;
        listeners.forEach((registration, listener) ->
        {
            if (isChanged || added.contains(registration))
            {
                registration.submit(0, () -> listener.accept(next));
            }
        });
        added.clear();
    }

    /** Ends each subscription after its last call, which shows that the role is not held. */
    synchronized void close()
    {
        if (state.isHeld() || !added.isEmpty())
        {
            publish(Election.VACANT);
        }
        isClosed = true;
        listeners.keySet().forEach(registration -> registration.submit(0, registration::close));
        listeners.clear();
    }
}
