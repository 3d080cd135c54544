package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;

/**
 * Resolves host names. Implementations must be thread-safe and may block.
 */
@FunctionalInterface
interface NameLookup
{
    /**
     * Returns all addresses of a host. The result is never empty.
     *
     * @throws PartialResult if the lookup succeeded for only one address family.
     */
    InetAddress[] lookUp(String name) throws IOException;
}
