package io.hearsay.system.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.Receipt;
import io.hearsay.Topic;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.test.TestCluster.ANY;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks receipts and delays on paths that lose datagrams for a long time. All times are virtual. */
@Tag("ci")
class ImpairedPathTest
{
    @Test
    void shouldConfirmWritesWithoutMemberThatReceivesNothing()
    {
        TestCluster.test(3, cluster ->
        {
            final Hearsay a = join(cluster, "a");
            join(cluster, "b");
            join(cluster, "c");
            cluster.run(ofSeconds(5));
            cluster.loss(ANY, "c", 1);
            cluster.run(ofSeconds(15));

            final List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
            for (int i = 0; i < 60; i++)
            {
                receipts.add(a.table("limits").put("EURUSD", Integer.toString(i)));
                cluster.run(ofSeconds(1));
            }

            receipts.forEach(receipt -> assertEquals(2, receipt.join().memberCount()));
            assertTrue(a.member("c").isEmpty(), "A member that receives nothing must be declared failed.");
        });
    }

    @ParameterizedTest
    @CsvSource({"*, c", "c, *"})
    void shouldDeliverEveryMessageAfterALinkHasFailedInOneDirection(final String from, final String to)
    {
        TestCluster.test(3, cluster ->
        {
            final List<Hearsay> nodes = Stream.of("a", "b", "c").map(name -> join(cluster, name)).toList();
            final List<String> received = new ArrayList<>();
            nodes.forEach(node -> node.topic("ticks").subscribe(tick -> received.add(tick.value())));
            cluster.run(ofSeconds(5));

            cluster.loss(from, to, 1);
            for (int i = 0; i < 40 * 20; i++)
            {
                nodes.forEach(node -> node.topic("ticks").publish("tick"));
                cluster.run(ofMillis(50));
            }
            cluster.loss(from, to, 0);
            cluster.run(ofSeconds(15));

            assertEquals(3 * 3 * 40 * 20, received.size());
        });
    }

    @Test
    void shouldKeepStreamCurrentDuringRandomLossOnLongPath()
    {
        TestCluster.test(2, cluster ->
        {
            cluster.delay(ofMillis(125));
            final Topic<String> ticks = join(cluster, "near").topic("ticks");
            final LongSummaryStatistics delaysMs = new LongSummaryStatistics();
            join(cluster, "far").topic("ticks")
                .subscribe(tick -> delaysMs.accept(cluster.clock().millis() - Long.parseLong(tick.value().strip())));
            cluster.run(ofSeconds(6));

            publish(cluster, ticks, 5);
            cluster.loss(0.05);
            publish(cluster, ticks, 20);
            cluster.loss(0);
            cluster.run(ofSeconds(30));

            assertEquals(25_000, delaysMs.getCount());
            assertTrue(delaysMs.getMax() <= 3_000, () -> "The slowest message took " + delaysMs.getMax() + " ms.");
        });
    }

    /** Publishes 1,000 messages of 200 bytes per second, each of which contains its time. */
    private static void publish(final TestCluster cluster, final Topic<String> topic, final int seconds)
    {
        for (int step = 0; step < 100 * seconds; step++)
        {
            final String tick = "%-200s".formatted(cluster.clock().millis());
            for (int i = 0; i < 10; i++)
            {
                topic.publish(tick);
            }
            cluster.run(ofMillis(10));
        }
    }

    private static Hearsay join(final TestCluster cluster, final String name)
    {
        return cluster.start(name, () -> Hearsay.builder().errorHandler(expected -> {}).build().start());
    }
}
