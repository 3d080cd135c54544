package io.hearsay.internal.node.table;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.hearsay.Change;
import io.hearsay.Subscription;
import io.hearsay.internal.client.ClientTable;
import io.hearsay.internal.node.callback.Registrations;
import io.hearsay.internal.node.callback.Registrations.Registration;
import io.hearsay.internal.node.message.Encoding;

/**
 * Copies table changes from shared memory and submits them to their listeners. Any thread may add and remove listeners.
 * Only the conductor thread may call the other methods.
 */
public final class Watchers
{
    private static final int CHANGES_PER_BATCH = 256;

    private final Registrations registrations;
    private final List<TableSubscription<?>> watchers = new CopyOnWriteArrayList<>();

    public Watchers(final Registrations registrations)
    {
        this.registrations = registrations;
    }

    <V> Subscription watch(
        final String name,
        final Supplier<ClientTable> table,
        final Encoding<V> encoding,
        final Executor executor,
        final Consumer<? super Change<V>> listener)
    {
        final Registration registration =
            registrations.create("a listener for table \"" + name + "\"", executor).deferReady();
        final TableSubscription<V> watcher = new TableSubscription<>(registration, table, encoding, listener);
        watchers.add(watcher);
        return registration.onClose(() -> watchers.remove(watcher));
    }

    public int poll()
    {
        int work = 0;
        if (!watchers.isEmpty())
        {
            for (final TableSubscription<?> watcher : watchers)
            {
                work += watcher.poll(CHANGES_PER_BATCH);
            }
        }
        return work;
    }

    public boolean isEmpty()
    {
        return watchers.isEmpty();
    }

    public void clear()
    {
        watchers.clear();
    }
}
