package io.hearsay;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.hearsay.internal.discovery.AddressSource;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.ServiceTask;
import org.agrona.ErrorHandler;

/**
 * Polls one address source and keeps its latest addresses while lookups fail. DNS lookups cannot be interrupted, so
 * each source that may block has a daemon thread. A simulated host runs the lookups itself. Thread-safe.
 */
final class SourcePoller
{
    /** Maximum delay before a failed lookup is retried. */
    static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /** The time after which an unfinished address lookup is reported as stalled. */
    static final long STALL_THRESHOLD_NS = TimeUnit.SECONDS.toNanos(5);

    private final AddressSource source;
    private final Runnable onResult;
    private final Runnable countFailure;
    private final ErrorHandler errorHandler;
    private final Host host;
    private final CountDownLatch firstLookup = new CountDownLatch(1);
    /** Start time of the lookup in progress; null if there is none or it has been reported as stalled. */
    private final AtomicReference<Long> lookupStartNs = new AtomicReference<>();
    private volatile State state = new State(List.of(), false);
    private volatile boolean isClosed;
    private volatile Thread thread;
    private boolean hasLookupFailed;
    private long nextLookupNs;

    /** The known addresses, and whether the latest lookup succeeded without errors. */
    record State(List<String> addresses, boolean isComplete)
    {
    }

    SourcePoller(
        final AddressSource source,
        final Runnable onResult,
        final Runnable countFailure,
        final ErrorHandler errorHandler,
        final Host host)
    {
        this.source = source;
        this.onResult = onResult;
        this.countFailure = countFailure;
        this.errorHandler = errorHandler;
        this.host = host;
    }

    State state()
    {
        return state;
    }

    void start(final CountDownLatch released)
    {
        final boolean isInline = host != Host.REAL || !source.mayBlock();
        if (isInline && (!poll() || host.tryRun(() -> doWork(released), this::close)))
        {
            return;
        }

        thread = new ServiceTask(
            () -> run(released),
            countFailure,
            source + " is no longer polled: call GossipEngine.discover() when the cluster changes, or restart",
            errorHandler).start("hearsay-discovery");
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

    private void run(final CountDownLatch released)
    {
        while (doWork(released) != Host.TERMINATED && !isClosed)
        {
            try
            {
                released.await(nextLookupNs - host.nanoTime(), TimeUnit.NANOSECONDS);
            }
            catch (final InterruptedException ignore)
            {
                // Application code may also interrupt this thread, so only isClosed ends the loop.
            }
        }
    }

    private int doWork(final CountDownLatch released)
    {
        if (isClosed || released.getCount() == 0)
        {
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
        catch (final RuntimeException | Error ex)
        {
            report(ex);
        }
        firstLookup.countDown();

        long delayNs = source.refreshIntervalNs();
        if (!state.isComplete() && (delayNs <= 0 || delayNs > RETRY_INTERVAL_NS))
        {
            delayNs = RETRY_INTERVAL_NS;
        }
        nextLookupNs = host.nanoTime() + delayNs;
        return delayNs > 0;
    }

    /** Queries the source in the calling thread. Counts and rethrows any exception from the source. */
    synchronized void lookUp()
    {
        hasLookupFailed = false;
        lookupStartNs.set(host.nanoTime());
        try
        {
            final String[] addresses = source.addresses(this::onLookupError, this::onPartialResult);
            state = new State(Arrays.stream(addresses).toList(), !hasLookupFailed);
        }
        catch (final RuntimeException | Error ex)
        {
            state = new State(state.addresses(), false);
            countFailure.run();
            throw ex;
        }
        finally
        {
            lookupStartNs.set(null);
        }
        onResult.run();
    }

    private void onPartialResult(final Collection<String> addresses)
    {
        final List<String> union = Stream.concat(state.addresses().stream(), addresses.stream()).distinct().toList();
        if (!union.equals(state.addresses()))
        {
            state = new State(union, false);
            onResult.run();
        }
    }

    private void onLookupError(final Throwable error)
    {
        hasLookupFailed = true;
        countFailure.run();
        report(error);
    }

    /** Counts and reports the lookup in progress, once, if it has exceeded {@link #STALL_THRESHOLD_NS}. */
    void reportIfStalled()
    {
        final Long startNs = lookupStartNs.get();
        if (startNs != null && host.nanoTime() - startNs >= STALL_THRESHOLD_NS &&
            lookupStartNs.compareAndSet(startNs, null))
        {
            countFailure.run();
            report(new TimeoutException("Lookup of " + source + " has not completed after " +
                TimeUnit.NANOSECONDS.toSeconds(STALL_THRESHOLD_NS) + " s. Check the DNS server or registry. " +
                "The node continues with the addresses found so far."));
        }
    }

    private void report(final Throwable error)
    {
        if (!isClosed) // Closing interrupts the lookup, and the resulting exception is not a real failure.
        {
            errorHandler.onError(error);
        }
    }

    void close()
    {
        isClosed = true;
        if (thread != null && thread != Thread.currentThread())
        {
            thread.interrupt();
        }
    }
}
