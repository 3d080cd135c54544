package io.hearsay.internal.node.table;

import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

import io.hearsay.Change;
import io.hearsay.Subscription;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.table.TableFeed;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.core.table.TableWatcher;
import io.hearsay.internal.core.table.WatchEvent;
import io.hearsay.internal.node.callback.Registrations;
import io.hearsay.internal.node.callback.Registrations.Registration;
import io.hearsay.internal.node.message.Encoding;

/**
 * Reads the node's {@link TableFeed}, and copies each change to the subscriptions that watch its key. A subscription
 * without changes is never visited. Any thread may add and remove listeners. Only the conductor thread may call the
 * other methods.
 */
public final class Watchers
{
    private static final int RECORDS_PER_CYCLE = 1_024;
    private static final int EVENTS_PER_TURN = 256;

    private final NodeClient client;
    private final Registrations registrations;
    private final AtomicInteger watchCount = new AtomicInteger();

    /** Additions and removals, which wait here because the feed exists only once the node has started. */
    private final Queue<Consumer<TableFeed>> commands = new ConcurrentLinkedQueue<>();

    /** The watches that may have events. */
    private final Queue<Watch> active = new ConcurrentLinkedQueue<>();
    private final WatchEvent event = new WatchEvent();
    private final IntSupplier pollFeed = this::pollFeed;
    private TableFeed feed;

    private final class Watch
    {
        private final TableWatcher watcher;
        private final TableSubscription<?> subscription;

        Watch(final String name, final TableSubscription<?> subscription)
        {
            this.subscription = subscription;
            watcher = new TableWatcher(name.getBytes(StandardCharsets.UTF_8), () -> active.add(this));
        }
    }

    public Watchers(final NodeClient client, final Registrations registrations)
    {
        this.client = client;
        this.registrations = registrations;
    }

    /**
     * Adds a listener.
     *
     * @param selection registers the listener's keys with the feed.
     */
    <V> Subscription watch(
        final String name,
        final BiConsumer<TableFeed, TableWatcher> selection,
        final Encoding<V> encoding,
        final Executor executor,
        final Consumer<? super Change<V>> listener)
    {
        final Registration registration =
            registrations.create("a listener for table \"" + name + "\"", executor).deferReady();
        if (executor != null && name.startsWith(TableLimits.RESERVED_PREFIX))
        {
            // A watcher in the shared pool is still reported, because the application can starve it of threads.
            registration.mailbox().markInternal();
        }
        final TableSubscription<V> subscription = new TableSubscription<>(registration, encoding, listener);
        final TableWatcher watcher = new Watch(name, subscription).watcher;
        watchCount.incrementAndGet();
        commands.add(target -> selection.accept(target, watcher));
        return registration.onClose(() ->
        {
            commands.add(target -> target.unwatch(watcher));
            watchCount.decrementAndGet();
        });
    }

    public int poll()
    {
        if (isEmpty() && commands.isEmpty() && active.isEmpty())
        {
            return 0;
        }

        if (feed == null)
        {
            feed = client.tables().feed();
        }
        return feed.inOneTurn(pollFeed);
    }

    private int pollFeed()
    {
        for (Consumer<TableFeed> command = commands.poll(); command != null; command = commands.poll())
        {
            command.accept(feed);
        }

        final boolean isBehind = feed.read(RECORDS_PER_CYCLE);
        int count = 0;
        while (count < RECORDS_PER_CYCLE && !active.isEmpty())
        {
            count += copyEvents(active.remove());
        }
        return isBehind || !active.isEmpty() || feed.isSearching() ? RECORDS_PER_CYCLE : count;
    }

    private int copyEvents(final Watch watch)
    {
        for (int count = 0; count < EVENTS_PER_TURN; count++)
        {
            final WatchEvent.Type type = feed.next(watch.watcher, event);
            if (type == WatchEvent.Type.NONE || type == WatchEvent.Type.SEARCHING)
            {
                return count;
            }
            watch.subscription.onEvent(type, event);
        }

        active.add(watch);
        return EVENTS_PER_TURN;
    }

    public boolean isEmpty()
    {
        return watchCount.get() == 0;
    }

    /** Releases the listeners of a closed node. */
    public void clear()
    {
        if (client.isStarted())
        {
            client.tables().feed().unwatchAll();
        }
        commands.clear();
        active.clear();
    }
}
