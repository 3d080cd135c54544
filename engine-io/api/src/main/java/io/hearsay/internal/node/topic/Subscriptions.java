package io.hearsay.internal.node.topic;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.TopicSelection;
import io.hearsay.internal.client.delivery.DeliveredHeader;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.journal.StoredPosition;
import io.hearsay.internal.node.callback.MessageGap;
import io.hearsay.internal.node.callback.Registrations;
import io.hearsay.internal.node.callback.Registrations.Registration;
import io.hearsay.internal.node.message.ReceivedMessage;
import io.hearsay.internal.node.topic.SubscriptionIndex.Route;
import io.hearsay.internal.pacing.TopicSelector;
import org.agrona.DirectBuffer;

/**
 * Copies messages from shared memory and submits them to their listeners. Any thread may add and remove listeners.
 * Only the conductor thread may call the other methods.
 */
public final class Subscriptions implements MessageHandler
{
    /** The wildcards of Redis, NATS, AMQP and MQTT. */
    private static final Pattern WILDCARD = Pattern.compile("\\*|(^|[./])[>#+]($|[./])");
    private static final long REPORT_AFTER_NS = TimeUnit.SECONDS.toNanos(3);

    /** Listeners that share a thread limit their publishers in turn, so a shorter break does not end the report. */
    private static final long MAX_BREAK_NS = TimeUnit.SECONDS.toNanos(1);

    private final Registrations registrations;
    private final TopicSubscription.Context context;
    private final DurableSubscriptions journal;

    private final SubscriptionIndex subscribers;
    private final SlowGroup group;

    /** The subscriptions that may have a {@link MessageRun}. */
    private final Queue<TopicSubscription> receiving = new ArrayDeque<>();

    /** A run is admitted as a whole, so it must be short compared with the smallest share of a mailbox. */
    private final long maxRunLength;
    private int unqueuedCount;
    private final List<TopicSubscription> backlogged = new ArrayList<>();
    private final List<Runnable> durableObservers = new CopyOnWriteArrayList<>();

    /** The total bytes that listeners have processed while they had a backlog. */
    private long freedLength;

    /** The period in which listeners have slowed their publishers down, if {@link #isSlow}. */
    private boolean isSlow;
    private long slowSinceNs;
    private long slowUntilNs;

    public Subscriptions(
        final Registrations registrations,
        final TopicSubscription.Context context,
        final DurableSubscriptions journal,
        final TopicSelection selection)
    {
        this.journal = journal;
        this.registrations = registrations;
        this.context = context;
        subscribers = new SubscriptionIndex(selection);
        group = new SlowGroup(context, subscribers);
        maxRunLength = context.mailboxes().smallLength() / 2;
    }

    Subscription subscribe(
        final TopicSelector selector, final SubscriptionOptions options, final TopicListener<?> listener)
    {
        if (options.durable() != null && selector.name() == null)
        {
            throw new IllegalArgumentException("Cannot create a durable subscription to " + selector + ", because a " +
                "stored position belongs to one topic. Subscribe to each topic, or use historySince instead.");
        }

        final String description = options.durable() == null ? "a listener for " + selector :
            "the " + new StoredPosition.Key(selector.text(), options.durable());
        final Registration registration = registrations.create(description, options.executor());
        final TopicSubscription subscriber = new TopicSubscription(selector, registration, options, listener, context);
        journal.add(subscriber, () -> subscribers.add(subscriber));
        if (options.durable() != null)
        {
            onDurablesChanged();
        }
        // Such names are valid, and may come from the application's users, so they are accepted and share one row.
        if (WILDCARD.matcher(selector.text()).find())
        {
            context.conditions().onError(new Warning(Warning.Code.TOPIC_PATTERN, "Topic names are not patterns, so " +
                description + " takes every character literally. To receive many topics, pass only the " +
                "start of their names, without a wildcard, to Hearsay.topicsWithPrefix."));
        }
        return registration.onClose(() -> remove(subscriber));
    }

    private void remove(final TopicSubscription subscriber)
    {
        subscriber.mailbox.harmsOthersIf(() -> false); // Its last call may still be blocked.
        subscribers.remove(subscriber);
    }

    /** Adds a message to the runs of its listeners, which receive it after the next {@link #flush()}. */
    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final DeliveredHeader delivered = (DeliveredHeader)header;
        final Route route = subscribers.find(header.topic(), buffer, offset, length);
        if (route == null || route.subscriptions().isEmpty())
        {
            if (header.isPointToPoint())
            {
                context.discards().onDiscarded(
                    header.nodeId(), header.topic(), route == null ? null : route.topic(), delivered.lastSequence());
            }
            return;
        }

