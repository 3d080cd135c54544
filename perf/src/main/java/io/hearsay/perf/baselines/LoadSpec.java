package io.hearsay.perf.baselines;

import java.io.Serializable;

/**
 * A cluster to be measured.
 *
 * @param system     name in {@link Baselines}.
 * @param variant    of the system.
 * @param nodes      in the cluster.
 * @param publishers among them: the first ones.
 * @param size       of a message in bytes.
 * @param placement  of the work on threads.
 * @param idling     of these threads.
 * @param capacity   most messages that a publisher may offer in one measurement.
 */
public record LoadSpec(
    String system,
    String variant,
    int nodes,
    int publishers,
    int size,
    Placement placement,
    IdleMode idling,
    int capacity) implements Serializable
{
    /** Shortest message: the rig writes a header of this length into each. */
    public static final int MIN_SIZE = 16;

    /** Most publishers. */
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
            throw new IllegalArgumentException(name + '=' + value + " is not in " + min + " … " + max);
        }
    }
}
