package io.hearsay.internal.simnet.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import org.agrona.collections.IntHashSet;

/**
 * What the discovery of a {@link SimulatedCluster} tells its nodes: the addresses of all nodes that did not leave it,
 * in one array that all share, and others besides.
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

    /**
     * Tell each running node what there is now.
     */
    void tell(final List<SimulatedNode> nodes)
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
