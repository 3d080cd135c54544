package io.hearsay.internal.node.topic;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.hearsay.DurableSubscriptionStatus;
import io.hearsay.GapCause;
import io.hearsay.internal.client.delivery.JournalMark;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.journal.StoredPosition;
import io.hearsay.internal.node.callback.Mailbox;
import io.hearsay.internal.node.callback.MessageGap;
import io.hearsay.internal.node.message.ReceivedMessage;

/**
 * Calls the listener of a named subscription until it succeeds, and only then advances the cursor. Thread-safe. The
 * lock is never held during a call.
 */
final class DurableSubscription
{
    private static final long MIN_BACKOFF_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_BACKOFF_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final Duration NOTICEABLE_LAG = Duration.ofSeconds(5);

    final StoredPosition.Key key;
    final Cursor cursor;

    private final TopicSubscription subscription;
    private final JournalSource source;

    /** The end of the messages with which an earlier listener may have been called. */
    private final NextMark redeliveryEnd;

    /** A message from before this time may be a redelivery wherever it is, because a peer can supply it late. */
    private final long redeliveryEndMs;

    private volatile boolean isStopped;
    private volatile long subscribedMs;

    /** The description of the current message's latest failure, or null. */
    private volatile String failure;

    /** The thread that began the call that has not completed, or null. */
    private Thread caller;
    private CompletableFuture<Void> lastCall;
    private long publishedMs = Long.MAX_VALUE;
    private long retryCount;
    private long nextReportNs;
    private int crashCount;

    /** Creates a subscription. The predecessor is the closed one with the same key in this process, or null. */
    DurableSubscription(
        final StoredPosition.Key key,
        final StoredPosition restored,
        final DurableSubscription predecessor,
        final TopicSubscription subscription,
        final JournalSource source)
    {
        this.key = key;
        this.subscription = subscription;
        this.source = source;
        cursor = predecessor != null ? predecessor.cursor : new Cursor(restored.position(), restored.sequences());
        redeliveryEnd = new NextMark(restored.isExact() ? 0 : JournalMark.UNKNOWN);
        redeliveryEndMs = restored.isExact() ? restored.redeliveryEndMs() : source.host.time();
        crashCount = restored.crashCount() + 1; // This process counts as crashed until it proves otherwise.
        nextReportNs = source.host.nanoTime();
        subscribedMs = source.host.time();
        final CompletableFuture<Void> previous = predecessor == null ? null : predecessor.lastCall();
        lastCall = previous;
        if (previous != null)
        {
            subscription.mailbox.submit(0, () ->
            {
                subscription.mailbox.suspend();
                previous.thenRun(subscription.mailbox::resume);
            });
        }
    }

    /** Returns the end of the last call of a closed subscription or its predecessors, or null if it has ended. */
    private synchronized CompletableFuture<Void> lastCall()
    {
        if (caller != null)
        {
            lastCall = new CompletableFuture<>();
        }
        return lastCall;
    }

    private void endCall()
    {
        caller = null;
        if (lastCall != null)
        {
            lastCall.complete(null);
            lastCall = null;
        }
    }

    /** Returns true if the message that the conductor is receiving may be one that a crash kept out of the journal. */
    boolean isRecovering()
    {
        return !redeliveryEnd.hasBegun();
    }

    /** Makes an attempt to process a message. This must be the current call of the mailbox. */
    void deliver(final Broadcast broadcast, final int attempt)
    {
        if (!begin(broadcast, attempt))
        {
            return;
        }

        final boolean isRepeat = attempt > 1 || broadcast.message().publishedMs() <= redeliveryEndMs ||
            !broadcast.isLive() && !redeliveryEnd.isReached(broadcast.position());
        // A codec may modify the bytes, which a retry still needs.
        subscription.call(broadcast.message().shared().redelivered(isRepeat), error ->
        {
            if (error == null)
            {
                onProcessed(broadcast);
            }
            else
            {
                onFailed(broadcast, attempt, error);
            }
        });
    }

    private synchronized boolean begin(final Broadcast broadcast, final int attempt)
    {
        if (subscription.isStopped())
        {
            return false;
        }
        caller = Thread.currentThread();
        publishedMs = broadcast.message().publishedMs();
        retryCount += attempt > 1 ? 1 : 0;
        return true;
    }

    private synchronized void onProcessed(final Broadcast broadcast)
    {
        cursor.onProcessed(broadcast);
        endCall();
        crashCount = 0;
        if (failure != null)
        {
            failure = null;
        }
    }

