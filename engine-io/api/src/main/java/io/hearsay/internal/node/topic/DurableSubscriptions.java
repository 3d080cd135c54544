package io.hearsay.internal.node.topic;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.hearsay.DurableSubscriptionStatus;
import io.hearsay.GapCause;
import io.hearsay.NodeClosedException;
import io.hearsay.SubscriptionOptions;
import io.hearsay.internal.client.delivery.JournalMark;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.journal.StoredPosition;
import io.hearsay.internal.node.callback.Mailbox;
import io.hearsay.internal.node.callback.MessageGap;

/**
 * Gives each subscription that reads the journal its cursor, and stores the positions of those that have a name. A
 * position remains until the application deletes it. Thread-safe, except for the methods of the conductor.
 */
public final class DurableSubscriptions
{
    private static final List<Warning.Code> CODES =
        List.of(Warning.Code.DURABLE_RETRYING, Warning.Code.DURABLE_DELAYED, Warning.Code.DURABLE_BEHIND);
    private static final long STORE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long STORE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Duration NOTICEABLE_ABSENCE = Duration.ofMinutes(1);
    private static final int SUSPICIOUS_CRASH_COUNT = 2;

    private final JournalSource source;
    private final boolean isAttached;

    /** The positions that have had a listener in this process, and the others. No key is in both maps. */
    private final Map<StoredPosition.Key, DurableSubscription> used = new TreeMap<>();
    private final Map<StoredPosition.Key, StoredPosition> unused = new TreeMap<>();
    private final List<TopicSubscription> awaitingStart = new ArrayList<>();

    private State state = State.CREATED;
    private Map<StoredPosition.Key, StoredPosition> stored;
    private boolean arePositionsLost;
    private long startNs;
    private long storeNs;

    private enum State
    {
        CREATED,

        /** The node may still receive messages that the previous process has delivered, but not journaled. */
        CATCHING_UP,
        RUNNING,
        STOPPED
    }

    public DurableSubscriptions(final JournalSource source, final boolean isAttached)
    {
        this.source = source;
        this.isAttached = isAttached;
    }

    /**
     * Prepares a subscription, which has not received a message yet.
     *
     * @param register makes the subscription receive live messages.
     */
    synchronized void add(final TopicSubscription subscription, final Runnable register)
    {
        validate(subscription);
        if (state == State.CREATED)
        {
            awaitingStart.add(subscription);
            register.run();
            return;
        }

        final Runnable replay = connect(subscription, JournalMark.UNKNOWN);
        if (subscription.key() != null)
        {
            store();
            subscription.mailbox.submit(0, (Mailbox.BlockingCall)this::awaitStored);
        }
        replay.run();
        register.run();
    }

    /** A listener may crash the process at its first message. A failed disk must not stop the delivery, however. */
    private void awaitStored()
    {
        final long startNs = source.host.nanoTime();
        while (!source.ownJournal().arePositionsStored() && source.host.nanoTime() - startNs < STORE_TIMEOUT_NS)
        {
            source.host.pause(Signal.POLL_INTERVAL_NS);
        }
    }

    private void validate(final TopicSubscription subscription)
    {
        final SubscriptionOptions options = subscription.options;
        final StoredPosition.Key key = subscription.key();
        if (key == null)
        {
            if (options.maxAttempts() != Integer.MAX_VALUE)
            {
                throw new IllegalArgumentException("Cannot subscribe to " + subscription.selector + " with " +
                    "maxAttempts, because only a durable subscription retries. Give it a name with durable(...).");
            }
            return;
        }

        if (options.historySince() != null || options.skipWhenSlow())
        {
            throw new IllegalArgumentException("Cannot create the " + key + " with historySince or skipWhenSlow, " +
                "because it processes every message from its stored position. Remove that option or the name.");
        }
        if (isAttached)
        {
            throw new IllegalStateException("Cannot create the " + key + " on an attached node, which cannot store " +
                "positions. Use a node with an embedded engine, or a polling client that saves its " +
                "replayedPosition() and resumes with History.inJournalFrom.");
        }
        if (state == State.STOPPED)
        {
            throw new NodeClosedException("Cannot create the " + key + ", because the node is closed.");
        }
        if (isSubscribed(key))
        {
            throw new IllegalStateException(
                "The " + key + " already has a listener. Close that subscription, or choose another name.");
        }
    }

