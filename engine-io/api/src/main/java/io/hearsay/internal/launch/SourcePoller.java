package io.hearsay.internal.launch;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.counters.ConditionGroup;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.discovery.AddressSource;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import io.hearsay.internal.host.ServiceTask;

/**
 * Periodically looks up node addresses from one discovery source. If a lookup fails, the previous addresses remain in
 * use. Each source that may block runs on a separate daemon thread, so that a hanging DNS lookup cannot delay other
 * sources or the JVM's exit. Simulations run the lookups without threads. This class is thread-safe.
 */
final class SourcePoller implements Service
{
    /** The maximum delay before a failed lookup of peer addresses is retried. */
    static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /** How long an address lookup may run before it is reported as stalled. */
    static final long STALL_THRESHOLD_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long DEREGISTRATION_TIMEOUT_MS = 2_000;
    private static final SeedList NO_RESULT = new SeedList(List.of(), false, 0, 1, false);

    private final AddressSource source;
    /** Distinguishes the conditions of sources that fail with the same text. */
    private final int index;
    private final Runnable onResult;
    private final Runnable countFailure;
    private final Conditions conditions;
    private final ConditionGroup failures;
    private final Host host;
    private final CountDownLatch firstLookup = new CountDownLatch(1);
    /**
     * The start time of the running address lookup. The value is null if no lookup is running, or if the running lookup
     * has already been reported as stalled.
     */
    private final AtomicReference<Long> lookupStartNs = new AtomicReference<>();
    private volatile SeedList result = NO_RESULT;
    private volatile boolean isLookingUp;
    private volatile boolean isClosed;
    private volatile Thread thread;
    private CountDownLatch released;
    private long nextLookupNs;

    SourcePoller(
        final AddressSource source,
        final int index,
        final Runnable onResult,
        final Runnable countFailure,
        final Conditions conditions,
        final Host host)
    {
        this.source = source;
        this.index = index;
        this.onResult = onResult;
        this.countFailure = countFailure;
        this.conditions = conditions;
        this.host = host;
        failures = new ConditionGroup(conditions);
    }

    SeedList result()
    {
        return result;
    }

    boolean registersNode()
    {
        return source.registersNode();
    }

    void start(final CountDownLatch engineReleased)
    {
        released = engineReleased;
        final boolean isFirstLookupInline = host != Host.REAL || !source.mayBlock();
        if (!isFirstLookupInline || poll())
        {
            thread = host.start(this);
        }
    }

    @Override
    public Thread startThread(final Runnable loop)
    {
        return new ServiceTask(
            loop,
            countFailure,
            source +
            " is no longer polled: call GossipEngine.discover() when the cluster changes, or restart the node." +
            Warning.KEEP_TABLES,
            conditions).start("hearsay-discovery");
    }

    @Override
    public void abort()
    {
        close();
    }

