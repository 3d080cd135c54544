package io.hearsay;

import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * Finds the cluster's nodes in a registry of your own. For lists, files and DNS there is
 * {@link GossipEngine.Context#discovery(String...)}. Called by one thread at a time, not the engine's; may block.
 * A call that blocks delays the launch by at most half a second and does not affect other sources. A call that throws
 * is retried within five seconds.
 */
@FunctionalInterface
public interface Discovery
{
    /**
     * The addresses of the cluster, <code>host:port</code> or <code>[v6]:port</code> with a literal as host. This
     * node's own may be among them; an invalid one is counted, reported once and skipped.
     *
     * @throws Exception if nothing could be found out: counts as a failure, is reported, and the last answer stands.
     */
    Collection<String> addresses() throws Exception;

    /** How often to ask again, every second by default; 0 if the answer never changes. */
    default long refreshIntervalNs()
    {
        return TimeUnit.SECONDS.toNanos(1);
    }
}
