package io.hearsay;

import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * Supplies node addresses from a custom source, such as a service registry. For static lists, files and DNS, use
 * {@link HearsayBuilder#discovery(String...)} instead.
 * <p>
 * Lookups run one at a time outside the engine's duty cycle, and may block. A blocked lookup delays the launch by at
 * most half a second and does not affect other sources. A failed lookup is retried within five seconds.
 */
@FunctionalInterface
public interface Discovery
{
    /**
     * Looks up the addresses of the cluster's nodes. The returned addresses may include the local node. An invalid
     * address is counted, reported once and ignored.
     *
     * @return IP address literals in the form <code>10.0.0.5:7400</code> or <code>[fd00::5]:7400</code>. An address
     *     without a port has the port 7400.
     * @throws Exception if the lookup fails. The engine reports the failure and keeps using the previous addresses.
     */
    Collection<String> addresses() throws Exception;

    /**
     * Returns the interval between lookups. The default is one second.
     *
     * @return the interval in nanoseconds, or 0 if the addresses never change.
     */
    default long refreshIntervalNs()
    {
        return TimeUnit.SECONDS.toNanos(1);
    }
}
