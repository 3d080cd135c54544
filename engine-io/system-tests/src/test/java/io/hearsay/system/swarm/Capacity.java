package io.hearsay.system.swarm;

import java.util.function.IntUnaryOperator;

/** The configurable bounded structures, each with a size that just suffices for a fault-free cluster of n nodes. */
enum Capacity
{
    LOG("logLength", n -> n <= 100 ? 256 << 10 : 1 << 20),
    TABLE("tableLength", n -> n <= 16 ? 256 << 10 : 512 << 10),
    PUBLICATION_RING("publicationRingLength", n -> 64 << 10),
    DELIVERY_RING("deliveryRingLength", n -> 64 << 10),
    ORIGINS("maxOrigins", n -> 3 * n + 4),
    PEERS("maxPeers", n -> n + 8),
    SENDERS("maxSenders", n -> 2 * n + 16),
    STATUS_ROWS("statusRows", n -> n + 2),
    CLIENTS("maxClients", n -> 4);

    private final String option;
    private final IntUnaryOperator limit;

    Capacity(final String option, final IntUnaryOperator limit)
    {
        this.option = option;
        this.limit = limit;
    }

    void shrink(final Cluster cluster, final int size)
    {
        cluster.option(option, limit.applyAsInt(size));
    }

    boolean isShrunk(final Cluster cluster)
    {
        return cluster.hasOption(option);
    }
}
