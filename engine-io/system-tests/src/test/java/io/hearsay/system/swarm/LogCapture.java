package io.hearsay.system.swarm;

import java.util.function.BiConsumer;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;

/** Redirects Hearsay's log, which a node uses while its error handler is blocked or throws. */
final class LogCapture extends Handler
{
    private final Logger logger = Logger.getLogger(ErrorLogger.NAME);
    private final BiConsumer<Host, Throwable> target;

    LogCapture(final BiConsumer<Host, Throwable> target)
    {
        this.target = target;
        logger.setUseParentHandlers(false);
        logger.addHandler(this);
    }

    @Override
    public void publish(final LogRecord record)
    {
        target.accept(Host.CURRENT.get(), record.getThrown());
    }

    @Override
    public void flush()
    {
    }

    @Override
    public void close()
    {
        logger.removeHandler(this);
        logger.setUseParentHandlers(true);
    }
}
