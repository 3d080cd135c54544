package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;

/**
 * Resolves host names. Implementations must be thread-safe and may block.
 */
@FunctionalInterface
interface NameLookup
{
    /** Returns all addresses of a host. The result is never empty. */
    InetAddress[] lookUp(String name) throws IOException;

    /**
     * Returns true if a DNS server confirms that a name does not exist. A failure of {@link #lookUp} does not show
     * that, because it can also be a failure of the network.
     *
     * @throws IOException if a DNS server that has to be queried fails or does not respond.
     */
    default boolean isNonexistent(final String name) throws IOException
    {
        return false;
    }
}
