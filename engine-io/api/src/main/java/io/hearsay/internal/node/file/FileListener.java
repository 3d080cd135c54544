package io.hearsay.internal.node.file;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.StoredFile;
import io.hearsay.internal.node.callback.Registrations.Registration;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Calls one listener with the latest state of each file, and retains the versions that it may use. Thread-safe. */
@NullMarked
final class FileListener
{
    private final Registration registration;
    private final Consumer<? super StoredFile> onVersion;
    private final Consumer<? super String> onRemoved;
    /** The files that have a queued call. An empty value is a removal. */
    @GuardedBy("this")
    private final Map<String, Optional<Replica>> queued = new HashMap<>();
    /** The version of each file with which the listener was last called. */
    @GuardedBy("this")
    private final Map<String, Replica> delivered = new HashMap<>();

    FileListener(
        final Registration registration,
        final Consumer<? super StoredFile> onVersion,
        final Consumer<? super String> onRemoved)
    {
        this.registration = registration;
        this.onVersion = onVersion;
        this.onRemoved = onRemoved;
    }

    /** Queues the call for a file's new version, or for its removal if the replica is null. */
    synchronized void offer(final String name, final @Nullable Replica replica)
    {
        if (registration.isEnded())
        {
            return;
        }
        final Optional<Replica> skipped = queued.put(name, Optional.ofNullable(replica).filter(Replica::tryRetain));
        if (skipped != null)
        {
            skipped.ifPresent(Replica::release);
            return;
        }
        registration.submit(0, () -> call(name));
        registration.wakePoller();
    }

    private void call(final String name)
    {
        final Replica next;
        final Replica previous;
        synchronized (this)
        {
            final Optional<Replica> state = queued.remove(name);
            if (state == null)
            {
                return;
            }
            next = state.orElse(null);
            previous = next == null ? delivered.remove(name) : delivered.put(name, next);
        }
        try
        {
            if (next != null)
            {
                onVersion.accept(next);
            }
            else if (previous != null)
            {
                onRemoved.accept(name);
            }
        }
        finally
        {
            if (previous != null)
            {
                previous.release();
            }
        }
    }

    Registration registration()
    {
        return registration;
    }

    /** Releases all versions, after the registration has ended. */
    synchronized void release()
    {
        queued.values().forEach(state -> state.ifPresent(Replica::release));
        queued.clear();
        delivered.values().forEach(Replica::release);
        delivered.clear();
    }
}
