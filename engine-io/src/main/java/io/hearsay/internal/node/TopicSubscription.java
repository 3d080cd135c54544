package io.hearsay.internal.node;

import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.GapCause;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.node.Registrations.Registration;
import org.agrona.ErrorHandler;

/**
 * Queues the messages and gaps of one topic for one listener, and applies the stall rule. Only the {@link Conductor}
 * thread uses it.
 * <p>
 * A full mailbox slows the topic's publishers down. The listener <em>stalls</em> if it does so for five seconds without
 * returning, or if the node cannot receive for five seconds in which the listener frees too little space. Until its
 * next return, a stalled listener holds nobody back, and skips its backlog whenever the mailbox is full.
 */
final class TopicSubscription
{
    private static final long STALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long REPORT_AFTER_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long NONE = -1;

    final TopicName name;
    private final Registration registration;
    private final Mailbox mailbox;
    private final SubscriptionOptions options;
    private final Consumer<ReceivedMessage<byte[]>> handler;
    private final Context context;

    /** Is null unless the listener has a considerable backlog. */
    private Throttle throttle;

    /** The times at which the listener began to hold back its topic and the whole node, or {@link #NONE}. */
    private long limitingSinceNs = NONE;
    private long blockingSinceNs = NONE;
    private long nextReportNs;
    private long processedWhenBlocking;
    private long processedWhenStalled = NONE;

    /** The components that all subscriptions of a node share. */
    record Context(Mailboxes mailboxes, TopicRates rates, GapListeners gaps, ErrorHandler errors)
    {
    }

    private record GapCall(TopicSubscription subscription, MessageGap gap) implements Runnable
    {
        @Override
        public void run()
        {
            if (!subscription.registration.isEnded())
            {
                subscription.options.gapListener().accept(gap);
            }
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

    /** Queues a message. Returns true if {@link #onTimer} must be called from now on. */
    boolean onMessage(final ReceivedMessage<byte[]> message, final long publisherId, final int length)
    {
        final double load = mailbox.pressure();
        if (mailbox.isFull() && !mayLimit())
        {
            skip();
        }
        registration.submit(length, () -> handler.accept(message));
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
        if (limitingSinceNs != NONE && nowNs - limitingSinceNs >= REPORT_AFTER_NS && nowNs >= nextReportNs)
        {
            nextReportNs = nowNs + REPORT_INTERVAL_NS;
            context.errors.onError(new IllegalStateException("The publishers are being slowed down, because " +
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
        if (processed == processedWhenStalled && isNodeBlocked && mailbox.isFull())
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

    private boolean mayLimit()
    {
        return !options.skipsWhenSlow() && mailbox.processedLength() != processedWhenStalled;
    }

    private void skip()
    {
        final List<Runnable> skipped = mailbox.clear();
        final List<MessageGap> earlier =
            skipped.stream().filter(GapCall.class::isInstance).map(call -> ((GapCall)call).gap).toList();
        final MessageGap gap =
            new MessageGap(0, skipped.size() - earlier.size(), GapCause.SLOW_CONSUMER, Set.of(name.toString()));
        context.gaps.onGap(gap, !options.skipsWhenSlow());
        onGap(earlier.stream().reduce(gap, MessageGap::merge));
    }
}
