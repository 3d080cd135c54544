package io.hearsay.internal.discovery;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.hearsay.internal.core.spi.SeedList;
import org.agrona.ErrorHandler;

/**
 * Provides seed addresses from a fixed list of hosts. Every 30 seconds, each host name is resolved to all of its IP
 * addresses. If a DNS lookup fails, the name's previous addresses are used. This class is thread-safe, and blocks the
 * caller during DNS lookups.
 */
final class StaticDiscovery implements AddressSource
{
    static final long NAMES_REFRESH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

    private final String[] rawAddresses;
    private final HostNames names;
    private final long refreshIntervalNs;

    StaticDiscovery(final NameLookup lookup, final String... rawAddresses)
    {
        this.rawAddresses = rawAddresses.clone();
        names = new HostNames(lookup);
        Arrays.stream(this.rawAddresses).forEach((rawAddress) -> Objects.requireNonNull(rawAddress, "rawAddress"));
        refreshIntervalNs =
            Arrays.stream(this.rawAddresses).anyMatch(HostNames::hasHostName) ? NAMES_REFRESH_INTERVAL_NS : 0;
    }

    /**
     * Creates a discovery source for a fixed list of peer addresses. Each address has the form <code>host:port</code>
     * or <code>[v6]:port</code>. The host may be a DNS name.
     */
    static StaticDiscovery of(final String... rawAddresses)
    {
        return new StaticDiscovery(SystemResolver.INSTANCE, rawAddresses);
    }

    @Override
    public SeedList lookUp(final ErrorHandler errorHandler)
    {
        return lookUp(errorHandler, partial -> {});
    }

    @Override
    public SeedList lookUp(final ErrorHandler errorHandler, final Consumer<SeedList> partialResults)
    {
        return names.resolve(Arrays.asList(rawAddresses), 0, true, errorHandler, partialResults);
    }

    @Override
    public boolean mayBlock()
    {
        return refreshIntervalNs > 0;
    }

    /**
     * Returns the interval between DNS lookups of the configured host names, which is 30 seconds. Returns 0 if only IP
     * addresses are configured.
     */
    @Override
    public long refreshIntervalNs()
    {
        return refreshIntervalNs;
    }

    @Override
    public String toString()
    {
        return String.join(",", Arrays.stream(rawAddresses).filter(HostNames::hasHostName).toList());
    }
}
