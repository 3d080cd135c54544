package io.hearsay.internal.node.topic;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.hearsay.CodecException;
import io.hearsay.GapCause;
import io.hearsay.Message;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.delivery.DeliveredHeader;
import io.hearsay.internal.client.delivery.JournalMark;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.journal.StoredPosition;
import io.hearsay.internal.node.callback.GapListeners;
import io.hearsay.internal.node.callback.Mailbox;
import io.hearsay.internal.node.callback.Mailboxes;
import io.hearsay.internal.node.callback.MessageGap;
import io.hearsay.internal.node.callback.Registrations.Registration;
import io.hearsay.internal.node.message.ReceivedMessage;
import io.hearsay.internal.node.send.TopicRates;
import io.hearsay.internal.pacing.TopicSelector;

/**
 * Queues the messages and gaps of a topic or a prefix for one listener, and applies the stall rule. Once it is in use,
 * only the {@code Conductor} thread may call it, except for the methods that a {@link Replay} needs.
 * <p>
 * A full mailbox slows the topic's publishers down. The listener <em>stalls</em> if it does so for five seconds without
 * returning, or if the node cannot receive for five seconds in which the slow listeners free too little space. Until
 * its next return, a stalled listener slows no publisher, and skips its backlog whenever the mailbox is full. A
 * {@link SlowGroup} limits the publishers on behalf of the listeners whose backlogs are large only in total.
 * <p>
 * A subscription with a {@link Cursor} is either <em>live</em> or <em>behind</em>, like a watcher of etcd. A durable
 * one falls behind instead of skipping or blocking the node: a {@link Replay} replaces its queued broadcasts.
 * <p>
 * With <code>maxLag</code>, broadcasts do not slow down for the listeners of a minority, which are <em>overrun</em> and
 * skip their backlog instead.
 */
public final class TopicSubscription
{
    static final long STALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long NONE = -1;

    /** The space above a full mailbox lets equally slow listeners on other members form a majority first. */
    static final double OVERRUN_LOAD = 2;

    final TopicSelector selector;
    final Mailbox mailbox;
    final SubscriptionOptions options;
    private final Registration registration;
    private final TopicListener<?> listener;
    private final Context context;

    /** The messages of the current poll that are not in the mailbox yet. */
    final MessageRun run = new MessageRun();

    /** These are null unless the subscription reads the journal. */
    private JournalSource source;
    private Cursor cursor;

    /** Is null unless the subscription has a name. */
    private DurableSubscription durable;

    /** The latest replay, or null. */
    private volatile Replay replay;

    /** Is true if a durable subscription has queued a broadcast since it last fell behind. */
    private boolean hasQueuedBroadcast;

    /** The topic of the latest message, which changes only if the selector is a prefix. */
    private TopicName latestTopic;

    /** Is null until the listener receives a message while its node has a considerable backlog. */
    volatile GroupPlace candidate;

    /** Is null unless the listener has a considerable backlog. */
    private Throttle throttle;

    /** The times at which the listener began to hold back its topic and the whole node, or {@link #NONE}. */
    private volatile long limitingSinceNs = NONE;
    private long blockingSinceNs = NONE;
    private long freedWhenBlocking;
    private long polledLength;
    private volatile long processedWhenStalled = NONE;

    private final Runnable tablesWait = this::awaitTables;
    private volatile boolean isAwaitingTables;

    /**
     * The components that all subscriptions of a node share.
     *
     * @param readsOldTables returns true from an engine restart until the node reads the new tables. Thread-safe.
     */
    public record Context(
        Mailboxes mailboxes, TopicRates rates, GapListeners gaps, OneWayCalls oneWayCalls, DiscardedMessages discards,
        Conditions conditions, BooleanSupplier readsOldTables)
    {
    }

    private record MessageCall(TopicSubscription subscription, ReceivedMessage<byte[]> message) implements Runnable
    {
        @Override
        public void run()
        {
            if (!subscription.registration.isEnded())
            {
                subscription.call(subscription.listener, message);
            }
        }
    }

    private record MailboxBacklog(Mailbox mailbox, Mailboxes mailboxes) implements Throttle.Backlog
    {
        @Override
        public double load()
        {
            return (double)mailbox.queuedLength() / mailboxes.limitThreshold();
        }

        @Override
        public double rate()
        {
            return mailbox.rate();
        }

