package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Answer with the addresses of one family, when the lookup of the other failed. Some name servers fail for every AAAA.
 */
final class PartialResult extends IOException
{
    private static final long serialVersionUID = 1L;

    private final InetAddress[] found;
    private final Class<? extends InetAddress> lacking;

    PartialResult(final InetAddress[] found, final Class<? extends InetAddress> lacking, final IOException cause)
    {
        super(cause.getMessage(), cause);
        this.found = found.clone();
        this.lacking = lacking;
    }

    /** The addresses found, and the last known ones of the lacking family. */
    InetAddress[] completedBy(final InetAddress[] before)
    {
        final List<InetAddress> all = new ArrayList<>(List.of(found));
        if (before != null)
        {
            Arrays.stream(before).filter(lacking::isInstance).forEach(all::add);
        }
        return all.toArray(new InetAddress[0]);
    }
}
