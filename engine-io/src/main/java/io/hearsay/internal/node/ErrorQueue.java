package io.hearsay.internal.node;

import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import org.agrona.ErrorHandler;

/**
 * Passes errors to the application's error handler or to the logger. A separate thread makes these calls, because they
 * may block or throw. While the error handler is blocked, errors are also logged. If the queue is full, errors are
 * discarded, and their number is reported later. This class is thread-safe.
 */
final class ErrorQueue implements ErrorHandler
{
    /** Estimated heap usage of an exception in bytes. */
    private static final int ERROR_LENGTH = 1024;
    private static final int CAPACITY = 4096 * ERROR_LENGTH;

    private final ErrorHandler handler;
    private final ErrorHandler callbackErrorHandler;
    private final Dispatcher dispatcher;
    private final Dispatcher.Listener handlerListener;
    private final Dispatcher.Listener logListener;
    private final AtomicLong discarded = new AtomicLong();
    private final boolean logsEvents;
    private volatile boolean isClosed;

    /**
     * Creates an empty error queue.
     *
     * @param handler the application's error handler, or null to log errors.
     */
    ErrorQueue(final ErrorHandler handler, final Host host, final Workers workers)
    {
        this.handler = handler == null ? ErrorLogger.INSTANCE : handler;
        callbackErrorHandler = handler == null ? host.errorHandler() : handler;
        logsEvents = host == Host.REAL;
        dispatcher = new Dispatcher("hearsay-errors", workers, CAPACITY, ErrorLogger.INSTANCE);
        handlerListener = dispatcher.newListener("the error handler");
        logListener = dispatcher.newListener("the logger");
    }

    /** Reports an error that originated in the node rather than in application code. */
    @Override
    public void onError(final Throwable error)
    {
        if (handlerListener.isStalled() && handler != ErrorLogger.INSTANCE && !logListener.isStalled() &&
            dispatcher.queuedLength() < CAPACITY)
        {
            logListener.submit(ERROR_LENGTH, () -> ErrorLogger.INSTANCE.onError(error));
        }

        if (isFull())
        {
            discarded.incrementAndGet();
        }
        else
        {
            handlerListener.submit(ERROR_LENGTH, () -> handler.onError(error));
        }
        dispatcher.flush();
    }

    /** Logs an event at level INFO. A simulation logs no events, because its nodes would share one log. */
    void log(final String message)
    {
        if (logsEvents && dispatcher.queuedLength() < CAPACITY && !logListener.isBacklogFull())
        {
            logListener.submit(ERROR_LENGTH, () -> ErrorLogger.INSTANCE.onEvent(message));
            dispatcher.flush();
        }
    }

    /** Reports an exception that application code has thrown. */
    void onCallbackError(final Throwable error)
    {
        if (callbackErrorHandler == handler)
        {
            onError(error);
        }
        else if (!isClosed)
        {
            // Call the error handler directly instead of queuing the error, so that a simulated test sees the error
            // before it finishes.
            callbackErrorHandler.onError(error);
        }
    }

    void checkProgress(final long nowNs)
    {
        dispatcher.checkProgress(nowNs);
        if (discarded.get() > 0 && !isFull())
        {
            onError(new IllegalStateException(
                "Discarded " + discarded.getAndSet(0) +
                " errors because the error handler was too slow. Avoid blocking in the handler."));
        }
    }

    boolean isIdle()
    {
        return dispatcher.isIdle();
    }

    void close()
    {
        isClosed = true;
        dispatcher.close();
    }

    private boolean isFull()
    {
        return dispatcher.queuedLength() >= CAPACITY || handlerListener.isBacklogFull();
    }
}
