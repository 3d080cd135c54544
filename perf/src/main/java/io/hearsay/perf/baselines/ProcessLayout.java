package io.hearsay.perf.baselines;

import java.io.Serializable;

/**
 * Specifies which nodes of a benchmark cluster run in this process, and how to reach the other nodes.
 *
 * @param node the index of the only local node, or {@link #ALL_NODES}.
 * @param ports the UDP ports of all nodes, or an empty array if all nodes are local and use ephemeral ports.
 * @param directory a directory that all processes share, or null if there is only one process.
 */
public record ProcessLayout(int node, int[] ports, String directory) implements Serializable
{
    /** The node index which indicates that all nodes run in this process. */
    public static final int ALL_NODES = -1;

    /** The layout in which all nodes run in this process. */
    public static final ProcessLayout ONE_PROCESS = new ProcessLayout(ALL_NODES, new int[0], null);

    /** Returns true if all nodes run in this process. */
    public boolean isOneProcess()
    {
        return node == ALL_NODES;
    }

    /** Returns true if the node with the given index runs in this process. */
    public boolean isLocal(final int number)
    {
        return isOneProcess() || number == node;
    }

    /** Returns the UDP port of a node, or 0 for an ephemeral port. */
    public int port(final int number)
    {
        return isOneProcess() ? 0 : ports[number];
    }
}
