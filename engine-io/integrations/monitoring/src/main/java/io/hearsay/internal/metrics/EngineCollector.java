package io.hearsay.internal.metrics;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.status.EngineStatus;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;

/**
 * Collects metrics from the engine that uses a given directory. The engine's shared-memory file is reopened for each
 * Prometheus scrape, so a restarted engine is detected immediately. This class is thread-safe.
 */
final class EngineCollector implements MultiCollector
{
    private final Path directory;
    private final EpochClock clock;
    private final ErrorHandler errorHandler;
    private final AtomicReference<String> lastFailure = new AtomicReference<>();

    /**
     * Creates a collector that reads metrics from the engine's files in the given directory. The files do not have to
     * exist yet. If reading fails repeatedly with the same error, the error handler is called only once.
     */
    EngineCollector(final Path directory, final EpochClock clock, final ErrorHandler errorHandler)
    {
        this.directory = directory;
        this.clock = clock;
        this.errorHandler = errorHandler;
    }

    @Override
    public MetricSnapshots collect()
    {
        try (EngineStatus status = EngineStatus.open(directory))
        {
            final MetricSnapshots snapshots = EngineMetrics.of(status, clock.time());
            lastFailure.set(null);
            return snapshots;
        }
        catch (final NoSuchFileException ignore)
        {
            lastFailure.set(null);
        }
        catch (final IOException ex)
        {
            final String failure = String.valueOf(ex.getMessage());
            if (!Objects.equals(failure, lastFailure.getAndSet(failure)))
            {
                errorHandler.onError(ex);
            }
        }

        return EngineMetrics.none();
    }
}
