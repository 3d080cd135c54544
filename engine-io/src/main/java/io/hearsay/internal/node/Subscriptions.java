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
import io.hearsay.GapCause;
import io.hearsay.Subscription;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.node.Registrations.Registration;
import org.agrona.DirectBuffer;

/**
 * Copies messages and table changes from shared memory and submits them to their listeners. Any thread may add and
 * remove listeners. Only the {@link Conductor} thread may call the other methods.
 */
final class Subscriptions implements MessageHandler
{
    private final Registrations registrations;
    private final GapListeners gaps;

    /** The subscribers by topic number. The lists are immutable, and can contain subscribers to different names. */
    private final Map<Integer, List<Subscriber>> subscribers = new ConcurrentHashMap<>();
    private final List<TableSubscription<?>> watchers = new CopyOnWriteArrayList<>();
    private final List<Subscriber> overflowed = new ArrayList<>();

    private static final class Subscriber
    {
        private final TopicName name;
        private final Registration registration;
        private final Consumer<ReceivedMessage<byte[]>> handler;
        private long droppedCount;

        Subscriber(
            final TopicName name, final Registration registration, final Consumer<ReceivedMessage<byte[]>> handler)
        {
            this.name = name;
            this.registration = registration;
            this.handler = handler;
        }
    }

    Subscriptions(final Registrations registrations, final GapListeners gaps)
    {
        this.registrations = registrations;
        this.gaps = gaps;
    }

    Subscription subscribe(
        final TopicName name, final Executor executor, final Consumer<ReceivedMessage<byte[]>> handler)
    {
        final Registration registration = registrations.create("a listener for topic \"" + name + "\"", executor);
        final Subscriber subscriber = new Subscriber(name, registration, handler);
        subscribers.merge(
            name.number(), List.of(subscriber), (old, added) -> Stream.concat(old.stream(), added.stream()).toList());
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
        for (final Subscriber subscriber : subscribers.getOrDefault(header.topic(), List.of()))
        {
            if (!subscriber.name.matches(header.topic(), buffer, offset, length))
            {
                continue;
            }
            if (!subscriber.registration.mailbox().isBacklogFull())
            {
                endOverflow(subscriber);
                final ReceivedMessage<byte[]> message =
                    ReceivedMessage.copyOf(subscriber.name, buffer, offset, length, header);
                subscriber.registration.submit(length, () -> subscriber.handler.accept(message));
            }
            else if (subscriber.droppedCount++ == 0)
            {
                // Report the first dropped message now, because the listener may stay blocked forever. If the listener
                // resumes, a second report gives the number of dropped messages.
                overflowed.add(subscriber);
                gaps.onGap(new MessageGap(0, 0, GapCause.LISTENER_OVERFLOW));
            }
        }
    }

    int pollTables(final int limit)
    {
        int work = 0;
        if (!watchers.isEmpty())
        {
            for (final TableSubscription<?> watcher : watchers)
            {
                work += watcher.poll(limit);
            }
        }
        return work;
    }

    boolean hasWatchers()
    {
        return !watchers.isEmpty();
    }

    void onTimer()
    {
        for (int i = overflowed.size() - 1; i >= 0; i--)
        {
            if (!overflowed.get(i).registration.mailbox().isBacklogFull())
            {
                endOverflow(overflowed.get(i));
            }
        }
    }

    void clear()
    {
        subscribers.clear();
        watchers.clear();
        overflowed.clear();
    }

    private void endOverflow(final Subscriber subscriber)
    {
        if (subscriber.droppedCount > 0)
        {
            gaps.onGap(new MessageGap(0, subscriber.droppedCount, GapCause.LISTENER_OVERFLOW));
            subscriber.droppedCount = 0;
            overflowed.remove(subscriber);
        }
    }
}
