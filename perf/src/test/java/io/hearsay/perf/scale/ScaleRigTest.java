package io.hearsay.perf.scale;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("long")
class ScaleRigTest
{
    /** The rates are in virtual time. Mistaking a busy relay or a repair for a slow member halves them under loss. */
    @Test
    void shouldKeepRelayedThroughputWithSeveralPublishersAndRandomLoss()
    {
        final Results results = new Results();

        new ScaleRig().run(
            new RigOptions(Map.of("nodes", "32", "megabytes", "16", "cycleUs", "50")::get),
            results,
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));

        final double meanRate = results.rows().stream()
            .mapToDouble((row) -> row.metric("MB/s")).filter((rate) -> rate > 0).average().orElseThrow();
        assertTrue(meanRate > 65, results.rows()::toString);
    }

    @Test
    void shouldMeasureEachPhaseOfAGrowingCluster() throws IOException
    {
        final Results results = new Results();

        new GrowthRig().run(
            new RigOptions(Map.of("nodes", "10", "seconds", "1")::get),
            results,
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));

        assertEquals(3, results.rows().size());
        final double datagrams = results.rows().get(1).metric("datagrams per node");
        assertTrue(datagrams >= 2 * 9 && datagrams <= 5 * 9, "Each peer needs a push and an ACK: " + datagrams);
    }

    @Test
    void shouldMeasureThroughputAndMembership()
    {
        final Results results = new Results();

        new ScaleRig().run(
            new RigOptions(Map.of("nodes", "8", "zones", "1,2", "loss", "0", "megabytes", "1")::get),
            results,
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));

        final List<Row> throughput = results.rows().stream().filter((row) -> row.metric("MB/s") > 0).toList();
        assertEquals(2 * 2, throughput.size());
        for (final Row row : throughput)
        {
            assertTrue(row.metric("copies") >= 1 && row.metric("copies") <= 1.2, row::toString);
        }
        for (final Row row : throughput.subList(2, 4))
        {
            final double copies = row.metric("copies per remote zone");
            assertTrue(copies >= 1 && copies <= 1.2, row::toString);
        }
        assertEquals(2, results.rows().stream().filter((row) -> row.metric("detection s") > 0).count());
    }
}
