package io.hearsay.internal.net;

import java.io.IOException;
import java.net.InetSocketAddress;

import io.hearsay.internal.core.spi.Warning;
import org.agrona.ErrorHandler;

/** Describes the errors of a node's sockets. */
public final class ErrorReporter
{
    private final ErrorHandler errorHandler;
    private final LocalAddress local;

    public ErrorReporter(final ErrorHandler errorHandler, final LocalAddress local)
    {
        this.errorHandler = errorHandler;
        this.local = local;
    }

    /** Reports a socket error that is not specific to a peer. */
    public void onError(final Throwable error)
    {
        final String type = error.getClass().getName();
        errorHandler.onError(new Warning(Warning.Code.SOCKET_FAILED, "Socket at " + local + " failed (" + type + ").",
            error instanceof IOException ? null : error).withDetail(String.valueOf(error.getMessage())).about(type));
    }

    public void report(final Warning warning)
    {
        errorHandler.onError(warning);
    }

    public void onSendFailed(final IOException error, final InetSocketAddress peer)
    {
        errorHandler.onError(local.sendFailure(peer, error).about(peer.hashCode()));
    }
}
