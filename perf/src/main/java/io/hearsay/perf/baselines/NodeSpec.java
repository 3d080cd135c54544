package io.hearsay.perf.baselines;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/**
 * The configuration of a node that has its own process and threads.
 *
 * @param index the position of this node's address in the list.
 * @param addresses the known addresses. The first is the seed, which starts first. For Aeron, it is the publisher.
 * @param isReceiver true if the node receives messages.
 * @param zone the zone, which only Hearsay uses.
 * @param directory a directory that all nodes share, or null if the product needs none.
 */
public record NodeSpec(int index, List<InetSocketAddress> addresses, boolean isReceiver, String zone, Path directory)
{
    /** Returns the address of this node. */
    public InetSocketAddress address()
    {
        return addresses.get(index);
    }

    /** Returns the address of the seed. */
    public InetSocketAddress seed()
    {
        return addresses.get(0);
    }

    static String text(final InetSocketAddress address)
    {
        return address.getHostString() + ':' + address.getPort();
    }
}
