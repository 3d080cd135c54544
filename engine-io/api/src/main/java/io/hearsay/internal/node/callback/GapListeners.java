package io.hearsay.internal.node.callback;

import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;

import io.hearsay.Gap;
import io.hearsay.GapCause;
import io.hearsay.GapException;
import io.hearsay.Member;
import io.hearsay.MemberUnreachableException;
import io.hearsay.NoResponderException;
import io.hearsay.Subscription;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.delivery.MessageGapHandler;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.node.callback.Registrations.Registration;
import org.agrona.ErrorHandler;

/**
 * Reports gaps (ranges of lost messages) to the application. Listeners are notified of every gap. The error handler
 * receives a summary for each cause of loss, at most once per second.
 * <p>
 * Any thread may add listeners and submit gaps. Only the {@code Conductor} thread may call the other methods.
 */
public final class GapListeners implements MessageGapHandler
{
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_DESTINATIONS = 4_096;
    private static final int MAX_NAMED_TOPICS = 16;

    private final Registrations registrations;
    private final Consumer<MessageGap> subscriptions;
    private final LongPredicate isPresent;
    private final ErrorHandler errors;
    private final Conditions conditions;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final Map<GapCause, MessageGap> unreported = new EnumMap<>(GapCause.class);

    /** The unreported one-way messages that have found no subscriber, by destination and described topic. */
    private final Map<Map.Entry<Member, String>, Long> discardedCounts = new LinkedHashMap<>();
    private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();

    /** The members to which one-way messages were sent most recently, by node ID. */
    private final Map<Long, Member> destinations = Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true)
    {
        @Override
        protected boolean removeEldestEntry(final Map.Entry<Long, Member> eldest)
        {
            return size() > MAX_DESTINATIONS;
        }
    });
    private long reportDeadlineNs;
    private long count;
    private Function<MessageGap, Gap> explainer = gap -> gap;

    private final class Listener
    {
        private final Registration registration = registrations.create("a gap listener", null);
        private final Consumer<? super Gap> handler;
        /**
         * The gap notification that could not be queued because this listener's backlog is full, or null. Further gaps
         * are merged into this notification.
         */
        private MessageGap pending;

        Listener(final Consumer<? super Gap> handler)
        {
            this.handler = handler;
        }

        void flush()
        {
            final Gap gap = pending;
            if (gap != null && !registration.mailbox().isFull())
            {
                pending = null;
                registration.submit(0, () -> handler.accept(gap));
            }
        }
    }

    public GapListeners(
        final Registrations registrations,
        final Consumer<MessageGap> subscriptions,
        final LongPredicate isPresent,
        final ErrorHandler errors,
        final Conditions conditions,
        final long nowNs)
    {
        this.subscriptions = subscriptions;
        this.registrations = registrations;
        this.isPresent = isPresent;
        this.errors = errors;
        this.conditions = conditions;
        reportDeadlineNs = nowNs;
    }

    /** Sets the function that adds details to a gap for the log. */
    public void explainer(final Function<MessageGap, Gap> newExplainer)
    {
        explainer = newExplainer;
    }

    public Subscription add(final Consumer<? super Gap> handler)
    {
        final Listener listener = new Listener(handler);
        listeners.add(listener);
        return listener.registration.onClose(() -> listeners.remove(listener));
    }

    /** Records the destination of a one-way message. Any thread may call this method. */
    public void onSending(final Member member)
    {
        destinations.put(member.nodeId(), member);
    }

    @Override
    public void onGap(final long origin, final long first, final long last, final GapCause cause)
    {
        // A MEMBER_UNREACHABLE gap concerns outgoing one-way messages. A closing destination notifies every client of
        // this engine, including those that have sent it nothing.
        if (cause == GapCause.MEMBER_UNREACHABLE)
        {
            final Member member = destinations.remove(origin);
            if (member != null)
            {
                errors.onError(Warning.withoutStackTrace(new MemberUnreachableException(
                    "One-way messages to " + member + " may have been lost: the member has left or is unreachable.")));
            }
        }
        else
        {
            final boolean isReplayable = cause == GapCause.LOST && !BatchFlyweight.isPointToPoint(first);
            final long lostCount = MessageGap.countOf(first, last, cause, isPresent.test(origin));
            final MessageGap gap = new MessageGap(origin, lostCount, cause, Set.of(), isReplayable);
            subscriptions.accept(gap);
            onGap(gap, true);
        }
    }

    @Override
    public void onNoSubscriber(final long nodeId, final TopicName topic, final int lostCount)
    {
        final Member member = destinations.get(nodeId);
        if (member != null)
        {
            final Map.Entry<Member, String> named = Map.entry(member, "topic \"" + topic + "\"");
            final boolean fits = discardedCounts.size() < MAX_NAMED_TOPICS || discardedCounts.containsKey(named);
            discardedCounts.merge(fits ? named : Map.entry(member, "further topics"), (long)lostCount, Long::sum);
        }
    }

    /**
     * Passes a gap to the node's gap listeners.
     *
     * @param isError false if the application has chosen to skip messages.
     */
    public void onGap(final MessageGap gap, final boolean isError)
    {
        count++;
        if (isError)
        {
            unreported.merge(gap.cause(), gap, MessageGap::merge);
        }
        for (final Listener listener : listeners)
        {
            listener.pending = listener.pending == null ? gap : listener.pending.merge(gap);
            listener.flush();
        }
    }

    /** Works like {@link #onGap(MessageGap, boolean)} on any thread. The caller must then wake the conductor. */
    public void submit(final MessageGap gap, final boolean isError)
    {
        submitted.add(() -> onGap(gap, isError));
    }

    /** Handles the submitted gaps. */
    public void doWork()
    {
        for (Runnable report = submitted.poll(); report != null; report = submitted.poll())
        {
            report.run();
        }
    }

    /** Reports that a listener skips its backlog because of <code>maxLag</code>. */
    public void onOverrun(final int topic, final String topics)
    {
        conditions.onError(new Warning(Warning.Code.LISTENER_OVERRUN, 0, topic,
            "A listener for " + topics + " has exceeded hearsay.maxLag, so it skips messages instead of " +
            "slowing the publishers down. Speed it up, publish less, or use a durable subscription.").about(topics));
    }

    public long count()
    {
        return count;
    }

    public void onTimer(final long nowNs)
    {
        listeners.forEach(Listener::flush);
        final boolean hasUnreported = !unreported.isEmpty() || !discardedCounts.isEmpty();
        if (hasUnreported && nowNs - reportDeadlineNs >= 0)
        {
            reportDeadlineNs = nowNs + REPORT_INTERVAL_NS;
            report();
        }
    }

    public void close()
    {
        report();
        listeners.clear();
    }

    private void report()
    {
        unreported.values().forEach(
            gap -> errors.onError(Warning.withoutStackTrace(new GapException(explainer.apply(gap)))));
        unreported.clear();
        discardedCounts.forEach((target, lostCount) -> errors.onError(Warning.withoutStackTrace(
            new NoResponderException("Member " + target.getKey() + " has discarded " + lostCount + " one-way message" +
                (lostCount == 1 ? "" : "s") + " on " + target.getValue() + ", because it has no subscriber. " +
                "Subscribe before starting that node, or check the topic's name."))));
        discardedCounts.clear();
    }
}
