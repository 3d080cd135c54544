package io.hearsay.perf.rig;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Placement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that each benchmarked system delivers every message exactly once, at maximum throughput and at a fixed rate.
 */
@Tag("long")
class LoadDriverTest
{
    private static final int UNTHROTTLED_COUNT = 500;
    private static final int PACED_COUNT = 100;
    private static final long DRAIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);

    @ParameterizedTest
    @CsvSource({
        "hearsay, OCB 8192, APP_ENGINES, 1, 64",
        "hearsay, OCB 8192 signed, APP_ENGINES, 1, 64",
        "hearsay, OCB 1408, PUBLISHER_OTHERS, 1, 1024",
        "hearsay, OCB 1408 journal, ALL, 3, 16",
        "aeron-mdc, MTU 1408, APP_ENGINES, 2, 3000",
        "aeron-mdc, MTU 8192 each, PUBLISHER_OTHERS, 1, 64",
        "nio, 8192, APP_ENGINES, 1, 64",
        "nio, 1408, ALL, 2, 1024"})
    void shouldAccountForEveryMessage(
        final String system, final String variant, final Placement placement, final int publishers, final int size)
    {
        final LoadSpec spec = new LoadSpec(
            system, variant, 3, publishers, size, placement, IdleMode.BACKOFF, UNTHROTTLED_COUNT);
        try (LoadDriver driver = new LoadDriver(spec, null))
        {
            // Publishing at maximum throughput stops when the message limit is reached.
            final long unthrottledNs = driver.prepare(1, Pacing.UNTHROTTLED);
            requireAll(driver, unthrottledNs, DRAIN_TIMEOUT_NS, UNTHROTTLED_COUNT);
            final long pacedNs = driver.prepare(2, 10 * PACED_COUNT);
            requireAll(driver, pacedNs, TimeUnit.MILLISECONDS.toNanos(100), PACED_COUNT);
        }
    }

    private static void requireAll(final LoadDriver driver, final long startNs, final long durationNs, final long count)
    {
        final long[] offered = driver.publish(startNs, durationNs, Arrivals.FIXED, 0);
        assertTrue(Arrays.stream(offered).allMatch((each) -> each == count), Arrays.toString(offered));
        driver.drain(DRAIN_TIMEOUT_NS, offered);
        final Row row = new Row();
        driver.result(offered).addTo(row, 3, offered, startNs);
        assertEquals(0, row.metric(LoadResult.LOST), row::toString);
        assertEquals(0, row.metric(LoadResult.DUPLICATES), row::toString);
        assertTrue(row.metric(LoadResult.THROUGHPUT) > 0, row::toString);
    }
}