    private boolean isSubscribed(final StoredPosition.Key key)
    {
        final boolean isActive = used.containsKey(key) && used.get(key).isSubscribed();
        return isActive || awaitingStart.stream().anyMatch(other -> key.equals(other.key()) && !other.isStopped());
    }

    /**
     * Resumes the subscriptions that exist, before the started client is polled.
     *
     * @param ownJournal the journal of the node's own engine, or null.
     */
    public synchronized void start(final Journal ownJournal)
    {
        source.start(ownJournal);
        startNs = source.host.nanoTime();
        storeNs = startNs;
        stored = ownJournal == null ? Map.of() : ownJournal.restorePositions();
        arePositionsLost = stored == null;
        unused.putAll(arePositionsLost ? Map.of() : stored);
        state = State.CATCHING_UP;
        awaitingStart.removeIf(TopicSubscription::isStopped);
        final List<Runnable> replays =
            awaitingStart.stream().map(subscription -> connect(subscription, source.openedPosition())).toList();
        awaitingStart.clear();
        if (arePositionsLost || !positions().isEmpty())
        {
            stored = positions();
            ownJournal.storeInitialPositions(stored); // A listener may crash the process at its first message.
        }
        replays.forEach(Runnable::run);
    }

    /**
     * Sets the cursor of a subscription, and returns the action that queues its first calls.
     *
     * @param livePosition the position of the first live message, or {@link JournalMark#UNKNOWN}.
     */
    private Runnable connect(final TopicSubscription subscription, final long livePosition)
    {
        final StoredPosition.Key key = subscription.key();
        if (key == null && subscription.options.historySince() == null)
        {
            return () -> {};
        }
        if (!source.exists())
        {
            throw new IllegalStateException("Cannot " +
                (key == null ? "replay " + subscription.selector : "create the " + key) +
                ", because the engine has no journal. Set hearsay.journal, or subscribe without " +
                (key == null ? "historySince." : "a name."));
        }
        if (key == null)
        {
            subscription.connect(source, new Cursor(JournalMark.UNKNOWN, Map.of()), null);
            return () -> subscription.replayUpTo(JournalMark.UNKNOWN);
        }

        final StoredPosition restored = used.containsKey(key) ? used.get(key).snapshot() : unused.remove(key);
        final DurableSubscription durable = new DurableSubscription(
            key, restored != null ? restored : new StoredPosition(source.mark(), Map.of(), !arePositionsLost, 0, 0),
            used.get(key), subscription, source);
        subscription.connect(source, durable.cursor, durable);
        used.put(key, durable);
        if (restored != null)
        {
            reportCrashes(key, restored);
            return () -> subscription.replayUpTo(livePosition);
        }
        return arePositionsLost ? () -> reportLostPosition(subscription) : () -> {};
    }

    private void reportCrashes(final StoredPosition.Key key, final StoredPosition restored)
    {
        if (restored.crashCount() >= SUSPICIOUS_CRASH_COUNT)
        {
            // The error handler's thread might not run before the next crash.
            ErrorLogger.BLOCKING.onError(new Warning(Warning.Code.CRASH_LOOP,
                "The process has crashed " + restored.crashCount() + " times in a row without advancing the " + key +
                " from position " + restored.position() + ". A message may be crashing the listener. Inspect it " +
                "with 'hearsay journal print " + source.ownJournal().directory() + " --from " + restored.position() +
                "'."));
        }
    }

    private void reportLostPosition(final TopicSubscription subscription)
    {
        final MessageGap gap =
            new MessageGap(0, 0, GapCause.NOT_IN_JOURNAL, subscription.topics(), false);
        subscription.onGap(gap);
        source.report(gap);
    }

    /** Deletes a position, and returns false if it does not exist. */
    synchronized boolean delete(final StoredPosition.Key key)
    {
        if (state == State.STOPPED)
        {
            throw new NodeClosedException("Cannot delete the " + key + ", because the node is closed.");
        }
        if (state == State.CREATED || isSubscribed(key))
        {
            throw new IllegalStateException("Cannot delete the " + key + (state == State.CREATED ?
                " before the journal is open. Call start() first." :
                " while it has a listener. Close the subscription first."));
        }
        final boolean existed = used.remove(key) != null || unused.remove(key) != null;
        store();
        return existed;
    }

    public synchronized List<DurableSubscriptionStatus> statuses()
    {
        final Map<StoredPosition.Key, DurableSubscriptionStatus> all = new TreeMap<>();
        final Duration uptime = Duration.ofNanos(source.host.nanoTime() - startNs);
        unused.keySet().forEach(key -> all.put(key, new DurableStatus(key.topic(), key.name(), false, uptime, 0)));
        used.forEach((key, durable) -> all.put(key, durable.status()));
        return List.copyOf(all.values());
    }

