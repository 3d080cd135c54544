package io.hearsay.internal.discovery;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.spi.SeedList;
import io.hearsay.internal.platform.JdkModules;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Discovers seed nodes through DNS, using either A and AAAA records with a fixed port, or SRV records (RFC 2782). SRV
 * priorities and weights are ignored. Lookups are synchronized and may block.
 * <p>
 * If a lookup fails, the error is reported and the previous addresses remain in use. The next attempt starts at most
 * five seconds after the failure.
 */
final class DnsDiscovery implements AddressSource
{
    private static final long REFRESH_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int SERVICE = 0;

    private final String name;
    private final int port;
    private final long intervalNs;
    private final DnsQuery query;
    private final HostNames hosts;
    private final NanoClock clock;
    private List<DnsQuery.Target> targets;
    /** The latest result if its lookup reported no error, or null. */
    private SeedList cachedResult;
    private long nextNs;

    DnsDiscovery(
        final String name,
        final int port,
        final DnsQuery query,
        final NameLookup lookup,
        final long intervalNs,
        final NanoClock clock)
    {
        this.name = name;
        this.port = port;
        this.intervalNs = intervalNs;
        this.clock = clock;
        this.query = query;
        hosts = new HostNames(lookup, true);
        targets = port == SERVICE ? List.of() : List.of(new DnsQuery.Target(name, port));
    }

    /**
     * Creates a source that resolves a DNS name, such as the name of a headless Kubernetes service. Each resolved IP
     * address becomes a seed address with the given port.
     *
     * @throws IllegalArgumentException if the port is not between 1 and 65535.
     */
    static DnsDiscovery of(final String name, final int port)
    {
        if (port < 1 || port > 0xFFFF)
        {
            throw new IllegalArgumentException("The port must be between 1 and 65535, but was " + port + ".");
        }

        return ofSystem(name, port);
    }

    /**
     * Creates a discovery source that finds peers by looking up DNS SRV records. The name must be fully qualified, such
     * as <code>_hearsay._udp.example.com</code>.
     */
    static DnsDiscovery ofService(final String name)
    {
        JdkModules.require("Discovery through the SRV name " + name, DnsQuery.MODULE);
        return ofSystem(name, SERVICE);
    }

    private static DnsDiscovery ofSystem(final String name, final int port)
    {
        return new DnsDiscovery(
            Objects.requireNonNull(name, "name"), port, new DnsQuery(null), SystemResolver.INSTANCE,
            REFRESH_INTERVAL_NS, SystemNanoClock.INSTANCE);
    }

    @Override
    public synchronized SeedList lookUp(final ErrorHandler errorHandler)
    {
        final long nowNs = clock.nanoTime();
        if (cachedResult != null && nextNs - nowNs > 0)
        {
            return cachedResult;
        }

        final SeedList result = resolve(errorHandler);
        cachedResult = result.isComplete() && result.vacantCount() == 0 ? result : null;
        nextNs = nowNs + intervalNs;
        return result;
    }

    @Override
    public long refreshIntervalNs()
    {
        // Poll at least once per retry interval, so that a failed DNS lookup is retried promptly. Frequent polling is
        // cheap, because successful lookups are cached.
        return Math.min(RETRY_INTERVAL_NS, intervalNs);
    }

    private SeedList resolve(final ErrorHandler errorHandler)
    {
        boolean isCurrent = true;
        if (port == SERVICE)
        {
            try
            {
                targets = query.targets(name);
            }
            catch (final IOException ex)
            {
                isCurrent = false;
                errorHandler.onError(ex);
            }
        }

        final List<String> rawAddresses = targets.stream().map(target -> target.host() + ":" + target.port()).toList();
        return hosts.resolve(rawAddresses, targets.isEmpty() ? 1 : 0, isCurrent, errorHandler, partial -> {});
    }

    @Override
    public String toString()
    {
        return "dns:" + name;
    }
}
