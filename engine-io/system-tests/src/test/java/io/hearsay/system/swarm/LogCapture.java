package io.hearsay.system.swarm;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.logging.Logger;

import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;

/** Redirects the log of simulated hosts, which a node uses while its error handler is blocked or throws. */
public final class LogCapture implements AutoCloseable
{
    private static final Logger LOGGER = Logger.getLogger(ErrorLogger.NAME);
    /** Several simulations can run concurrently, so each record goes only to the target of its host. */
    private static final Map<Host, Consumer<Throwable>> TARGETS = new ConcurrentHashMap<>();

    static
    {
        LOGGER.setFilter(record ->
        {
            final Consumer<Throwable> target = TARGETS.get(Host.CURRENT.get());
            if (target != null)
            {
                target.accept(record.getThrown());
            }
            return target == null;
        });
    }

    private final List<Host> hosts = new ArrayList<>();

    public void add(final Host host, final Consumer<Throwable> target)
    {
        hosts.add(host);
        TARGETS.put(host, target);
    }

    @Override
    public void close()
    {
        hosts.forEach(TARGETS::remove);
    }
}