    void awaitFirstLookup(final long timeoutNs)
    {
        try
        {
            firstLookup.await(timeoutNs, TimeUnit.NANOSECONDS);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public long idleNs()
    {
        return isStopped() ? 0 : Math.max(0, nextLookupNs - host.nanoTime());
    }

    @Override
    public void sleep(final long durationNs)
    {
        try
        {
            released.await(durationNs, TimeUnit.NANOSECONDS);
        }
        catch (final InterruptedException ignore)
        {
            // The interrupt may come from application code instead of close(), which the next cycle finds out.
        }
    }

    private boolean isStopped()
    {
        return isClosed || released.getCount() == 0;
    }

    @Override
    public int doWork()
    {
        if (isStopped())
        {
            deregister();
            return Host.TERMINATED;
        }
        if (firstLookup.getCount() == 0 && host.nanoTime() - nextLookupNs < 0)
        {
            return 0;
        }
        return poll() ? 1 : Host.TERMINATED;
    }

    /** Performs an address lookup and schedules the next lookup. Returns false if no further lookup is needed. */
    private boolean poll()
    {
        try
        {
            lookUp();
        }
        catch (final RuntimeException | Error ignore)
        {
            // The lookup has raised a condition.
        }
        firstLookup.countDown();

        long delayNs = source.refreshIntervalNs();
        final boolean isRetry = !result.isComplete() || result.vacantCount() > 0;
        if (isRetry && (delayNs <= 0 || delayNs > RETRY_INTERVAL_NS))
        {
            delayNs = RETRY_INTERVAL_NS;
        }
        nextLookupNs = host.nanoTime() + delayNs;
        return delayNs > 0;
    }

    /**
     * Describes an exception that a source has thrown. Its text can contain credentials, so that text is kept out of
     * the first line, which the unauthenticated status page shows.
     */
    private Warning describe(final Throwable failure)
    {
        if (failure instanceof Warning warning)
        {
            return warning;
        }

        final boolean isIo = failure instanceof UncheckedIOException;
        final Throwable shown = isIo ? failure.getCause() : failure;
        final String text = "Lookup of " + source + " has failed (" + shown.getClass().getName() + "), so the " +
            "previous addresses remain in use. Correct the cause in the log.";
        // A network condition is logged without a stack trace.
        return new Warning(Warning.Code.DISCOVERY_FAILED, text, isIo ? null : failure)
            .withDetail(ErrorLogger.describe(shown));
    }

    /** Replaces a URL, which can contain credentials, because the engine quotes an invalid address in an error. */
    private static String hideUrl(final String address)
    {
        return address.contains("://") || address.contains("@") ? "<URL>" : address;
    }

    /**
     * Looks up the discovery source's addresses on the calling thread. If the source throws, rethrows the exception.
     * Each failure is counted, and is a condition until a lookup ends without it.
     */
    synchronized void lookUp()
    {
        if (isClosed && source.registersNode())
        {
            return;
        }

        final List<Warning> current = new ArrayList<>();
        isLookingUp = true;
        lookupStartNs.set(host.nanoTime());
        try
        {
            final SeedList found = source.lookUp(error -> onFailure(error, current), this::onPartialResult);
            final List<String> addresses =
                found.addresses().stream().map(String::valueOf).map(SourcePoller::hideUrl).toList();
            result = new SeedList(addresses, false, found.vacantCount(), found.unknownCount(), found.isComplete());
        }
        catch (final RuntimeException | Error ex)
        {
            result = new SeedList(result.addresses(), false, result.vacantCount(), result.unknownCount(), false);
            onFailure(describe(ex), current);
            throw ex;
        }
        finally
        {
            lookupStartNs.set(null);
            isLookingUp = false;
            if (!isClosed)
            {
                conditions.clear(Warning.Code.DISCOVERY_FAILED, stallSubject());
                failures.replace(current);
            }
            onResult.run();
        }
    }

    /** Uses a partial result only if it is the first or adds an address, so that a refresh does not look failed. */
    private void onPartialResult(final SeedList partial)
    {
        if (result == NO_RESULT || !new HashSet<>(result.addresses()).containsAll(partial.addresses()))
        {
            result = partial;
            onResult.run();
        }
    }

    /** Raises the condition before the lookup ends, because its remaining names may block. */
    private void onFailure(final Throwable error, final List<Warning> current)
    {
        countFailure.run();
        final Warning warning = error instanceof IOException ? new Warning(Warning.Code.DISCOVERY_FAILED,
            Objects.requireNonNullElse(error.getMessage(), error.toString())) : describe(error);
        current.add(warning.about(index + " " + warning.text()));
        raise(warning);
    }

    private long stallSubject()
    {
        return (index + 1L) << Integer.SIZE; // No hash of a text has this value.
    }

    /**
     * Reports a failure if the current address lookup has been running for longer than {@link #STALL_THRESHOLD_NS}.
     * Each lookup is reported and counted at most once.
     */
    void reportIfStalled()
    {
        final Long startNs = lookupStartNs.get();
        if (startNs != null && host.nanoTime() - startNs >= STALL_THRESHOLD_NS &&
            lookupStartNs.compareAndSet(startNs, null))
        {
            countFailure.run();
            raise(new Warning(Warning.Code.DISCOVERY_FAILED, "Lookup of " + source + " has not completed after " +
                TimeUnit.NANOSECONDS.toSeconds(STALL_THRESHOLD_NS) + " s. " + source.stallRemedy() +
                " The node continues with the addresses found so far.").about(stallSubject()));
            if (!isLookingUp) // The lookup may have ended before the condition was raised.
            {
                conditions.clear(Warning.Code.DISCOVERY_FAILED, stallSubject());
            }
        }
    }

    private void raise(final Warning warning)
    {
        if (!isClosed) // Closing interrupts the lookup, and the resulting exception is not a real failure.
        {
            conditions.raise(warning);
        }
    }

    void close()
    {
        isClosed = true;
        host.wake();
        if (thread != null && thread != Thread.currentThread() && !source.registersNode())
        {
            thread.interrupt();
        }
    }

    private synchronized void deregister()
    {
        source.deregister();
    }

    /** Waits briefly until the node's registration is removed. The engine must have released its resources. */
    void awaitDeregistration()
    {
        if (thread != null && thread != Thread.currentThread() && source.registersNode())
        {
            try
            {
                thread.join(DEREGISTRATION_TIMEOUT_MS);
            }
            catch (final InterruptedException ignore)
            {
                Thread.currentThread().interrupt();
            }
        }
    }
}
