package io.hearsay.perf.rig;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Placement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LoadPlanTest
{
    private final PrintStream out = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    private final Results results = new Results();

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "hearsay, OCB 8192, 3, 1",
        "aeron-mdc, MTU 8192, 2, 2",
        "nio, 8192, 3, 2"})
    void shouldMeasureInChildProcesses(
        final String system, final String variant, final String nodes, final int publishers)
    {
        final Map<String, String> options = new HashMap<>(Map.of(
            "systems", system, "variants", variant, "nodes", nodes, "publishers", Integer.toString(publishers),
            "rates", "0,200", "seconds", "1", "warmup", "0", "patience", "20000", "capacity", "200"));
        options.putAll(Map.of("idle", "backoff", "jvm", "-Xms32m,-Xmx256m"));

        new HeadToHeadRig().run(new RigOptions(options::get), results, out);

        assertEquals(List.of("max", 200), results.rows().stream().map((row) -> row.parameters().get("rate")).toList());
        for (final Row row : results.rows())
        {
            assertEquals(0, row.metric(LoadResult.LOST), row::toString);
            assertEquals(0, row.metric(LoadResult.DUPLICATES), row::toString);
            assertTrue(row.metric(LoadResult.THROUGHPUT) > 0, row::toString);
            assertTrue(row.metric(LoadResult.MEDIAN) > 0, row::toString);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({
        "carrier-pigeon, grey, 1, Unknown system carrier-pigeon",
        "nio, 8192, 1073741824, The child JVM exited unexpectedly"})
    void shouldReportAClusterThatFails(
        final String system, final String variant, final int capacity, final String error)
    {
        final LoadSpec spec =
            new LoadSpec(system, variant, 2, 1, 64, Placement.ALL, IdleMode.BACKOFF, capacity);

        new LoadPlan(List.of(0), 1, 0, 1, List.of("-Xms16m", "-Xmx32m")).run(spec, 1, results, out);

        assertEquals(1, results.rows().size());
        final String text = results.rows().get(0).parameters().get(LoadPlan.ERROR).toString();
        assertTrue(text.contains(error), text);
    }

    @Test
    void shouldInterleaveSystems()
    {
        final List<LoadSpec> specs = HeadToHeadRig.specs(new RigOptions(Map.of(
            "systems", "hearsay,nio", "variants", "OCB 8192 journal,8192", "nodes", "3,8", "sizes", "64,1024")::get));

        assertEquals(2 * 2 * 2, specs.size());
        assertEquals("OCB 8192 journal", specs.get(0).variant());
        assertEquals("nio", specs.get(1).system());
        assertEquals(1_024, specs.get(2).size());
        assertEquals(8, specs.get(4).nodes());
        assertEquals(Placement.APP_ENGINES, specs.get(0).placement());
    }
}
