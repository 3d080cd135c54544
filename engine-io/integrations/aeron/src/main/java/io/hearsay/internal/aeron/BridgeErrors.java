package io.hearsay.internal.aeron;

import java.util.Objects;

import io.hearsay.aeron.AeronBridgeCounter;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentTerminationException;

/**
 * Counts the errors of one bridge component and forwards them, suppressing consecutive duplicates.
 */
final class BridgeErrors implements ErrorHandler
{
    private final ErrorHandler handler;
    private final BridgeCounters counters;
    private String last;

    BridgeErrors(final ErrorHandler handler, final BridgeCounters counters)
    {
        this.handler = handler;
        this.counters = counters;
    }

    @Override
    public void onError(final Throwable error)
    {
        // Ignore AgentTerminationException. The Aeron client throws it only after reporting the underlying error.
        if (error instanceof AgentTerminationException)
        {
            return;
        }

        counters.increment(AeronBridgeCounter.ERRORS);
        final String text = error.toString();
        if (!Objects.equals(text, last))
        {
            last = text;
            handler.onError(error);
        }
    }
}