        @Override
        public boolean isBusy()
        {
            return mailbox.isBusy();
        }
    }

    private record BroadcastCall(TopicSubscription subscription, Broadcast broadcast) implements Runnable
    {
        @Override
        public void run()
        {
            subscription.deliver(broadcast);
        }
    }

    /** The position is that of the last mark before the gap, if the subscription is durable. */
    private record GapCall(TopicSubscription subscription, MessageGap gap, long position) implements Runnable
    {
        @Override
        public void run()
        {
            // A replay ends at a mark, so it has reported this gap if it has passed the position.
            if (subscription.durable == null || !gap.isReplayable() || subscription.cursor.position() <= position)
            {
                subscription.callGapHandler(gap);
            }
        }
    }

    TopicSubscription(
        final TopicSelector selector,
        final Registration registration,
        final SubscriptionOptions options,
        final TopicListener<?> listener,
        final Context context)
    {
        this.selector = selector;
        latestTopic = selector.name();
        this.registration = registration;
        this.options = options;
        this.listener = listener;
        this.context = context;
        mailbox = registration.mailbox();
        mailbox.harmsOthersIf(this::isFullOrStalled);
    }

    /** Returns true while the listener slows the publishers down, or loses messages against its will. Thread-safe. */
    private boolean isFullOrStalled()
    {
        if (options.skipWhenSlow())
        {
            return false;
        }
        final GroupPlace grouped = candidate;
        return limitingSinceNs != NONE || grouped != null && grouped.isLimiting() ||
            mailbox.processedLength() == processedWhenStalled;
    }

    /** Returns the topics of a gap whose messages are unknown. The set is empty if any topic may be affected. */
    Set<String> topics()
    {
        return selector.name() == null ? Set.of() : Set.of(selector.text());
    }

    /** Returns the topic and the name, or null if the subscription is not durable. */
    StoredPosition.Key key()
    {
        return options.durable() == null ? null : new StoredPosition.Key(selector.text(), options.durable());
    }

    /** Connects the subscription to the journal, before it receives any message. */
    void connect(final JournalSource newSource, final Cursor newCursor, final DurableSubscription newDurable)
    {
        source = newSource;
        cursor = newCursor;
        durable = newDurable;
        if (durable != null)
        {
            mailbox.excludeFromHealth();
        }
    }

    /** Queues a replay from the cursor up to a position, which may be {@link JournalMark#UNKNOWN}. */
    void replayUpTo(final long endPosition)
    {
        replay = new Replay(source, this, cursor, endPosition);
        mailbox.submit(0, replay);
    }

    /** Returns true if a durable subscription is retrying a message or reading from the journal. */
    boolean isBehind()
    {
        return durable != null && (durable.isRetrying() || replay != null && !replay.isDone());
    }

    /** Returns true if the listener is not to be called with further broadcasts. */
    boolean isStopped()
    {
        return registration.isEnded() || context.mailboxes.isClosed() || durable != null && durable.isStopped();
    }

    /** Calls the listener, unless the cursor covers the message. This must be the current call of the mailbox. */
    void deliver(final Broadcast broadcast)
    {
        if (isStopped() || cursor.covers(broadcast.publisherId(), broadcast.sequence()))
        {
            return;
        }
        if (durable != null)
        {
            durable.deliver(broadcast, 1);
        }
        else
        {
            cursor.onProcessed(broadcast);
            call(listener, broadcast.message());
        }
    }

    /**
     * Calls the listener. The mailbox makes no further call until the listener's stage has completed.
     *
     * @param onDone receives the failure, or null after a success.
     */
    void call(final ReceivedMessage<byte[]> message, final Consumer<Throwable> onDone)
    {
        final CompletionStage<?> stage;
        try
        {
            stage = decodeAndCall(listener, message);
        }
        catch (final Throwable ex)
        {
            onDone.accept(ex);
            return;
        }

        if (stage == null)
        {
            onDone.accept(null);
        }
        else
        {
            await(stage, onDone);
        }
    }

    private static <T> CompletionStage<?> decodeAndCall(
        final TopicListener<T> target, final ReceivedMessage<byte[]> message)
    {
        return target.call(target.decode(message));
    }

    private void await(final CompletionStage<?> stage, final Consumer<Throwable> onDone)
    {
        mailbox.suspend();
        stage.whenComplete((ignore, error) ->
        {
            try
            {
                onDone.accept(
                    error instanceof CompletionException && error.getCause() != null ? error.getCause() : error);
            }
            finally
            {
                mailbox.resume();
            }
        });
    }

