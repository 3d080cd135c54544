package io.hearsay.perf.baselines;

import java.io.Serializable;

/**
 * The configuration of a benchmark cluster.
 *
 * @param system the name of a system in {@link Baselines}.
 * @param variant the system-specific configuration.
 * @param nodes the number of nodes.
 * @param publishers the number of publishing nodes, starting at node 0.
 * @param size the message length in bytes.
 * @param placement the assignment of applications and engines to threads.
 * @param idleMode the idle strategy of the benchmark threads.
 * @param capacity the maximum number of messages per publisher and measurement.
 */
public record LoadSpec(
    String system,
    String variant,
    int nodes,
    int publishers,
    int size,
    Placement placement,
    IdleMode idleMode,
    int capacity) implements Serializable
{
    /** The minimum message length in bytes, which is the length of the benchmark header. */
    public static final int MIN_SIZE = 16;

    /** The maximum number of publishers that the benchmark header can identify. */
    public static final int MAX_PUBLISHERS = 1 << 8;

    public LoadSpec
    {
        require("nodes", nodes, 2, 1_024);
        require("publishers", publishers, 1, Math.min(nodes, MAX_PUBLISHERS));
        require("size", size, MIN_SIZE, 1 << 20);
        require("capacity", capacity, 1, 1 << 30);
    }

    private static void require(final String name, final int value, final int min, final int max)
    {
        if (value < min || value > max)
        {
            throw new IllegalArgumentException(
                "Invalid option " + name + '=' + value + ". Use a value from " + min + " to " + max + ".");
        }
    }
}
