package io.hearsay.internal.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.hearsay.Change;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.DeliveredHeader;
import io.hearsay.internal.node.Registrations.Registration;
import org.agrona.DirectBuffer;

/**
 * Copies messages and table changes from shared memory and submits them to their listeners. Any thread may add and
 * remove listeners. Only the {@link Conductor} thread may call the other methods.
 */
final class Subscriptions implements MessageHandler
{
    private static final int CHANGES_PER_BATCH = 256;

    private final Registrations registrations;
    private final TopicSubscription.Context context;
    private final DurableTopics journal;

    /** The subscribers by topic number. The lists are immutable, and can contain subscribers to different names. */
    private final Map<Integer, List<TopicSubscription>> subscribers = new ConcurrentHashMap<>();
    private final List<TableSubscription<?>> watchers = new CopyOnWriteArrayList<>();
    private final List<TopicSubscription> backlogged = new ArrayList<>();

    Subscriptions(
        final Registrations registrations, final TopicSubscription.Context context, final DurableTopics journal)
    {
        this.journal = journal;
        this.registrations = registrations;
        this.context = context;
    }

    Subscription subscribe(
        final TopicName name, final SubscriptionOptions options, final Consumer<ReceivedMessage<byte[]>> handler)
    {
        final Registration registration =
            registrations.create("a listener for topic \"" + name + "\"", options.executor());
        final TopicSubscription subscriber = new TopicSubscription(name, registration, options, handler, context);
        journal.add(subscriber, () -> subscribers.merge(
            name.number(), List.of(subscriber), (old, added) -> Stream.concat(old.stream(), added.stream()).toList()));
        return registration.onClose(() -> subscribers.computeIfPresent(name.number(), (number, old) ->
            old.equals(List.of(subscriber)) ? null : old.stream().filter(other -> other != subscriber).toList()));
    }

    <V> Subscription watch(
        final String name,
        final Supplier<SharedTable> table,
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

    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final List<TopicSubscription> candidates = subscribers.getOrDefault(header.topic(), List.of());
        ReceivedMessage<byte[]> message = null;
        for (int i = 0; i < candidates.size(); i++)
        {
            final TopicSubscription subscriber = candidates.get(i);
            if (!subscriber.name.matches(header.topic(), buffer, offset, length))
            {
                continue;
            }

            if (message == null)
            {
                message = ReceivedMessage.copyOf(subscriber.name, buffer, offset, length, header);
                message = candidates.size() > 1 ? message.shared() : message;
            }
            if (subscriber.onMessage(message, (DeliveredHeader)header, length, journal))
            {
                backlogged.add(subscriber);
            }
        }
    }

    /** Passes a gap whose topics are unknown to every subscription. */
    void onGap(final MessageGap gap)
    {
        subscribers.values().forEach(list -> list.forEach(subscriber -> subscriber.onGap(gap)));
    }

    int pollTables()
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

    boolean hasWatchers()
    {
        return !watchers.isEmpty();
    }

    boolean hasBacklog()
    {
        return !backlogged.isEmpty();
    }

    /**
     * Adjusts the rates of slow listeners.
     *
     * @param isNodeBlocked true if the mailboxes have closed the node's receive window.
     */
    void onTimer(final boolean isNodeBlocked)
    {
        backlogged.removeIf(subscriber -> !subscriber.onTimer(isNodeBlocked));
    }

    void clear()
    {
        subscribers.clear();
        watchers.clear();
        backlogged.clear();
    }
}
