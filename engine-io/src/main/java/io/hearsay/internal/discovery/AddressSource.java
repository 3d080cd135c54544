package io.hearsay.internal.discovery;

import java.util.Collection;
import java.util.function.Consumer;

import org.agrona.ErrorHandler;

/** Finds the addresses of the cluster's nodes. Any thread except the agent's may call it; it may block. */
public interface AddressSource
{
    /**
     * Returns the raw addresses of the cluster, {@code host:port} or {@code [v6]:port}. This node's own may be among
     * them. Each is validated; an invalid one is counted, reported once and skipped.
     *
     * @param errorHandler told what could not be found out although the rest is known, or an earlier answer stands.
     *     Each call counts as a failure. Not used after this method returns.
     * @throws RuntimeException if nothing could be found out: counts as a failure, and the last answer stands.
     */
    String[] addresses(ErrorHandler errorHandler);

    /**
     * Works like {@link #addresses(ErrorHandler)}, but may pass addresses to <code>partialResults</code> before it
     * blocks to look up the remaining ones.
     */
    default String[] addresses(final ErrorHandler errorHandler, final Consumer<Collection<String>> partialResults)
    {
        return addresses(errorHandler);
    }

    /** Returns false if a lookup always returns immediately. */
    default boolean mayBlock()
    {
        return true;
    }

    /** How often to ask again, or 0 if the answer never changes. */
    default long refreshIntervalNs()
    {
        return 0;
    }
}
