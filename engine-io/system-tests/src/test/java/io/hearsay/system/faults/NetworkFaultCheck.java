package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.hearsay.system.support.Link;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Checks on real processes that a lasting one-way failure or random loss does not stop the traffic. */
@Tag("long")
class NetworkFaultCheck
{
    /** The time within which the cluster must adapt to a fault, and recover from it. */
    private static final Duration GRACE = ofSeconds(15);
    private static final Link LONG_PATH = new Link(100, 250, 1_000);
    private static final int STREAM_RATE = 1_000;
    private static final int STREAM_LENGTH = 200;
    private static final Duration LOSS_DURATION = ofSeconds(20);
    private static final Duration MAX_STREAM_DELAY = ofSeconds(3);

    @TempDir
    private Path directory;
    private Deployment deployment;

    @BeforeEach
    void requireNamespaces()
    {
        final Optional<String> unavailableReason = Deployment.unavailableReason();
        assumeTrue(unavailableReason.isEmpty(), unavailableReason::get);
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(deployment);
    }

    @Test
    void shouldConfirmWritesWithoutMemberThatReceivesNothing() throws IOException
    {
        final List<NodeProcess> nodes = start(3, null);
        final NodeProcess a = nodes.get(0);
        final NodeProcess b = nodes.get(1);
        final NodeProcess deaf = nodes.get(2);
        a.call("probe small " + b);
        assertTrue(RealTime.await(() -> count(deaf, "message") > 0, FaultRun.TIMEOUT));

        final Faults.Active firewall =
            deployment.dropPackets("deaf", "ip daddr " + deployment.network().address(2) + " th dport 7400");
        try (firewall)
        {
            RealTime.pass(GRACE);
            final long sentCount = count(b, "message");
            assertTrue(
                RealTime.await(() -> count(a, "receipt") > sentCount, ofSeconds(3)),
                () -> "Only " + count(a, "receipt") + " of " + sentCount + " messages were confirmed.");
            assertNotEquals("[]", deaf.call("probe notices"));
        }

        final long sentCount = count(b, "message");
        assertTrue(
            RealTime.await(() -> count(deaf, "message") > sentCount && isNormal(nodes), GRACE),
            () -> nodes.stream().map(node -> node.call("state") + node.call("probe notices")).toList().toString());
        nodes.forEach(node -> assertEquals("0 []", node.call("probe failures")));
    }

    @Test
    void shouldKeepStreamCurrentDuringRandomLossOnLongPath() throws IOException
    {
        assumeTrue("udp".equals(Deployment.TRANSPORT), "TCP's congestion control cannot carry the stream.");
        final List<NodeProcess> nodes = start(2, LONG_PATH);
        final NodeProcess far = nodes.get(1);
        nodes.get(0).call("probe timed " + STREAM_RATE + " " + STREAM_LENGTH);
        assertTrue(RealTime.await(() -> count(far, "stream") > 5 * STREAM_RATE, FaultRun.TIMEOUT));

        far.call("probe reset stream");
        final Faults.Active loss = deployment.dropPackets("loss", "numgen random mod 100 < 5");
        try (loss)
        {
            RealTime.pass(LOSS_DURATION);
            final String figures = far.call("probe stream");
            deployment.log("count, and the median, p99 and maximum delay in ms: " + figures);

            // The count reveals a backlog whose messages have not arrived, and therefore have no delay yet.
            final String[] words = figures.split(" ");
            final long minCount = LOSS_DURATION.minus(MAX_STREAM_DELAY).toSeconds() * STREAM_RATE;
            assertTrue(Long.parseLong(words[0]) >= minCount, figures);
            assertTrue(Long.parseLong(words[3]) <= MAX_STREAM_DELAY.toMillis(), figures);
        }
        nodes.forEach(node -> assertEquals("0 []", node.call("probe failures")));
    }

    private List<NodeProcess> start(final int size, final Link zoneLink) throws IOException
    {
        deployment = new Deployment(directory, false, System.out, zoneLink);
        deployment.prepare();
        final List<NodeProcess> nodes = new ArrayList<>();
        for (int host = 0; host < size; host++)
        {
            nodes.add(deployment.start(host));
        }
        assertTrue(RealTime.await(() -> isNormal(nodes), FaultRun.TIMEOUT));
        nodes.forEach(node -> node.call("probe listen"));
        return nodes;
    }

    private static boolean isNormal(final List<NodeProcess> nodes)
    {
        return nodes.stream().allMatch(node ->
            node.call("state").startsWith("RUNNING [], " + nodes.size()) && node.call("probe notices").equals("[]"));
    }

    private static long count(final NodeProcess node, final String kind)
    {
        return Long.parseLong(node.call("probe " + kind).split(" ")[0]);
    }
}
