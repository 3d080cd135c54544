package io.hearsay.perf.rig;

import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

import io.hearsay.perf.baselines.LoadSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RegressionRigTest
{
    private static final Build BASELINE = new Build("A", List.of());
    private static final Build CANDIDATE = new Build("B", List.of());
    private static final String PREFIX = "round 1 hearsay   OCB 8192 3 nodes   64 B     0/s:   ";
    private static final String VALID = PREFIX + "2.9900 M/s, p50 9.0 us, 660 ns of 1.98 CPUs, 0.0 B, lost 0, dup 0\n";

    @Test
    void shouldAlternateOrderAndCompareMedians() throws IOException
    {
        final StringBuilder order = new StringBuilder();
        final Iterator<Double> values = List.of(4.0, 3.0, 90.0, 5.0, 1.0, 2.0).iterator();
        final Comparison comparison = RegressionRig.alternate(3, BASELINE, CANDIDATE, build ->
        {
            order.append(build.label());
            return values.next();
        });

        assertEquals("ABBAAB", order.toString());
        assertEquals(0.75, comparison.ratio());
        assertTrue(comparison.summary().endsWith("consider more rounds."), comparison.summary());
    }

    @Test
    void shouldFailOnlyForRegressionAboveTenPercent()
    {
        compare(10, 20).requireNoRegression();
        compare(10, 9).requireNoRegression();
        assertEquals(
            "REGRESSION: working tree / baseline = 0.899 (ratio of medians, minimum 0.90)",
            assertThrows(IllegalStateException.class, compare(10, 8.99)::requireNoRegression).getMessage());
    }

    @Test
    void shouldAddRoundsOnlyWhileResultIsUncertain() throws IOException
    {
        final Iterator<Double> values = Stream.iterate(1.0, value -> 3 - value).iterator();

        final Comparison steady = RegressionRig.alternate(25, BASELINE, CANDIDATE, build -> 2);
        final Comparison noisy = RegressionRig.alternate(25, BASELINE, CANDIDATE, build -> values.next());

        assertEquals(5, steady.baseline().values().count());
        assertTrue(noisy.baseline().values().count() > 5);
    }

    @Test
    void shouldRejectZeroRounds()
    {
        assertThrows(IllegalArgumentException.class, () -> RegressionRig.alternate(0, BASELINE, CANDIDATE, build -> 1));
    }

    @Test
    void shouldUseMedianOfBurstsAfterWarmUp()
    {
        final String slow = VALID.replace("2.9900", "1.0000");
        final String fast = VALID.replace("2.9900", "9.0000");
        assertEquals(2.99, Comparison.parseThroughput(slow + slow + fast + VALID + slow, 2, 3));
    }

    @Test
    void shouldParseOutputOfOlderAndCurrentRigs()
    {
        assertEquals(2.99, Comparison.parseThroughput("header\n" + VALID + "| M/s |\n", 0, 1));

        final LoadSpec spec = HeadToHeadRig.specs(new RigOptions(name -> null)).get(0);
        final Row row =
            new Row().metric(LoadResult.THROUGHPUT, 2.1).metric(LoadResult.LOST, 0).metric(LoadResult.DUPLICATES, 0);
        assertEquals(2.1, Comparison.parseThroughput(LoadPlan.progress(spec, 1, Pacing.UNTHROTTLED, row), 0, 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "round 1 {system=hearsay, error=The child JVM exited unexpectedly.}",
        VALID + VALID,
        PREFIX + "0.0000 M/s, p50 9.0 us, lost 0, dup 0",
        PREFIX + "2.9900 M/s, p50 9.0 us, lost 3, dup 0",
        PREFIX + "2.9900 M/s, p50 9.0 us, lost 0, dup 1"})
    void shouldRejectInvalidMeasurement(final String output)
    {
        assertThrows(IllegalStateException.class, () -> Comparison.parseThroughput(output, 0, 1));
    }

    private static Comparison compare(final double baseline, final double candidate)
    {
        return new Comparison(
            new Samples(Collections.nCopies(5, baseline)), new Samples(Collections.nCopies(5, candidate)));
    }
}
