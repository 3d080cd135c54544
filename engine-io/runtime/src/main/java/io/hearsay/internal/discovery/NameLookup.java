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
}
