package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;

/** Lookup of host names. Any thread; blocks. */
@FunctionalInterface
interface NameLookup
{
    /** All addresses of a host, at least one. A {@link PartialResult} is thrown if the lookup of one family failed. */
    InetAddress[] lookUp(String name) throws IOException;
}