    private void onFailed(final Broadcast broadcast, final int attempt, final Throwable error)
    {
        final Mailbox mailbox = subscription.mailbox;
        final boolean isLast = attempt >= subscription.options.maxAttempts();
        try
        {
            // These calls come first, because describing the failure runs application code and allocates.
            final int next = Math.min(attempt + 1, Integer.MAX_VALUE - 1);
            mailbox.submitFirst(0, isLast ? () -> skip(broadcast) : () -> deliver(broadcast, next));
            if (!isLast && attempt > 1)
            {
                mailbox.submitFirst(0, () -> mailbox.sleep(backoffNs(attempt)));
            }
        }
        catch (final OutOfMemoryError ex)
        {
            stop(); // Without its retry, the next message would pass this one.
            throw ex;
        }

        final ReceivedMessage<byte[]> message = broadcast.message();
        final String description = key + " has failed in attempt " + attempt + " to process message " +
            broadcast.sequence() + " from " + message.sender() + ", published at " + message.publishedAt() + ": ";
        // The status page is not authenticated, and an exception's text can contain payloads or passwords.
        if (endWithFailure(description + error.getClass().getName()) || isLast)
        {
            final String text = "The " + description + ErrorLogger.describe(error);
            source.errors.onError(new Warning(Warning.Code.LISTENER_FAILED, text + (isLast ?
                ". It skips the message, because it has reached maxAttempts." :
                ". It retries the message. If that cannot succeed, fix the listener or set maxAttempts."), error));
        }
    }

    /** The first retry is immediate, and the delay of the others doubles. */
    private static long backoffNs(final int failedAttempts)
    {
        return (long)Math.min(MAX_BACKOFF_NS, Math.scalb((double)MIN_BACKOFF_NS, failedAttempts - 2));
    }

    /** Returns true if the failure is due to be reported. */
    private synchronized boolean endWithFailure(final String description)
    {
        failure = description;
        endCall();
        final long nowNs = source.host.nanoTime();
        final boolean isDue = nowNs - nextReportNs >= 0;
        if (isDue)
        {
            nextReportNs = nowNs + REPORT_INTERVAL_NS;
        }
        return isDue;
    }

    private void skip(final Broadcast broadcast)
    {
        if (begin(broadcast, 1))
        {
            try
            {
                final MessageGap gap =
                    new MessageGap(broadcast.publisherId(), 1, GapCause.LISTENER_FAILED, Set.of(key.topic()), false);
                source.report(gap);
                subscription.callGapHandler(gap);
            }
            finally
            {
                onProcessed(broadcast);
            }
        }
    }

    /**
     * Lets an idle listener follow the journal, and reports a blocked one. Only the conductor may call this method.
     *
     * @param hasCaughtUp true if the node has received the messages that a crash kept out of the journal.
     */
    void onTimer(final boolean hasCaughtUp)
    {
        if (isSubscribed())
        {
            subscribedMs = source.host.time();
        }
        final boolean isRecovered = hasCaughtUp && source.search(redeliveryEnd);
        // The mailbox of a closed subscription is empty too, so the order of these checks matters.
        if (!subscription.mailbox.isBusy() && !subscription.isStopped())
        {
            onIdle(isRecovered);
        }
    }

    private synchronized void onIdle(final boolean isRecovered)
    {
        cursor.advanceTo(source.currentMark().position(), isRecovered);
        publishedMs = Long.MAX_VALUE;
        if (isRecovered)
        {
            crashCount = 0;
        }
    }

    /** Lets no further call begin. The remaining messages are left to the next process. */
    synchronized void stop()
    {
        isStopped = true;
    }

    boolean isStopped()
    {
        return isStopped;
    }

    boolean isSubscribed()
    {
        return !subscription.isStopped();
    }

    boolean isRetrying()
    {
        return failure != null;
    }

    /** Returns true until a call has completed, unless the given thread is making it. */
    boolean isCalling(final Thread excluded)
    {
        final boolean awaitsStage = subscription.mailbox.isSuspended();
        synchronized (this)
        {
            return caller != null && (caller != excluded || awaitsStage);
        }
    }

    synchronized StoredPosition snapshot()
    {
        return isSubscribed() ? cursor.snapshot(false, crashCount, redeliveryEndMs) : cursor.snapshot(
            caller == null && failure == null && redeliveryEnd.isReached(cursor.position()), 0, redeliveryEndMs);
    }

    DurableSubscriptionStatus status()
    {
        final boolean isBusy = isSubscribed() && subscription.mailbox.isBusy();
        final long queuedMs = TimeUnit.NANOSECONDS.toMillis(subscription.mailbox.delayNs());
        synchronized (this)
        {
            final long lagMs;
            if (isBusy)
            {
                lagMs = Math.max(queuedMs, source.host.time() - publishedMs);
            }
            else if (isSubscribed())
            {
                lagMs = 0;
            }
            else
            {
                lagMs = Math.max(0, source.host.time() - subscribedMs);
            }
            return new DurableStatus(key.topic(), key.name(), isSubscribed(), Duration.ofMillis(lagMs), retryCount);
        }
    }

    /** Returns the condition of this subscription, or null. */
    Warning condition()
    {
        final String latestFailure = failure;
        if (latestFailure != null)
        {
            return new Warning(Warning.Code.DURABLE_RETRYING, "The " + latestFailure + ". Fix the listener, or set " +
                "maxAttempts.").about(key.toString());
        }
        final String problem = subscription.mailbox.problem();
        if (problem != null)
        {
            return new Warning(Warning.Code.DURABLE_DELAYED,
                "Processing is delayed: " + problem + ". The journal retains its messages.").about(key.toString());
        }
        if (subscription.isBehind() && status().lag().compareTo(NOTICEABLE_LAG) > 0)
        {
            return new Warning(Warning.Code.DURABLE_BEHIND, "The " + key + " is reading its backlog from the journal.")
                .about(key.toString());
        }
        return null;
    }
}
