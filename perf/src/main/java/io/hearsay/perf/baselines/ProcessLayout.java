package io.hearsay.perf.baselines;

import java.io.Serializable;

/**
 * The part of a cluster that is in this process, and where to find the rest.
 *
 * @param node      the only node here, or {@link #ALL_NODES}.
 * @param ports     UDP ports of all nodes; empty if all nodes are here and find free ports themselves.
 * @param directory shared by all processes of the cluster; null if there is one process.
 */
public record ProcessLayout(int node, int[] ports, String directory) implements Serializable
{
    /** In place of a node: all are here. */
    public static final int ALL_NODES = -1;

    /** All nodes are in this process. */
    public static final ProcessLayout ONE_PROCESS = new ProcessLayout(ALL_NODES, new int[0], null);

    /** Whether all nodes are in this process. */
    public boolean isOneProcess()
    {
        return node == ALL_NODES;
    }

    /** Whether a node is in this process. */
    public boolean has(final int number)
    {
        return isOneProcess() || number == node;
    }

    /** The port of a node, 0 for any free one. */
    public int port(final int number)
    {
        return isOneProcess() ? 0 : ports[number];
    }
}