    /** Calls the listener without a retry, or the gap handler if the message cannot be decoded. */
    private <T> void call(final TopicListener<T> target, final ReceivedMessage<byte[]> message)
    {
        final Message<T> decoded;
        try
        {
            decoded = target.decode(message);
        }
        catch (final CodecException ex)
        {
            onUndecodable(message, ex);
            return;
        }

        final CompletionStage<?> stage;
        try
        {
            stage = target.call(decoded);
        }
        catch (final Throwable ex)
        {
            reportFailure(message, ex);
            return;
        }

        if (stage != null)
        {
            await(stage, failure ->
            {
                if (failure != null)
                {
                    reportFailure(message, failure);
                }
            });
        }
    }

    private void onUndecodable(final ReceivedMessage<byte[]> message, final CodecException failure)
    {
        reportFailure(message, failure);
        final MessageGap gap =
            new MessageGap(message.sender().nodeId(), 1, GapCause.UNDECODABLE, Set.of(message.topic()), false);
        context.gaps.submit(gap, false);
        registration.wakePoller();
        callGapHandler(gap);
    }

    private void reportFailure(final ReceivedMessage<byte[]> message, final Throwable failure)
    {
        context.mailboxes.callbackErrors.onError(message.describeCall(mailbox), failure);
    }

    void callGapHandler(final MessageGap gap)
    {
        if (options.gapHandler() != null && !(gap.isReplayable() ? isStopped() : registration.isEnded()))
        {
            options.gapHandler().accept(gap);
        }
    }

    /**
     * Adds a message to the {@link #run}, which must accept it.
     *
     * @param oneWay is null if the message is a broadcast.
     */
    void onMessage(
        final TopicName topic,
        final ReceivedMessage<byte[]> message,
        final DeliveredHeader header,
        final int length,
        final DiscardedMessages.Queued oneWay)
    {
        final Runnable call;
        if (oneWay != null)
        {
            call = context.oneWayCalls.newCall(registration, oneWay, new MessageCall(this, message));
        }
        else if (cursor != null)
        {
            call = new BroadcastCall(this, new Broadcast(
                message.redelivered(durable != null && durable.isRecovering()), header.nodeId(), header.lastSequence(),
                source.currentMark().position(), true));
        }
        else
        {
            call = new MessageCall(this, message);
        }
        run.add(header, length, context.mailboxes.clockNs(), call);

        // The listener's thread reads this object for each call, so a needless write would cost it a cache miss.
        if (latestTopic != topic)
        {
            latestTopic = topic;
        }
    }

    /** Queues the {@link #run}, which must not be empty. Returns true if {@link #onTimer} must be called from now. */
    boolean submitRun()
    {
        final long queuedLength = mailbox.queuedLength();
        final double load = queuedLength == 0 ? 0 : (double)queuedLength / context.mailboxes.limitThreshold();
        if (!admit(run.isOneWay()))
        {
            run.discard();
            return false;
        }
        if (context.readsOldTables.getAsBoolean() && !run.isOneWay() && !isAwaitingTables)
        {
            isAwaitingTables = true;
            mailbox.submit(0, tablesWait);
        }
        mailbox.submitAll(run.calls);

        if (throttle == null && (load < Throttle.MEASURED_LOAD || options.skipWhenSlow()))
        {
            return false;
        }

        final boolean isNew = throttle == null;
        if (isNew)
        {
            throttle = new Throttle(
                new MailboxBacklog(mailbox, context.mailboxes), context.mailboxes(), context.rates(),
                context.rates.newKey(selector));
            polledLength = mailbox.processedLength();
        }
        throttle.onMessages(run);
        if (load >= 1 && !throttle.isLimiting())
        {
            throttle.update(mayLimit(), context.mailboxes.clockNs()); // Fast publishers cannot wait for the timer.
        }
        return isNew;
    }

    /** Holds the later calls back, because the previous engine's tables lack the writes that precede a broadcast. */
    private void awaitTables()
    {
        isAwaitingTables = context.readsOldTables.getAsBoolean();
        if (isAwaitingTables)
        {
            mailbox.submitFirst(0, tablesWait);
            mailbox.restartLag();
            mailbox.sleep(0);
        }
    }

    boolean isAwaitingTables()
    {
        return isAwaitingTables;
    }

