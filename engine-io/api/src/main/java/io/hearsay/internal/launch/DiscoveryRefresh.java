package io.hearsay.internal.launch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.discovery.AddressSource;
import io.hearsay.internal.host.Host;
import org.agrona.LangUtil;

/** Polls all address sources independently of each other and combines their results. Thread-safe. */
final class DiscoveryRefresh implements AutoCloseable
{
    /**
     * The interval at which an unchanged list of discovered addresses is passed to the engine again. This lets the
     * engine retry addresses that did not fit into its peer table. The interval is long because processing the list is
     * expensive.
     */
    static final long REPEAT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    /** The maximum time that {@link #start} waits for the first address lookup of each discovery source. */
    private static final long START_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final List<SourcePoller> seeds = new ArrayList<>();
    private final SourcePoller advertised;
    private final List<SourcePoller> pollers = new ArrayList<>();
    private final Consumer<Result> listener;
    private final Host host;
    private Result last;
    private long lastNs;
    private volatile boolean isClosed;

    /**
     * The combined result of all discovery sources.
     *
     * @param seeds the distinct addresses from all seed sources, in configuration order, and the sums of their counts.
     *     The addresses may include this node's.
     * @param advertised the addresses that the advertise option resolves to, or an empty list if it is unset or
     *     unresolved.
     */
    record Result(SeedList seeds, List<String> advertised)
    {
        /**
         * Returns true if two discovery results are equal. This method replaces the records' generated equals(), which
         * leaks the class loader on JDK 17.
         */
        boolean matches(final Result other)
        {
            return other != null && advertised.equals(other.advertised) &&
                seeds.addresses().equals(other.seeds.addresses()) && seeds.isComplete() == other.seeds.isComplete() &&
                seeds.vacantCount() == other.seeds.vacantCount() && seeds.unknownCount() == other.seeds.unknownCount();
        }
    }

    DiscoveryRefresh(
        final List<AddressSource> seedSources,
        final AddressSource advertisedSource,
        final Consumer<Result> listener,
        final Runnable countFailure,
        final Conditions conditions,
        final Host host)
    {
        this.listener = listener;
        this.host = host;
        final Runnable onResult = () -> publish(false);
        for (final AddressSource source : seedSources)
        {
            seeds.add(new SourcePoller(source, seeds.size(), onResult, countFailure, conditions, host));
        }
        advertised = new SourcePoller(advertisedSource, seeds.size(), onResult, countFailure, conditions, host);
        pollers.add(advertised);
        pollers.addAll(seeds);
    }

    /**
     * Starts polling the discovery sources. Polling stops when the <code>released</code> latch reaches zero. This
     * method waits briefly for the first lookups, so that the node's advertised address is normally resolved before the
     * node starts. Before returning, it passes the addresses found so far to the listener.
     */
    void start(final CountDownLatch released)
    {
        final long deadlineNs = host.nanoTime() + START_TIMEOUT_NS;
        pollers.forEach(poller -> poller.start(released));
        pollers.forEach(poller -> poller.awaitFirstLookup(deadlineNs - host.nanoTime()));
        publish(false);
    }

    /**
     * Queries every discovery source on the calling thread, and passes the combined addresses to the listener. If any
     * source fails, the first exception is rethrown afterwards.
     */
    void refreshNow()
    {
        Throwable failure = null;
        for (final SourcePoller poller : pollers)
        {
            try
            {
                poller.lookUp();
            }
            catch (final RuntimeException | Error ex)
            {
                if (failure == null)
                {
                    failure = ex;
                }
            }
        }
        publish(true);
        if (failure != null)
        {
            LangUtil.rethrowUnchecked(failure);
        }
    }

    /** Raises a condition for address lookups that are taking too long. */
    void reportStalledLookups()
    {
        pollers.forEach(SourcePoller::reportIfStalled);
    }

    private synchronized void publish(final boolean isForced)
    {
        final Result result = new Result(combineSeeds(), advertised.result().addresses());
        final long nowNs = host.nanoTime();
        if (isForced || !result.matches(last) || nowNs - lastNs >= REPEAT_INTERVAL_NS)
        {
            last = result;
            lastNs = nowNs;
            listener.accept(result);
        }
    }

    private SeedList combineSeeds()
    {
        final List<SeedList> results = seeds.stream().map(SourcePoller::result).toList();
        final List<String> addresses = results.stream().flatMap(list -> list.addresses().stream()).distinct().toList();
        int unknownCount = results.stream().mapToInt(SeedList::unknownCount).sum();
        if (unknownCount == 0 && addresses.isEmpty() && !results.isEmpty())
        {
            unknownCount = 1; // Only a node without any source is meant to run alone.
        }
        return new SeedList(
            addresses,
            false,
            results.stream().mapToInt(SeedList::vacantCount).sum(),
            unknownCount,
            results.stream().allMatch(SeedList::isComplete),
            seeds.stream().anyMatch(SourcePoller::registersNode));
    }

    void awaitDeregistration()
    {
        seeds.forEach(SourcePoller::awaitDeregistration);
    }

    boolean isClosed()
    {
        return isClosed;
    }

    /** Stops polling without waiting for blocked lookups. Idempotent. */
    @Override
    public void close()
    {
        isClosed = true;
        pollers.forEach(SourcePoller::close);
    }
}
