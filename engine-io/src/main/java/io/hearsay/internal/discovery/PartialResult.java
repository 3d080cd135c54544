package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Thrown when a DNS lookup succeeds for only one of IPv4 and IPv6, as happens with servers that fail every AAAA query.
 * The exception carries the addresses that were found.
 */
final class PartialResult extends IOException
{
    private static final long serialVersionUID = 1L;

    private final InetAddress[] found;
    private final Class<? extends InetAddress> failedFamily;

    PartialResult(final InetAddress[] found, final Class<? extends InetAddress> failedFamily, final IOException cause)
    {
        super(cause.getMessage(), cause);
        this.found = found.clone();
        this.failedFamily = failedFamily;
    }

    /**
     * Completes the result of a DNS lookup that failed for one address family (IPv4 or IPv6). Returns the newly found
     * addresses, plus the failed family's addresses from the earlier result {@code before}.
     */
    InetAddress[] mergeWith(final InetAddress[] before)
    {
        final List<InetAddress> all = new ArrayList<>(List.of(found));
        if (before != null)
        {
            Arrays.stream(before).filter(failedFamily::isInstance).forEach(all::add);
        }
        return all.toArray(new InetAddress[0]);
    }
}