    /** Makes space in the mailbox if necessary, and returns false if the run is not to be queued. */
    private boolean admit(final boolean isOneWay)
    {
        if (durable != null && !isOneWay)
        {
            if (!isLeftToReplay() && overflows())
            {
                fallBehind();
            }
            hasQueuedBroadcast = !isStopped() && !isLeftToReplay();
            return hasQueuedBroadcast;
        }
        if (durable != null)
        {
            shedBroadcasts();
            final boolean isSkipped = mailbox.isFull() && !mayLimit();
            if (isSkipped)
            {
                onSkipped(run.count(), topics(), List.of()); // The journal does not have one-way messages.
            }
            return !isSkipped;
        }
        if (!isOneWay && isOverrun())
        {
            throttle.onOverrun();
            overrun();
        }
        else if (mailbox.isFull() && !mayLimit())
        {
            skip();
        }
        else
        {
            skipIfBlocked();
        }
        return true;
    }

    /**
     * Discards the backlog of a blocked listener that may not limit its publishers. It keeps only as much as a limiting
     * listener, because many such backlogs would otherwise use up the budget that the other listeners need.
     */
    void skipIfBlocked()
    {
        if (durable == null && mailbox.pressure() >= 1 && !mayLimit() && mailbox.isBlocked())
        {
            skip();
        }
    }

    /** Returns true if a replay of a durable subscription will include the record that is being received. */
    private boolean isLeftToReplay()
    {
        return durable != null && replay != null && replay.isOpenEnded();
    }

    private boolean overflows()
    {
        final long excess = context.mailboxes.excess();
        return excess >= 0 || isOverrun() || isFullAndMayNotLimit() || isBudgetNearlyUsed(excess);
    }

    private boolean isFullAndMayNotLimit()
    {
        return mailbox.pressure() >= 1 && !mayLimit();
    }

    private boolean isBudgetNearlyUsed(final long excess)
    {
        return mailbox.isFull() && excess >= -context.mailboxes.budget() / 4;
    }

    private void shedBroadcasts()
    {
        if (hasQueuedBroadcast && overflows())
        {
            fallBehind();
        }
    }

    private void fallBehind()
    {
        hasQueuedBroadcast = false;
        final List<Runnable> removed = mailbox.removeIf(
            call -> call instanceof BroadcastCall || call instanceof GapCall gapCall && gapCall.gap.isReplayable());
        replayUpTo(JournalMark.UNKNOWN);
        // The replay may end at the current mark, and would then miss the gaps after it.
        removed.stream().filter(call -> call instanceof GapCall gapCall && gapCall.position >= source.mark())
            .forEach(call -> mailbox.submit(0, call));
    }

    /** Queues a gap. While the mailbox is full, adjacent gaps are merged. */
    void onGap(final MessageGap gap)
    {
        if (options.gapHandler() != null)
        {
            final long position = durable == null || !gap.isReplayable() ? JournalMark.UNKNOWN :
                Math.max(source.mark(), source.currentMark().position());
            final boolean isMerged = mailbox.isFull() &&
                mailbox.replaceLast(GapCall.class, last -> new GapCall(this, last.gap.merge(gap), position));
            if (!isMerged)
            {
                mailbox.submit(0, new GapCall(this, gap, position));
            }
        }
    }

    /** Returns the bytes that a listener with a backlog has processed since the previous call. */
    long pollProcessedLength()
    {
        final long previous = polledLength;
        polledLength = mailbox.processedLength();
        return polledLength - previous;
    }

