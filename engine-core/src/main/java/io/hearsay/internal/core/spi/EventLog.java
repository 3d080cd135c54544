package io.hearsay.internal.core.spi;

import org.agrona.ErrorHandler;

/** An error handler that also logs the events which need no action, but must leave a trace. */
public interface EventLog extends ErrorHandler
{
    void onEvent(String message);

    /** Logs a record of a condition that is not passed to {@link #onError}, such as the end of an episode. */
    default void onEpisode(final String message)
    {
        onEvent(message);
    }

    /** Logs an event if a handler supports that. */
    static void log(final ErrorHandler handler, final String message)
    {
        if (handler instanceof EventLog events)
        {
            events.onEvent(message);
        }
    }
}
