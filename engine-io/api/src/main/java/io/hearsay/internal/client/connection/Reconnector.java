package io.hearsay.internal.client.connection;

import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.shm.ClientFileDescriptor;
import org.agrona.ErrorHandler;

/**
 * Reattaches a disconnected client in non-blocking steps, with at most one attempt in progress. The heartbeat thread
 * calls {@link #step}, and any thread may call {@link #close}.
 */
final class Reconnector
{
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long MIN_RESPONSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final Connector connector;
    private final ErrorHandler errorHandler;
    private ClientConnection pending;
    private boolean isClosed;
    private long retryDeadlineNs;
    private boolean hasTried;
    private long responseDeadlineNs;
    private String lastFailure;

    Reconnector(final Connector connector)
    {
        this.connector = connector;
        errorHandler = connector.errorHandler;
    }

    /**
     * Performs the next non-blocking step of reattaching to the engine. Returns the new connection once the engine has
     * accepted it, and null until then.
     */
    ClientConnection step(final ClientConnection old, final long nowNs)
    {
        final ClientConnection candidate = pending();
        if (candidate != null)
        {
            return checkResponse(candidate, nowNs);
        }

        if (!hasTried || nowNs - retryDeadlineNs >= 0)
        {
            hasTried = true;
            retryDeadlineNs = nowNs + RETRY_INTERVAL_NS;
            begin(old, nowNs);
        }

        return null;
    }

    private void begin(final ClientConnection old, final long nowNs)
    {
        try
        {
            final ClientConnection candidate = connector.tryReconnect(old);
            if (candidate != null && !trySetPending(candidate))
            {
                candidate.close();
            }
            responseDeadlineNs = nowNs + Math.max(MIN_RESPONSE_TIMEOUT_NS, connector.context.attachTimeoutNs());
        }
        catch (final RuntimeException ex)
        {
            report(ex);
        }
    }

    private ClientConnection checkResponse(final ClientConnection candidate, final long nowNs)
    {
        candidate.heartbeat(nowNs);
        switch (candidate.state())
        {
            case ClientFileDescriptor.STATE_ATTACHED ->
            {
                lastFailure = null;
                return take();
            }
            case ClientFileDescriptor.STATE_NEW ->
            {
                if (candidate.hasEngineEnded())
                {
                    drop();
                }
                else if (responseDeadlineNs - nowNs < 0)
                {
                    drop();
                    report(new Warning(Warning.Code.ATTACH_FAILED, connector.timeoutMessage()));
                }
            }
            case ClientFileDescriptor.STATE_REJECTED ->
            {
                final boolean isClosing = candidate.reason() == ClientFileDescriptor.REJECTED_CLOSING;
                final String message = connector.rejectionMessage(candidate);
                drop();
                // An engine that is shutting down rejects all clients. Do not report that rejection as an error,
                // because the client will attach once the engine has restarted.
                if (!isClosing)
                {
                    report(new Warning(Warning.Code.ATTACH_FAILED, message));
                }
            }
            default -> drop();
        }

        return null;
    }

    /** Reports a reattachment failure unless it is identical to the previous failure. */
    private void report(final RuntimeException ex)
    {
        final boolean isNew = !Objects.equals(lastFailure, ex.getMessage());
        lastFailure = ex.getMessage();
        if (isNew)
        {
            errorHandler.onError(ex);
        }
    }

    private synchronized ClientConnection pending()
    {
        return pending;
    }

    private synchronized boolean trySetPending(final ClientConnection candidate)
    {
        pending = isClosed ? null : candidate;
        return !isClosed;
    }

    private synchronized ClientConnection take()
    {
        final ClientConnection connection = pending;
        pending = null;
        return connection;
    }

    /** Cancels the connection attempt in progress, if there is one. */
    void drop()
    {
        final ClientConnection connection = take();
        if (connection != null)
        {
            connection.close();
        }
    }

    /** Cancels the current connection attempt and prevents further attempts. Repeated calls have no effect. */
    void close()
    {
        synchronized (this)
        {
            isClosed = true;
        }
        drop();
    }
}
