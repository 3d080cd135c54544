package io.hearsay.internal.client.connection;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.LogQueue;
import org.agrona.ErrorHandler;

/**
 * Calls a client's error handler. The handler may block, for example to connect a new client, so it never runs on the
 * thread that sends the heartbeats of all clients. Thread-safe.
 */
final class ClientErrors implements ErrorHandler
{
    static final String HEARTBEAT_THREAD = "hearsay-client";

    private static final long FLUSH_TIMEOUT_MS = 1_000;

    private final ErrorHandler handler;
    private final LogQueue queue;

    ClientErrors(final ErrorHandler handler)
    {
        this.handler = handler;
        queue = new LogQueue(count -> handler.onError(new Warning(Warning.Code.ERRORS_DISCARDED,
            "Discarded " + count + " errors because the error handler was too slow. Avoid blocking in the handler.")));
    }

    @Override
    public void onError(final Throwable error)
    {
        if (HEARTBEAT_THREAD.equals(Thread.currentThread().getName()))
        {
            queue.submit(() -> ErrorLogger.report(handler, error));
        }
        else
        {
            handler.onError(error);
        }
    }

    /** Waits briefly for the queued calls. */
    void flush()
    {
        queue.flush(FLUSH_TIMEOUT_MS);
    }
}
