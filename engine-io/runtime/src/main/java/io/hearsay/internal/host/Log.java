package io.hearsay.internal.host;

import io.hearsay.internal.core.spi.Printable;
import io.hearsay.internal.core.spi.Warning;

/** Writes to the JDK's logger, whose default format names this class and the method as the source of each record. */
final class Log
{
    private Log()
    {
    }

    static void info(final String name, final String message)
    {
        System.getLogger(name).log(System.Logger.Level.INFO, Printable.of(message));
    }

    static void error(final String name, final String message, final Throwable error)
    {
        final System.Logger logger = System.getLogger(name);
        final System.Logger.Level level =
            error instanceof Warning warning ? warning.code().level() : System.Logger.Level.ERROR;
        final String line =
            Printable.of(message) + (error instanceof Warning warning ? " [" + warning.code() + "]" : "");
        logger.log(level, line, EscapedException.of(error));
        // The shutdown hook of java.util.logging removes all handlers while an application's hook closes the node.
        if (logger.isLoggable(level) && isJvmShuttingDown())
        {
            System.err.println(name + " " + level + ": " + line);
        }
    }

    private static boolean isJvmShuttingDown()
    {
        try
        {
            // A hook runs only during the shutdown, so this call never removes a hook.
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        }
        catch (final IllegalStateException ignore)
        {
            return true;
        }
    }
}
