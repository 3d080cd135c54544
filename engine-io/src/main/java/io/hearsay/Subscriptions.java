package io.hearsay;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import org.agrona.DirectBuffer;

/**
 * Copies messages and table changes from shared memory and submits them to their listeners. Any thread may add
 * listeners. Only the {@link Conductor} thread may call the other methods.
 */
final class Subscriptions implements MessageHandler
{
    private final Dispatcher dispatcher;
    private final GapListeners gaps;
    private final Map<Integer, Topic> topics = new ConcurrentHashMap<>();
    private final List<TableSubscription> watchers = new CopyOnWriteArrayList<>();
    private final List<Subscriber> overflowed = new ArrayList<>();

    private record Topic(String name, List<Subscriber> subscribers)
    {
    }

    private static final class Subscriber
    {
        private final Dispatcher.Listener listener;
        private final Consumer<Message> handler;
        private long droppedCount;

        Subscriber(final Dispatcher.Listener listener, final Consumer<Message> handler)
        {
            this.listener = listener;
            this.handler = handler;
        }
    }

    Subscriptions(final Dispatcher dispatcher, final GapListeners gaps)
    {
        this.dispatcher = dispatcher;
        this.gaps = gaps;
    }

    void subscribe(final String name, final int topic, final Consumer<Message> handler)
    {
        topics.computeIfAbsent(topic, number -> new Topic(name, new CopyOnWriteArrayList<>())).subscribers
            .add(new Subscriber(dispatcher.newListener("a listener for topic \"" + name + "\""), handler));
    }

    void watch(final String name, final SharedTable table, final TableListener handler)
    {
        watchers.add(
            new TableSubscription(dispatcher.newListener("a listener for table \"" + name + "\""), table, handler));
    }

    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final Topic topic = topics.get(header.topic());
        if (topic == null)
        {
            return;
        }

        final Message message = Message.decode(topic.name, buffer, offset, length, header);
        for (final Subscriber subscriber : topic.subscribers)
        {
            if (!subscriber.listener.isBacklogFull())
            {
                endOverflow(subscriber);
                subscriber.listener.submit(length, () -> subscriber.handler.accept(message));
            }
            else if (subscriber.droppedCount++ == 0)
            {
                // The listener's backlog is full, and this is the first message to be dropped. Report the loss now,
                // because the listener may stay blocked forever. If the listener resumes, a second report gives the
                // number of dropped messages.
                overflowed.add(subscriber);
                gaps.onGap(new Gap(0, 0, GapCause.LISTENER_OVERFLOW));
            }
        }
    }

    int pollTables(final int limit)
    {
        int work = 0;
        for (int i = 0; i < watchers.size(); i++)
        {
            work += watchers.get(i).poll(limit);
        }

        return work;
    }

    void onTimer()
    {
        for (int i = overflowed.size() - 1; i >= 0; i--)
        {
            if (!overflowed.get(i).listener.isBacklogFull())
            {
                endOverflow(overflowed.get(i));
            }
        }
    }

    void clear()
    {
        topics.clear();
        watchers.clear();
        overflowed.clear();
    }

    private void endOverflow(final Subscriber subscriber)
    {
        if (subscriber.droppedCount > 0)
        {
            gaps.onGap(new Gap(0, subscriber.droppedCount, GapCause.LISTENER_OVERFLOW));
            subscriber.droppedCount = 0;
            overflowed.remove(subscriber);
        }
    }
}
