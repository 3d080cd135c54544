package io.hearsay.internal.simnet.cluster;

import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;

/** Gives a node a second address, like a multi-homed host that always replies from its primary address. */
public final class SecondAddress
{
    public static final String ADDRESS = "192.168.0.1:7400";

    private SecondAddress()
    {
    }

    /** Routes {@link #ADDRESS} to a node. Replaces the network's filter. */
    public static void assign(final SimulatedNode node)
    {
        node.network().filter((from, to, packet) ->
        {
            if (to.equals(ADDRESS))
            {
                node.network().inject(from, node.address(), packet);
            }
            return !to.equals(ADDRESS);
        });
    }

    /** Returns the number of peer rows in a node's status. */
    public static long listedPeers(final SimulatedNode node)
    {
        final CounterTable peers = node.agent().state().counters.table(CounterScope.PEER);
        return IntStream.range(0, peers.rowCount()).filter(peers::isAllocated).count();
    }
}
