package io.hearsay.internal.node.callback;

import java.util.Deque;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import org.agrona.ErrorHandler;

/**
 * Passes errors to the application's error handler, and events to the logger. Both may block, so each has a mailbox.
 * While the error handler is blocked, errors are also logged. Thread-safe.
 */
public final class Reporter implements EventLog
{
    /** The estimated heap usage of an exception in bytes. */
    private static final int ERROR_LENGTH = 1024;
    private static final long BUDGET = 16 * 1024 * ERROR_LENGTH;

    /** These have their own budget, so that errors are still reported when the listeners have used up theirs. */
    public final Mailboxes mailboxes;
    private final Mailbox handlerCalls;
    private final Mailbox loggerCalls;
    private final ErrorHandler handler;
    private final ErrorHandler callbackErrorHandler;
    /** The errors that have reached neither the application's handler nor the logger. */
    private final Deque<Throwable> unseen = new ConcurrentLinkedDeque<>();
    private final AtomicLong discardedCount = new AtomicLong();
    private final boolean logsEvents;

    /**
     * Creates a reporter.
     *
     * @param handler the application's error handler, or null to log errors.
     */
    public Reporter(final ErrorHandler handler, final Host host, final CallbackPool pool)
    {
        this.handler = handler == null ? ErrorLogger.BLOCKING : handler;
        callbackErrorHandler = handler == null ? host.errorHandler() : handler;
        logsEvents = host == Host.REAL;
        mailboxes = new Mailboxes(pool, BUDGET, (callback, error) -> ErrorLogger.BLOCKING.onError(error));
        handlerCalls = mailboxes.create("the error handler", null);
        loggerCalls = mailboxes.create("the logger", null);
    }

    /** Reports an error that originated in the node rather than in application code. */
    @Override
    public void onError(final Throwable error)
    {
        if (handler != ErrorLogger.BLOCKING)
        {
            unseen.add(error);
            logIfHandlerIsDelayed();
        }
        if (!trySubmit(handlerCalls, () -> handle(error)))
        {
            unseen.removeLastOccurrence(error);
            discardedCount.incrementAndGet();
        }
    }

    private void handle(final Throwable error)
    {
        unseen.remove(error);
        handler.onError(error);
    }

    /** Includes the errors from before the delay was noticed, which the handler never gets if the node closes. */
    private void logIfHandlerIsDelayed()
    {
        if (!unseen.isEmpty() && handlerCalls.problem() != null)
        {
            Stream.generate(unseen::poll).takeWhile(Objects::nonNull)
                .forEach(error -> trySubmit(loggerCalls, () -> ErrorLogger.BLOCKING.onError(error)));
        }
    }

    /** Logs an event at level INFO. A simulation logs no events, because its nodes would share one log. */
    @Override
    public void onEvent(final String message)
    {
        if (logsEvents)
        {
            trySubmit(loggerCalls, () -> ErrorLogger.BLOCKING.onEvent(message));
        }
    }

    /** Wherever the logger shows the start of an episode, it also shows the end, even in a simulation. */
    @Override
    public void onEpisode(final String message)
    {
        if (logsEvents || handler == ErrorLogger.BLOCKING)
        {
            trySubmit(loggerCalls, () -> ErrorLogger.BLOCKING.onEvent(message));
        }
    }

    /** Reports an exception of application code. An application's handler receives the exception unchanged. */
    public void onCallbackError(final String callback, final Throwable error)
    {
        if (callbackErrorHandler == ErrorLogger.BLOCKING)
        {
            onError(new Warning(Warning.Code.LISTENER_FAILED,
                "Exception in " + callback + ": " + ErrorLogger.describe(error), error));
        }
        else if (callbackErrorHandler == handler)
        {
            onError(error);
        }
        else if (!mailboxes.isClosed())
        {
            callbackErrorHandler.onError(error); // A simulated test must see the error before it finishes.
        }
    }

    public void onTimer()
    {
        mailboxes.onTimer();
        logIfHandlerIsDelayed();
        if (discardedCount.get() > 0 && !handlerCalls.isFull())
        {
            onError(new Warning(Warning.Code.ERRORS_DISCARDED,
                "Discarded " + discardedCount.getAndSet(0) +
                " errors because the error handler was too slow. Avoid blocking in the handler."));
        }
    }

    private boolean trySubmit(final Mailbox mailbox, final Runnable call)
    {
        if (mailbox.isFull())
        {
            return false;
        }

        mailbox.submit(ERROR_LENGTH, call);
        mailboxes.pool.flush();
        return true;
    }
}