    private void reportConditions()
    {
        final Stream<Warning> absent = statuses().stream()
            .filter(status -> !status.isSubscribed() && status.lag().compareTo(NOTICEABLE_ABSENCE) >= 0)
            .map(status -> new StoredPosition.Key(status.topic(), status.name()).toString())
            .map(key -> new Warning(Warning.Code.DURABLE_BEHIND,
            "The " + key + " has no listener. Subscribe to it, or call deleteDurableSubscription.").about(key));
        final List<Warning> all = Stream.concat(absent, used.values().stream().filter(DurableSubscription::isSubscribed)
            .map(DurableSubscription::condition).filter(Objects::nonNull)).toList();
        CODES.forEach(code -> source.errors.replace(code, all.stream().filter(each -> each.code() == code).toList()));
    }

    /** Returns true if a thread is inside a durable listener, which therefore cannot become idle. */
    synchronized boolean isCallingOn(final Thread thread)
    {
        return used.values().stream().anyMatch(durable -> durable.isCalling(null) && !durable.isCalling(thread));
    }

    synchronized boolean isEmpty()
    {
        return used.isEmpty();
    }

    /** Returns true if the node has a journal, but no subscription that resumes from it. */
    boolean isJournalUnused()
    {
        return source.ownJournal() != null && isEmpty();
    }

    /** The lock keeps a replay from ending before its new subscription receives live messages. */
    void doWork()
    {
        if (source.exists())
        {
            synchronized (this)
            {
                source.doWork();
            }
        }
    }

    /**
     * Stores the positions that have changed. Returns true if a subscription is waiting to retry.
     *
     * @param isSynced true if the engine has caught up, and the node has read everything that it has delivered.
     */
    synchronized boolean onTimer(final long nowNs, final boolean isSynced)
    {
        if (state == State.CATCHING_UP && isSynced)
        {
            state = State.RUNNING;
        }
        boolean isRetrying = false;
        for (final DurableSubscription durable : used.values())
        {
            durable.onTimer(state == State.RUNNING);
            isRetrying |= durable.isRetrying() && durable.isSubscribed();
        }
        if (nowNs - storeNs >= 0 && !used.isEmpty() && store())
        {
            storeNs = nowNs + STORE_INTERVAL_NS;
        }
        if (state != State.STOPPED && source.ownJournal() != null)
        {
            reportConditions();
        }
        return isRetrying;
    }

    /** Leaves the remaining messages to the next process. Only the conductor may call this method. */
    synchronized void stop()
    {
        if (state != State.STOPPED)
        {
            used.values().forEach(durable -> durable.onTimer(state == State.RUNNING));
            used.values().forEach(DurableSubscription::stop);
            state = State.STOPPED;
        }
    }

    /** Returns true after {@link #stop()}, once no listener has a call in progress on any thread but the given one. */
    synchronized boolean isDrained(final Thread excluded)
    {
        return state == State.STOPPED && used.values().stream().noneMatch(durable -> durable.isCalling(excluded));
    }

    /** Reports the calls that are still in progress at the final store, except on the given thread. */
    synchronized void reportUnfinished(final Thread excluded)
    {
        used.values().stream().filter(durable -> durable.isCalling(excluded)).forEach(durable ->
            source.errors.onError(new Warning(Warning.Code.CLOSED_UNDELIVERED,
                "The node is closing before the listener of the " + durable.key + " has finished, so the next " +
                "process receives that message again. Shorten the call, or increase hearsay.closeTimeout.")));
    }

    /** Passes changed positions to the journal, which writes them soon, and at the latest when it closes. */
    synchronized boolean store()
    {
        final Map<StoredPosition.Key, StoredPosition> positions = positions();
        if (source.ownJournal() == null || positions.equals(stored))
        {
            return false;
        }
        stored = positions;
        source.ownJournal().storePositions(positions);
        return true;
    }

    /** A running node stores no position as exact, because a listener can subscribe and crash at any time. */
    private Map<StoredPosition.Key, StoredPosition> positions()
    {
        final Map<StoredPosition.Key, StoredPosition> positions = new HashMap<>(unused);
        used.forEach((key, durable) -> positions.put(key, durable.snapshot()));
        positions.replaceAll((key, position) -> state == State.STOPPED ? position : position.inexact());
        return positions;
    }
}
