package io.hearsay.internal.simnet.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import org.agrona.collections.IntHashSet;

/**
 * Provides the discovery result of a {@link SimulatedCluster}: the addresses of all nodes that are not hidden, plus any
 * extra addresses. All nodes share one result array.
 */
final class SimulatedDiscovery
{
    private final IntHashSet hidden = new IntHashSet();
    private final List<String> others = new ArrayList<>();

    void hide(final int index)
    {
        hidden.add(index);
    }

    void show(final int index)
    {
        hidden.remove(index);
    }

    void others(final String... addresses)
    {
        others.clear();
        others.addAll(Arrays.asList(addresses));
    }

    /** Sends the current discovery result to every running node. */
    void publishTo(final List<SimulatedNode> nodes)
    {
        final String[] addresses = Stream.concat(
            nodes.stream().filter((node) -> !hidden.contains(node.index())).map(SimulatedNode::address),
            others.stream()).toArray(String[]::new);
        for (final SimulatedNode node : nodes)
        {
            if (node.isRunning())
            {
                node.discover(addresses);
            }
        }
    }
}
