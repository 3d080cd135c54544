package io.hearsay.internal.node.topic;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.DeliveredHeader;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.journal.StoredPosition;
import io.hearsay.internal.node.callback.MessageGap;
import io.hearsay.internal.node.callback.Registrations;
import io.hearsay.internal.node.callback.Registrations.Registration;
import io.hearsay.internal.node.message.ReceivedMessage;
import org.agrona.DirectBuffer;

/**
 * Copies messages from shared memory and submits them to their listeners. Any thread may add and remove listeners.
 * Only the conductor thread may call the other methods.
 */
public final class Subscriptions implements MessageHandler
{
    /** The wildcards of Redis, NATS, AMQP and MQTT. */
    private static final Pattern WILDCARD = Pattern.compile("\\*|(^|[./])[>#+]($|[./])");

    private final AtomicBoolean hasWarnedOfWildcard = new AtomicBoolean();
    private final Registrations registrations;
    private final TopicSubscription.Context context;
    private final DurableSubscriptions journal;

    /** The subscribers by topic number. The lists are immutable, and can contain subscribers to different names. */
    private final Map<Integer, List<TopicSubscription>> subscribers = new ConcurrentHashMap<>();
    private final List<TopicSubscription> backlogged = new ArrayList<>();
    private final List<Runnable> durableObservers = new CopyOnWriteArrayList<>();

    public Subscriptions(
        final Registrations registrations, final TopicSubscription.Context context, final DurableSubscriptions journal)
    {
        this.journal = journal;
        this.registrations = registrations;
        this.context = context;
    }

    Subscription subscribe(
        final TopicName name, final SubscriptionOptions options, final TopicSubscription.Handler handler)
    {
        final String description = options.durable() == null ? "a listener for topic \"" + name + "\"" :
            "the " + new StoredPosition.Key(name.toString(), options.durable());
        final Registration registration = registrations.create(description, options.executor());
        final TopicSubscription subscriber = new TopicSubscription(name, registration, options, handler, context);
        journal.add(subscriber, () -> subscribers.merge(
            name.number(), List.of(subscriber), (old, added) -> Stream.concat(old.stream(), added.stream()).toList()));
        if (options.durable() != null)
        {
            onDurablesChanged();
        }
        // Such a name is valid, and may come from the application's users, so it is neither rejected nor logged often.
        if (WILDCARD.matcher(name.toString()).find() && hasWarnedOfWildcard.compareAndSet(false, true))
        {
            context.errors().onError(new Warning(Warning.Code.TOPIC_PATTERN, "Topic names are not patterns, so " +
                description + " receives only the messages that are published under exactly that name. Subscribe to " +
                "each topic, or publish to one topic and filter the messages by a header."));
        }
        return registration.onClose(() -> remove(subscriber));
    }

    private void remove(final TopicSubscription subscriber)
    {
        subscriber.mailbox.harmsOthersIf(() -> false); // Its last call may still be blocked.
        subscribers.computeIfPresent(subscriber.name.number(), (number, old) ->
            old.equals(List.of(subscriber)) ? null : old.stream().filter(other -> other != subscriber).toList());
    }

    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final List<TopicSubscription> candidates = subscribers.getOrDefault(header.topic(), List.of());
        final DeliveredHeader delivered = (DeliveredHeader)header;
        ReceivedMessage<byte[]> message = null;
        DiscardedMessages.Queued oneWay = null;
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
                if (candidates.size() > 1)
                {
                    message = message.shared();
                }
                if (header.isPointToPoint())
                {
                    oneWay = context.discards().onQueued(header.nodeId(), subscriber.name, delivered.lastSequence());
                }
            }
            if (oneWay != null)
            {
                oneWay.hold();
            }
            if (subscriber.onMessage(message, delivered, length, oneWay))
            {
                backlogged.add(subscriber);
            }
        }

        if (oneWay != null)
        {
            oneWay.release();
        }
        else if (header.isPointToPoint())
        {
            final TopicName name = TopicName.read(header.topic(), buffer, offset, length);
            context.discards().onDiscarded(header.nodeId(), header.topic(), name, delivered.lastSequence());
        }
    }

    /** Passes a gap whose topics are unknown to every subscription. */
    public void onGap(final MessageGap gap)
    {
        subscribers.values().forEach(list -> list.forEach(subscriber -> subscriber.onGap(gap)));
    }

    boolean deleteDurable(final TopicName topic, final String name)
    {
        final boolean existed = journal.delete(new StoredPosition.Key(topic.toString(), name));
        onDurablesChanged();
        return existed;
    }

    /** Adds an observer of the set of durable subscriptions, and calls it. Thread-safe. */
    public void observeDurables(final Runnable observer)
    {
        durableObservers.add(observer);
        observer.run();
    }

    /** Calls the observers. Thread-safe. */
    public void onDurablesChanged()
    {
        durableObservers.forEach(Runnable::run);
    }

    public boolean hasBacklog()
    {
        return !backlogged.isEmpty();
    }

    /**
     * Adjusts the rates of slow listeners.
     *
     * @param isNodeBlocked true if the mailboxes have closed the node's receive window.
     */
    public void onTimer(final boolean isNodeBlocked)
    {
        backlogged.removeIf(subscriber -> !subscriber.onTimer(isNodeBlocked));
        if (context.mailboxes().excess() >= 0) // The next message, which would make the listeners skip, may not arrive.
        {
            subscribers.values().forEach(list -> list.forEach(TopicSubscription::skipIfBlocked));
        }
    }

    public void clear()
    {
        subscribers.clear();
        backlogged.clear();
    }
}