    /**
     * Applies the stall rule and adjusts the rate. Returns false once the backlog has gone.
     *
     * @param freedLength the total bytes that all listeners with a backlog have processed. They may share a thread, so
     *     none of them needs to be fast on its own.
     */
    boolean onTimer(final boolean isNodeBlocked, final long freedLength)
    {
        final long nowNs = context.mailboxes.clockNs();
        final long processed = mailbox.processedLength();
        if (!throttle.isLimiting())
        {
            limitingSinceNs = NONE;
        }
        else if (limitingSinceNs == NONE)
        {
            limitingSinceNs = nowNs;
        }

        // With the default sizes, an eighth of the budget is a quarter of the log.
        if (!isNodeBlocked || !mailbox.isFull() || blockingSinceNs == NONE ||
            freedLength - freedWhenBlocking >= context.mailboxes.budget() / 8)
        {
            blockingSinceNs = isNodeBlocked ? nowNs : NONE;
            freedWhenBlocking = freedLength;
        }

        final boolean stallsTopic =
            limitingSinceNs != NONE && Math.min(nowNs - limitingSinceNs, mailbox.stalledNs()) >= STALL_TIMEOUT_NS;
        final boolean stallsNode = blockingSinceNs != NONE && nowNs - blockingSinceNs >= STALL_TIMEOUT_NS;
        if (stallsTopic || stallsNode)
        {
            processedWhenStalled = processed;
        }
        if (processed == processedWhenStalled && isNodeBlocked && mailbox.isFull() && durable == null)
        {
            skip();
        }
        shedBroadcasts();

        if (!throttle.update(mayLimit(), nowNs))
        {
            throttle = null;
            limitingSinceNs = NONE;
            blockingSinceNs = NONE;
        }
        return throttle != null;
    }

    /** Stops the listener from limiting any publisher until its next return. */
    void stall()
    {
        processedWhenStalled = mailbox.processedLength();
    }

    private boolean isOverrun()
    {
        return throttle != null && mailbox.load() >= OVERRUN_LOAD && exceedsMaxLag();
    }

    /** Returns true if the listener is <code>maxLag</code> behind, and its publishers do not slow down. */
    boolean exceedsMaxLag()
    {
        return mailbox.delayNs() >= context.rates.maxLagNs() && isIgnored();
    }

    /** Returns true if the publishers slow down for the rate of this listener alone. */
    boolean slowsPublishers()
    {
        return limitingSinceNs != NONE && !isIgnored();
    }

    /** Returns true if the publishers ignore this listener's rate, because of <code>maxLag</code>. */
    boolean isIgnored()
    {
        return context.rates.isIgnored(latestTopic);
    }

    /** Gives up the backlog of a listener that {@linkplain #exceedsMaxLag() exceeds maxLag}. */
    void overrun()
    {
        if (durable != null)
        {
            if (hasQueuedBroadcast)
            {
                fallBehind();
            }
            return;
        }

        if (!options.skipWhenSlow())
        {
            final boolean isGrouped = candidate != null && candidate.isLimiting();
            context.gaps.onOverrun(
                isGrouped || selector.name() == null ? 0 : latestTopic.number(),
                isGrouped ? "one of many slow topics" : selector.toString());
        }
        skip();
    }

    boolean mayLimit()
    {
        return !options.skipWhenSlow() && !isBehind() && mailbox.processedLength() != processedWhenStalled;
    }

    private void skip()
    {
        final List<Runnable> skipped = mailbox.removeIf(call -> call != replay && call != tablesWait);
        skipped.forEach(Mailbox::discard);
        final List<MessageGap> earlier =
            skipped.stream().filter(GapCall.class::isInstance).map(call -> ((GapCall)call).gap).toList();
        if (skipped.size() > earlier.size())
        {
            onSkipped(skipped.size() - earlier.size(), topicsOf(skipped), earlier);
        }
        else
        {
            earlier.stream().reduce(MessageGap::merge).ifPresent(this::onGap);
        }
    }

    private Set<String> topicsOf(final List<Runnable> calls)
    {
        if (selector.name() != null)
        {
            return topics();
        }

        final Set<String> names = calls.stream().map(TopicSubscription::topicOf).filter(Objects::nonNull).distinct()
            .limit(MessageGap.MAX_TOPICS + 1).collect(Collectors.toCollection(TreeSet::new));
        return names.size() > MessageGap.MAX_TOPICS ? Set.of() : Collections.unmodifiableSet(names);
    }

    /** Returns null unless the call delivers a message. */
    private static String topicOf(final Runnable call)
    {
        if (call instanceof OneWayCalls.Call oneWay)
        {
            return topicOf(oneWay.listener());
        }
        if (call instanceof BroadcastCall broadcast)
        {
            return broadcast.broadcast.message().topic();
        }
        return call instanceof MessageCall live ? live.message.topic() : null;
    }

    private void onSkipped(final int count, final Set<String> topics, final List<MessageGap> earlier)
    {
        final MessageGap gap = new MessageGap(0, count, GapCause.SLOW_CONSUMER, topics, false);
        context.gaps.onGap(gap, !options.skipWhenSlow());
        onGap(earlier.stream().reduce(gap, MessageGap::merge));
    }
}
