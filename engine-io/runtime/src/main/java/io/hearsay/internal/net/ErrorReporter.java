package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

import io.hearsay.internal.core.spi.Warning;
import org.agrona.ErrorHandler;

/**
 * Rate-limits the reporting of socket errors, which can occur on every datagram. An error is reported on its 1st, 2nd,
 * 4th, 8th occurrence, and so on. Occurrences are counted separately for up to 32 combinations of exception class,
 * message and peer. All further combinations share one count.
 */
public final class ErrorReporter
{
    private static final int MAX_DISTINCT = 32;

    /**
     * The map key under which all new kinds of error are counted once {@link #MAX_DISTINCT} kinds are being tracked.
     */
    private static final Cause OTHERS = new Cause(null, null, null);

    private final ErrorHandler errorHandler;
    private final LocalAddress local;
    private final Map<Cause, Long> counts = new HashMap<>();

    private record Cause(Class<?> type, String message, InetSocketAddress peer)
    {
    }

    public ErrorReporter(final ErrorHandler errorHandler, final LocalAddress local)
    {
        this.errorHandler = errorHandler;
        this.local = local;
    }

    /** Reports a socket error that is not specific to a peer. */
    public void onError(final Throwable error)
    {
        if (isDue(error, null))
        {
            errorHandler.onError(new Warning(Warning.Code.SOCKET_FAILED,
                "Socket at " + local + " failed: " + error.getMessage(), error instanceof IOException ? null : error));
        }
    }

    /** Reports a condition whose rate the caller limits. */
    public void report(final Warning warning)
    {
        errorHandler.onError(warning);
    }

    public void onSendFailed(final IOException error, final InetSocketAddress peer)
    {
        if (isDue(error, peer))
        {
            errorHandler.onError(local.sendFailure(peer, error));
        }
    }

    private boolean isDue(final Throwable error, final InetSocketAddress peer)
    {
        final Cause cause = new Cause(error.getClass(), error.getMessage(), peer);
        final boolean isCounted = counts.size() < MAX_DISTINCT || counts.containsKey(cause);
        final long count = counts.merge(isCounted ? cause : OTHERS, 1L, Long::sum);
        return (count & (count - 1)) == 0;
    }
}
