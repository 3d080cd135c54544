package io.hearsay.internal.node.topic;

import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.GapCause;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.History;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.DeliveredHeader;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.node.callback.GapListeners;
import io.hearsay.internal.node.callback.Mailbox;
import io.hearsay.internal.node.callback.Mailboxes;
import io.hearsay.internal.node.callback.MessageGap;
import io.hearsay.internal.node.callback.Registrations.Registration;
import io.hearsay.internal.node.message.ReceivedMessage;
import io.hearsay.internal.node.send.TopicRates;
import org.agrona.ErrorHandler;

/**
 * Queues the messages and gaps of one topic for one listener, and applies the stall rule. Once it is in use, only
 * the {@code Conductor} thread may call it, except for the methods that a {@link Replay} needs.
 * <p>
 * A full mailbox slows the topic's publishers down. The listener <em>stalls</em> if it does so for five seconds without
 * returning, or if the node cannot receive for five seconds in which the listener frees too little space. Until its
 * next return, a stalled listener holds nobody back, and skips its backlog whenever the mailbox is full. A durable
 * subscription {@linkplain Replay spills} its broadcasts instead, and also does so before it would block the node.
 * <p>
 * With <code>maxLag</code>, broadcasts do not slow down for the listeners of a minority, which are <em>overrun</em> and
 * skip their backlog instead.
 */
public final class TopicSubscription
{
    private static final long STALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long REPORT_AFTER_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long NONE = -1;

    /** The space above a full mailbox lets equally slow listeners on other members form a majority first. */
    private static final double OVERRUN_LOAD = 2;

    final TopicName name;
    final Mailbox mailbox;
    final SubscriptionOptions options;
    private final Registration registration;
    private final Consumer<ReceivedMessage<byte[]>> handler;
    private final Context context;

    /** Is null unless the subscription is durable. */
    private Progress progress;

    /** Is null unless the subscription began with messages from the journal. */
    private Replay replay;

    /** The latest spill, or null. */
    private Replay spill;

    /** Is null unless the listener has a considerable backlog. */
    private Throttle throttle;

    /** The times at which the listener began to hold back its topic and the whole node, or {@link #NONE}. */
    private long limitingSinceNs = NONE;
    private long blockingSinceNs = NONE;
    private long nextReportNs;
    private long processedWhenBlocking;
    private long processedWhenStalled = NONE;

    /** The components that all subscriptions of a node share. */
    public record Context(
        Mailboxes mailboxes, TopicRates rates, GapListeners gaps, OneWayCalls oneWayCalls, ErrorHandler errors)
    {
    }

    private record GapCall(TopicSubscription subscription, MessageGap gap) implements Runnable
    {
        @Override
        public void run()
        {
            subscription.callGapListener(gap);
        }
    }

    TopicSubscription(
        final TopicName name,
        final Registration registration,
        final SubscriptionOptions options,
        final Consumer<ReceivedMessage<byte[]>> handler,
        final Context context)
    {
        this.name = name;
        this.registration = registration;
        this.options = options;
        this.handler = handler;
        this.context = context;
        mailbox = registration.mailbox();
    }

    void makeDurable(final Progress newProgress)
    {
        progress = newProgress;
    }

    /** Queues a replay. No live message may have been queued. */
    Replay replay(final Replay.Source source, final History start, final long endPosition)
    {
        replay = new Replay(source, this, start, endPosition);
        mailbox.submit(0, replay);
        return replay;
    }

    /** Returns true if the listener is not to be called with further broadcasts. */
    boolean isStopped()
    {
        return registration.isEnded() || context.mailboxes.isClosed() || progress != null && progress.isStopped();
    }

    /** Returns the call that delivers a message of the replay. */
    Runnable replayed(
        final ReceivedMessage<byte[]> message, final long position, final long publisherId, final long sequence)
    {
        if (progress == null)
        {
            return () -> handler.accept(message);
        }
        return progress.wasProcessed(publisherId, sequence) ? () -> {} : () -> progress.call(
            position, publisherId, sequence, false,
            () -> handler.accept(message.redelivered(!progress.restored.isExact())));
    }

    /** Returns the call that delivers a message which the node has received since its start. */
    Runnable durableCall(
        final ReceivedMessage<byte[]> message,
        final long position,
        final long publisherId,
        final long sequence,
        final boolean isRepeat)
    {
        return () ->
        {
            if (!isStopped())
            {
                progress.call(
                    position, publisherId, sequence, isRepeat, () -> handler.accept(message.redelivered(isRepeat)));
            }
        };
    }

    void onReplayed()
    {
        if (progress != null)
        {
            progress.onReplayed();
        }
    }

    void callGapListener(final MessageGap gap)
    {
        if (options.gapListener() != null && !(gap.isReplayable() ? isStopped() : registration.isEnded()))
        {
            options.gapListener().accept(gap);
        }
    }