        final List<TopicSubscription> targets = route.subscriptions();
        final ReceivedMessage<byte[]> copy = ReceivedMessage.copyOf(route.topic(), buffer, offset, length, header);
        final ReceivedMessage<byte[]> message = targets.size() > 1 ? copy.shared() : copy;
        final DiscardedMessages.Queued oneWay = header.isPointToPoint() ?
            context.discards().onQueued(header.nodeId(), route.topic(), delivered.lastSequence()) : null;
        for (int i = 0; i < targets.size(); i++)
        {
            final TopicSubscription subscriber = targets.get(i);
            if (subscriber.run.calls.isEmpty())
            {
                receiving.add(subscriber);
            }
            else if (!subscriber.run.accepts(delivered) || subscriber.run.calls.length() + length > maxRunLength)
            {
                submitRun(subscriber);
            }
            subscriber.onMessage(route.topic(), message, delivered, length, oneWay);
        }
        unqueuedCount += targets.size();
        if (oneWay != null)
        {
            oneWay.release();
        }
    }

    /** Returns the number of calls that have been added to runs since the last {@link #flush()}. */
    public int unqueuedCount()
    {
        return unqueuedCount;
    }

    /** Queues the messages that have been read. This must precede any other event or work of the conductor. */
    public void flush()
    {
        unqueuedCount = 0;
        for (TopicSubscription subscriber = receiving.poll(); subscriber != null; subscriber = receiving.poll())
        {
            if (!subscriber.run.calls.isEmpty())
            {
                submitRun(subscriber);
            }
        }
    }

    private void submitRun(final TopicSubscription subscriber)
    {
        if (subscriber.submitRun())
        {
            backlogged.add(subscriber);
        }
        group.onRun(subscriber);
    }

    /** Passes a gap whose topics are unknown to every subscription. */
    public void onGap(final MessageGap gap)
    {
        flush();
        subscribers.forEach(subscriber -> subscriber.onGap(gap));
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
        return !backlogged.isEmpty() || group.isActive() || isSlow;
    }

    /**
     * Adjusts the rates of slow listeners.
     *
     * @param isNodeBlocked true if the mailboxes have closed the node's receive window.
     */
    public void onTimer(final long nowNs, final boolean isNodeBlocked)
    {
        for (int i = 0; i < backlogged.size(); i++)
        {
            freedLength += backlogged.get(i).pollProcessedLength();
        }
        backlogged.removeIf(subscriber -> !subscriber.onTimer(isNodeBlocked, freedLength));
        group.onTimer();
        reportSlowListeners(nowNs);
        if (context.mailboxes().excess() >= 0) // The next message, which would make the listeners skip, may not arrive.
        {
            subscribers.forEach(TopicSubscription::skipIfBlocked);
        }
    }

    /** Maintains one condition for all listeners that slow their publishers down. */
    private void reportSlowListeners(final long nowNs)
    {
        TopicSubscription example = group.slowMember();
        boolean hasOthers = example != null;
        for (int i = 0; i < backlogged.size() && !hasOthers; i++)
        {
            if (backlogged.get(i).slowsPublishers())
            {
                hasOthers = example != null;
                example = Objects.requireNonNullElse(example, backlogged.get(i));
            }
        }

        if (example != null)
        {
            if (!isSlow)
            {
                isSlow = true;
                slowSinceNs = nowNs;
            }
            slowUntilNs = nowNs;
            if (nowNs - slowSinceNs >= REPORT_AFTER_NS)
            {
                context.conditions().raise(new Warning(Warning.Code.SLOW_LISTENER,
                    "This node is asking the publishers to slow down, because " + example.mailbox +
                    explainSlowness(example, hasOthers)));
            }
        }
        else if (isSlow && nowNs - slowUntilNs >= MAX_BREAK_NS)
        {
            isSlow = false;
            context.conditions().clear(Warning.Code.SLOW_LISTENER, 0);
        }
    }

    private static String explainSlowness(final TopicSubscription example, final boolean hasOthers)
    {
        if (example.isAwaitingTables())
        {
            return " is waiting for the initial sync of the restarted engine. Check that engine's health.";
        }
        return hasOthers ? " and other listeners cannot keep up. Speed them up, or let them skip messages." :
            " cannot keep up. Speed it up, or let it skip messages.";
    }

    public void clear()
    {
        subscribers.clear();
        backlogged.clear();
        group.clear();
    }
}
