package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

import org.agrona.ErrorHandler;

/**
 * Rate-limits socket errors, which can occur on every datagram, by reporting an error only when its occurrence count is
 * a power of two. Up to 32 errors are distinguished by class, message and peer. All further errors share one count.
 */
final class ErrorReporter
{
    private static final int MAX_DISTINCT = 32;

    /** The shared key for errors that occur after the limit of distinct errors has been reached. */
    private static final Cause OTHERS = new Cause(null, null, null);

    private final ErrorHandler errorHandler;
    private final LocalAddress local;
    private final Map<Cause, Long> counts = new HashMap<>();

    private record Cause(Class<?> type, String message, InetSocketAddress peer)
    {
    }

    ErrorReporter(final ErrorHandler errorHandler, final LocalAddress local)
    {
        this.errorHandler = errorHandler;
        this.local = local;
    }

    /** Reports a socket error that is not specific to a peer. */
    void onError(final Throwable error)
    {
        if (isDue(error, null))
        {
            errorHandler.onError(new IOException("Socket at " + local + " failed: " + error.getMessage(), error));
        }
    }

    void onSendFailed(final IOException error, final InetSocketAddress peer)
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
