package io.hearsay.engine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;

/** A host with real sockets and files, whose clock and background services only advance when the test calls them. */
public final class ManualHost implements Host
{
    private static final long START_MS = 1_700_000_000_000L;

    private final List<IntSupplier> services = new ArrayList<>();
    private final Path keyFile;
    private long nowNs;

    /** Creates a host whose nodes use the given cluster key. */
    public ManualHost(final Path keyFile)
    {
        this.keyFile = keyFile;
    }

    /** Calls a factory so that the engines and clients that it creates run on this host. */
    public <T> T create(final Supplier<T> factory)
    {
        CURRENT.set(this);
        try
        {
            return factory.get();
        }
        finally
        {
            CURRENT.remove();
        }
    }

    /** Runs one duty cycle of each service that has a background thread in production, such as discovery. */
    public void runServices()
    {
        services.removeIf(service -> service.getAsInt() == TERMINATED);
    }

    /** Advances the monotonic clock and the wall clock. */
    public void advance(final long durationNs)
    {
        nowNs += durationNs;
    }

    @Override
    public String property(final String key)
    {
        return EngineProperty.KEY_FILE.key().equals(key) ? keyFile.toString() : null;
    }

    @Override
    public long nanoTime()
    {
        return nowNs;
    }

    @Override
    public long time()
    {
        return START_MS + nowNs / 1_000_000;
    }

    @Override
    public void pause(final long durationNs)
    {
        advance(Math.max(1_000, durationNs));
    }

    @Override
    public Thread start(final Service service)
    {
        services.add(service::doWork);
        return null;
    }
}
