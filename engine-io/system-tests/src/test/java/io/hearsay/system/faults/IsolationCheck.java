package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.hearsay.internal.core.counters.LimitCause;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Checks on real processes that one faulty member does not delay the others. A publishes a bulk topic, and exchanges
 * small messages, table writes, cache invalidations and requests with B. Only C is faulty.
 */
@Tag("long")
class IsolationCheck
{
    private static final Duration DURATION = ofSeconds(10);
    private static final long MAX_DELAY_MS = 1_000;
    /** A receipt also waits for the backlog of a member that stays overloaded. */
    private static final long MAX_RECEIPT_DELAY_MS = 1_500;
    /** A publisher whose share of the log is full waits 1 s for a paused member, and then sends its queue. */
    private static final long MAX_FULL_LOG_DELAY_MS = 1_500;

    /** The positions of the delays among the figures of a probe. */
    private static final int MEDIAN = 1;
    private static final int MAXIMUM = 3;

    private Deployment deployment;
    private NodeProcess a;
    private NodeProcess b;
    private NodeProcess c;

    @BeforeEach
    void createHosts(@TempDir final Path directory) throws IOException
    {
        final Optional<String> unavailableReason = Deployment.unavailableReason();
        assumeTrue(unavailableReason.isEmpty(), unavailableReason::get);
        deployment = new Deployment(directory, false, System.out);
        deployment.prepare();
    }

    @AfterEach
    void close()
    {
        CloseHelper.close(deployment);
    }

    @Test
    void shouldIsolateASlowListener() throws IOException
    {
        start();
        c.call("probe slow 1500");
        load(4_000, 1_000);
        RealTime.pass(DURATION);
        assertLimited(LimitCause.LISTENER);
        assertEquals("0 []", c.call("probe failures"));
        assertIsolated();
    }

    @Test
    void shouldIsolateAMemberBehindAThinLink() throws IOException
    {
        start();
        deployment.network().limitRate(2, 5);
        load(4_000, 1_000);
        RealTime.pass(DURATION);
        assertLimited(LimitCause.LINK);
        assertIsolated();
        assertReceiptsBelow(MAXIMUM, MAX_RECEIPT_DELAY_MS);
    }

    @Test
    void shouldIsolateAMemberAtItsCpuLimit() throws IOException
    {
        start();
        load(2_000, 1_000);
        RealTime.pass(ofSeconds(3)); // An interpreted node with 2% of a core could not even process the small traffic.
        final Faults.Active limit = c.limitCpu();
        try (limit)
        {
            // The limit begins like a pause, in which the publisher must continue at its previous rate.
            RealTime.pass(ofSeconds(3));
            a.call("probe reset receipt");
            RealTime.pass(DURATION);
            assertIsolated();
            // The longest delay depends on how many of its 4 ms turns the member spends waiting for a core.
            assertReceiptsBelow(MEDIAN, MAX_DELAY_MS);
        }
    }

    @Test
    void shouldIsolateRequestsToAKilledMember() throws IOException
    {
        start();
        load(100, 1_000);
        a.call("probe requests " + c);
        RealTime.pass(ofSeconds(1));
        c.kill();
        RealTime.pass(DURATION);
        assertIsolated();
    }

    @Test
    void shouldIsolateABulkTopicThatFillsTheUplink() throws IOException
    {
        start();
        deployment.network().limitRate(0, 20);
        load(100_000, 1_000);
        RealTime.pass(DURATION);
        assertLimited(LimitCause.LINK);
        assertIsolated();
    }

    @Test
    void shouldIsolateAPausedAndFlappingMember() throws IOException
    {
        start();
        load(2_000, 1_000);
        for (final int seconds : List.of(7, 2, 6))
        {
            RealTime.pass(ofSeconds(1));
            c.pause(ofSeconds(seconds));
        }
        RealTime.pass(ofSeconds(2));
        // The first pause leaves a backlog of 14 MB, and the member may pause again before it has fetched that.
        assertIsolated(MAX_FULL_LOG_DELAY_MS);
    }

    @Test
    void shouldIsolateAMemberWithAFullTable() throws IOException
    {
        start("-Dhearsay.tableLength=256k");
        load(100, 1_000);
        a.call("probe fill");
        RealTime.pass(DURATION);
        assertEquals(1, c.number("counter table-degraded"));
        assertIsolated();
    }

    @Test
    void shouldIsolateAMemberWithAFullDisk() throws IOException
    {
        start("-Dhearsay.journal=/dev/shm/journal");
        deployment.network().host(2).run("for i in 1 2 3 4 5; do mount -o remount,size=$(df --output=used -k " +
            "/dev/shm | tail -1 | tr -d ' ')k /dev/shm && exit; done; exit 1");
        load(600, 16_000);
        assertTrue(RealTime.await(() -> c.number("counter journal-skipped") > 0, FaultRun.TIMEOUT));
        RealTime.pass(DURATION);
        assertIsolated();
    }

    private void start(final String... optionsOfC) throws IOException
    {
        a = deployment.start(0);
        b = deployment.start(1);
        c = deployment.start(2, optionsOfC);
        for (final NodeProcess node : List.of(a, b, c))
        {
            assertTrue(RealTime.await(() -> node.call("state").startsWith("RUNNING [], 3"), FaultRun.TIMEOUT));
            node.call("probe listen");
        }
    }

    private void load(final int bulkRate, final int bulkLength)
    {
        a.call("probe small " + b);
        a.call("probe bulk " + bulkRate + " " + bulkLength);
    }

    /** The gauge shows a shortage of CPU time instead while the machine is briefly saturated. */
    private void assertLimited(final LimitCause cause)
    {
        assertTrue(
            RealTime.await(() -> LimitCause.of(a.number("probe limit")) == cause, DURATION),
            () -> "Expected the limit " + cause + ", but the notices are " + a.call("probe notices"));
    }

    private void assertReceiptsBelow(final int figure, final long maxDelayMs)
    {
        final String figures = a.call("probe receipt");
        deployment.log("count, and the median, p99 and maximum delay of receipts in ms: " + figures);
        assertTrue(isBelow(figures, figure, maxDelayMs), figures);
    }

    private static boolean isBelow(final String figures, final int figure, final long maxDelayMs)
    {
        final String[] words = figures.split(" ");
        return Long.parseLong(words[0]) > 100 && Long.parseLong(words[figure]) < maxDelayMs;
    }

    private void assertIsolated()
    {
        assertIsolated(MAX_DELAY_MS);
    }

    private void assertIsolated(final long maxBroadcastDelayMs)
    {
        deployment.log("B received " + b.call("probe received") + " bulk messages");
        final Map<String, String> delays = new TreeMap<>(Map.of("request", a.call("probe request")));
        Stream.of("message", "put", "invalidation").forEach(kind -> delays.put(kind, b.call("probe " + kind)));
        deployment.log("count, and the median, p99 and maximum delay in ms: " + delays);

        assertEquals("0 []", a.call("probe failures"));
        assertEquals("0 []", b.call("probe failures"));
        delays.forEach((kind, figures) -> assertTrue(
            isBelow(figures, MAXIMUM, kind.equals("request") ? MAX_DELAY_MS : maxBroadcastDelayMs), delays::toString));
    }
}
