package io.hearsay.perf.link;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

class FaultyMemberRigTest
{
    private static final long MS = 1_000_000;

    @Test
    void shouldCountLateMessagesForLatencyButNotForThroughput()
    {
        final Phase phase = new Phase(1, 5, MS);
        final long[] latenciesNs = {0, 0, MS, 9 * MS, 8 * MS, 20 * MS};

        assertEquals(1, phase.latencyMs(latenciesNs, 50));
        assertEquals(9, phase.latencyMs(latenciesNs, 100));
        assertEquals(2.5, phase.megabytesPerSecond(latenciesNs, 5_000));
        assertEquals(0, phase.lost(latenciesNs));
    }

    @Test
    void shouldCountSkippedAndOutstandingMessagesAsLost()
    {
        final Phase phase = new Phase(0, 4, MS);
        final long[] latenciesNs = {0, DeliveryLog.LOST, 0};

        assertEquals(2, phase.lost(latenciesNs));
        assertEquals(Double.POSITIVE_INFINITY, phase.latencyMs(latenciesNs, 99));
    }

    @Test
    void shouldPlotMediansAndMarkLostMessagesAndUnknownValues()
    {
        final String svg = FaultyMemberChart.plot(
            List.of(crash("a", 10), crash("b", Double.POSITIVE_INFINITY), crash("a", 350), crash("a", 70)), "Title");

        List.of(">70<", "width='70'", ">∞<", "width='350'", ">–<")
            .forEach((expected) -> assertTrue(svg.contains(expected), expected + " is missing from " + svg));
    }

    private static Row crash(final String system, final double maxMs)
    {
        return new Row().of("system", system).of("fault", "crash")
            .metric("max ms", maxMs).metric("MB/s", 5).metric("faulty lost", Double.NaN);
    }

    @Test
    @Tag("ci")
    @Tag("long")
    void shouldMeasureEveryFault() throws IOException
    {
        final Optional<String> unavailableReason = ShapedNetwork.unavailableReason();
        assumeTrue(unavailableReason.isEmpty(), unavailableReason::get);
        final Map<String, String> options =
            Map.of("systems", "hearsay", "rounds", "1", "warmup", "0", "seconds", "1", "thinSeconds", "1");
        final Results results = new Results();

        new FaultyMemberRig().run(
            new RigOptions(options::get), results, new PrintStream(OutputStream.nullOutputStream()));

        assertEquals(
            List.of("none", "pause", "thin link", "crash"),
            results.rows().stream().map((row) -> row.parameter("fault")).toList());
        results.rows().forEach((row) -> assertEquals(0, row.metric("healthy lost"), row::toString));
    }
}
