package io.hearsay.internal.discovery;

import java.util.function.Consumer;

import io.hearsay.internal.core.spi.SeedList;
import org.agrona.ErrorHandler;

/**
 * A source of seed addresses for the cluster. Lookups may block, so they must not run on the agent thread.
 */
public interface AddressSource
{
    /**
     * Returns seed addresses as {@code host:port} or {@code [v6]:port}. The result may include the local node. The
     * engine validates each address, and counts, reports and skips invalid addresses. The result also counts the
     * entries that have no address.
     *
     * @param errorHandler receives failures that still allow a partial or previous result to be returned. Each call
     *     counts as a discovery failure. The handler must not be used after this method returns.
     * @throws RuntimeException if the lookup fails completely. The engine then keeps the previous result.
     */
    SeedList lookUp(ErrorHandler errorHandler);

    /**
     * Returns seed addresses like {@link #lookUp(ErrorHandler)}. Before a blocking lookup, an incomplete result
     * may be passed to <code>partialResults</code>, so that the caller can use its addresses early.
     */
    default SeedList lookUp(final ErrorHandler errorHandler, final Consumer<SeedList> partialResults)
    {
        return lookUp(errorHandler);
    }

    /** Returns true if looking up the seed addresses can block, for example on DNS or file I/O. */
    default boolean mayBlock()
    {
        return true;
    }

    /** Returns the advice for a lookup that does not complete, as a sentence. */
    default String stallRemedy()
    {
        return "Check the DNS server, file system or registry.";
    }

    /** Returns the interval between lookups in nanoseconds, or 0 if the seed addresses never change. */
    default long refreshIntervalNs()
    {
        return 0;
    }

    /**
     * Returns true if lookups also register this node. Such a source is never interrupted, because an interrupt closes
     * the files of an embedded database.
     */
    default boolean registersNode()
    {
        return false;
    }

    /** Removes this node's registration after the last lookup. This method may block, but does not throw. */
    default void deregister()
    {
    }
}
