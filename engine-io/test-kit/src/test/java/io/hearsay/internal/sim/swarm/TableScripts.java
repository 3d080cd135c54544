package io.hearsay.internal.sim.swarm;

import java.time.Duration;
import java.util.stream.IntStream;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Scripts that put the table guarantee at risk. */
final class TableScripts
{
    private TableScripts()
    {
    }

    /** One write with a wrong timestamp must not affect later writes to other keys. */
    static void futureDatedWrite(final Cluster cluster)
    {
        cluster.start(4).skewClock(1, ofMinutes(30), ofSeconds(5));
        cluster.run(ofSeconds(2));
        cluster.node(1).put("future", 100);
        cluster.run(ofSeconds(30));

        cluster.network().partition(ofSeconds(20), 1, 2);
        cluster.run(ofSeconds(7));
        cluster.node(1).put("key", 100);
        cluster.run(ofSeconds(2));
        cluster.node(0).put("key", 100);
    }

    static void bulkLoadBeyondCapacity(final Cluster cluster)
    {
        cluster.start(2).disrupt("the table is overloaded", Duration.ZERO);
        load(cluster.node(0), 4_000);
        cluster.node(0).publish(10, 100);
        cluster.run(ofSeconds(5));
        assertEquals(0, cluster.counter("publications-rejected"), "A put that the engine rejects fails other receipts");
    }

    static void readAfterWrite(final Cluster cluster)
    {
        cluster.start(2).node(0).put("key", 100);
    }

    static void tableOverflowsOnHealing(final Cluster cluster)
    {
        Capacity.TABLE.shrink(cluster, 4);
        cluster.start(4).network().partition(ofSeconds(10), 2, 3);
        cluster.run(ofSeconds(7));
        load(cluster.node(0), 55);
        load(cluster.node(2), 55);
        cluster.run(ofSeconds(10));
        cluster.kill(3); // Its replacement must become a member although every table is full.
    }

    private static void load(final Application node, final int count)
    {
        IntStream.range(0, count).forEach(i -> node.put(node + "-" + i, 1_000));
    }
}