    /**
     * Queues a message. Returns true if {@link #onTimer} must be called from now on.
     *
     * @param journal decides whether the message is a redelivery, and where the journal has it.
     */
    boolean onMessage(
        final ReceivedMessage<byte[]> message,
        final DeliveredHeader header,
        final int length,
        final DurableTopics journal)
    {
        final long publisherId = header.nodeId();
        final long sequence = header.lastSequence();
        final boolean isDurable = progress != null && !header.isPointToPoint();
        if (isDurable && (journal.isStopping() || progress.wasProcessed(publisherId, sequence)))
        {
            return false;
        }
        if (replay != null && !header.isPointToPoint())
        {
            replay.onLiveMessage(publisherId, sequence);
        }

        final double load = mailbox.pressure();
        if (!header.isPointToPoint() && !spills() && isOverrun())
        {
            throttle.onOverrun();
            if (!options.skipsWhenSlow())
            {
                context.gaps.onOverrun(name.toString());
            }
            skip();
        }
        else if (mailbox.isFull() && !mayLimit() && !spills())
        {
            skip();
        }
        else if (mailbox.isFull() && !mayLimit() && !isDurable) // The journal does not have one-way messages.
        {
            onSkipped(1, List.of());
            return false;
        }
        if (isDurable)
        {
            final long mark = journal.mark();
            final boolean isRepeat = !progress.restored.isExact() && journal.mayPrecedeStart(message.publishedMs());
            if (isRepeat)
            {
                progress.onRedeliveryQueued();
            }
            if (isSpilling(journal))
            {
                spill.onSpilled(publisherId, sequence, isRepeat);
            }
            else
            {
                mailbox.submit(length, durableCall(message, mark, publisherId, sequence, isRepeat));
            }
        }
        else if (header.isPointToPoint())
        {
            context.oneWayCalls.submit(registration, publisherId, length, () -> handler.accept(message));
        }
        else
        {
            registration.submit(length, () -> handler.accept(message));
        }
        if (throttle == null && (load < Throttle.MEASURED_LOAD || options.skipsWhenSlow()))
        {
            return false;
        }

        final boolean isNew = throttle == null;
        throttle = isNew ? new Throttle(mailbox, context.rates, name, context.mailboxes.clockNs()) : throttle;
        throttle.onMessage(publisherId, length);
        if (load >= 1 && !throttle.isLimiting())
        {
            throttle.update(mayLimit(), context.mailboxes.clockNs()); // Fast publishers cannot wait for the timer.
        }
        return isNew;
    }

    /** Begins a spill if the mailbox overflows, and returns true if one is open. */
    private boolean isSpilling(final DurableTopics journal)
    {
        if (spill != null && spill.isOpen())
        {
            return true;
        }

        final long excess = context.mailboxes.excess();
        final boolean overflows = excess >= 0 || isOverrun() ||
            mailbox.isFull() && (!mayLimit() || excess >= -context.mailboxes.budget() / 4);
        if (overflows && spills())
        {
            spill = journal.spill(this);
            mailbox.submit(0, spill);
            return true;
        }
        return false;
    }

    /** Queues a gap. While the mailbox is full, adjacent gaps are merged. */
    void onGap(final MessageGap gap)
    {
        if (options.gapListener() != null)
        {
            final Runnable last = mailbox.isFull() ? mailbox.removeLastIf(GapCall.class::isInstance) : null;
            mailbox.submit(0, new GapCall(this, last == null ? gap : ((GapCall)last).gap.merge(gap)));
        }
    }

    /** Applies the stall rule and adjusts the rate. Returns false once the backlog has gone. */
    boolean onTimer(final boolean isNodeBlocked)
    {
        final long nowNs = context.mailboxes.clockNs();
        final long processed = mailbox.processedLength();
        limitingSinceNs = !throttle.isLimiting() ? NONE : limitingSinceNs == NONE ? nowNs : limitingSinceNs;
        if (limitingSinceNs != NONE && nowNs - limitingSinceNs >= REPORT_AFTER_NS && nowNs >= nextReportNs &&
            !context.rates.isIgnored(name))
        {
            nextReportNs = nowNs + REPORT_INTERVAL_NS;
            context.errors.onError(new Warning(Warning.Code.SLOW_LISTENER,
                "This node is asking the publishers to slow down, because " +
                mailbox + " cannot keep up. Speed it up, or let it skip messages."));
        }

        // With the default sizes, an eighth of the budget is a quarter of the log.
        if (!isNodeBlocked || !mailbox.isFull() || blockingSinceNs == NONE ||
            processed - processedWhenBlocking >= context.mailboxes.budget() / 8)
        {
            blockingSinceNs = isNodeBlocked ? nowNs : NONE;
            processedWhenBlocking = processed;
        }

        if (limitingSinceNs != NONE && Math.min(nowNs - limitingSinceNs, mailbox.stalledNs()) >= STALL_TIMEOUT_NS ||
            blockingSinceNs != NONE && nowNs - blockingSinceNs >= STALL_TIMEOUT_NS)
        {
            processedWhenStalled = processed;
        }
        if (processed == processedWhenStalled && isNodeBlocked && mailbox.isFull() && !spills())
        {
            skip();
        }

        if (!throttle.update(mayLimit(), nowNs))
        {
            throttle = null;
            limitingSinceNs = NONE;
            blockingSinceNs = NONE;
        }
        return throttle != null;
    }

    private boolean isOverrun()
    {
        return throttle != null && mailbox.load() >= OVERRUN_LOAD && context.rates.isIgnored(name) &&
            mailbox.delayNs() >= context.rates.maxLagNs();
    }

    private boolean spills()
    {
        return progress != null && !options.skipsWhenSlow();
    }

    private boolean mayLimit()
    {
        return !options.skipsWhenSlow() && mailbox.processedLength() != processedWhenStalled;
    }

    private void skip()
    {
        final List<Runnable> skipped = mailbox.removeIf(call -> call != replay);
        skipped.forEach(Mailbox::discard);
        final List<MessageGap> earlier =
            skipped.stream().filter(GapCall.class::isInstance).map(call -> ((GapCall)call).gap).toList();
        onSkipped(skipped.size() - earlier.size(), earlier);
    }

    private void onSkipped(final int count, final List<MessageGap> earlier)
    {
        final MessageGap gap = new MessageGap(0, count, GapCause.SLOW_CONSUMER, Set.of(name.toString()), false);
        context.gaps.onGap(gap, !options.skipsWhenSlow());
        onGap(earlier.stream().reduce(gap, MessageGap::merge));
    }
}
