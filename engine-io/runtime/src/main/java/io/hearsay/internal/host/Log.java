package io.hearsay.internal.host;

import io.hearsay.internal.core.spi.Warning;

/** Writes to the JDK's logger, whose default format names this class and the method as the source of each record. */
final class Log
{
    private Log()
    {
    }

    static void info(final String name, final String message)
    {
        System.getLogger(name).log(System.Logger.Level.INFO, message);
    }

    static void error(final String name, final String message, final Throwable error)
    {
        System.getLogger(name)
            .log(error instanceof Warning warning ? warning.code().level() : System.Logger.Level.ERROR, message, error);
    }
}
