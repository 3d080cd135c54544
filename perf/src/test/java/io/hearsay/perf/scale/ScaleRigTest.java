package io.hearsay.perf.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.RigOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xml.sax.SAXException;

@Tag("long")
class ScaleRigTest
{
    private static final int NODES = 40;

    @TempDir
    Path directory;

    @Test
    void shouldMeasureEachClusterAndDrawAChart() throws IOException, ParserConfigurationException, SAXException
    {
        final Path chart = directory.resolve("chart.svg");
        final Results results = new Results();
        new ScaleRig().run(
            new RigOptions(Map.of("nodes", "20,40", "loss", "0,5", "runs", "2", "chart", chart.toString())::get),
            results,
            new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));

        assertEquals(2 * 2 * 2, results.rows().size());
        assertEquals(
            Dissemination.values().length,
            DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(chart.toFile())
                .getElementsByTagName("polyline").getLength());
    }

    @Test
    void shouldReachAllNodesDeterministically()
    {
        final BroadcastSimulation.Result one = run();
        final BroadcastSimulation.Result other = run();

        assertEquals(NODES - 1, one.reachedNs().length);
        assertTrue(one.copies() >= 1, "Copies per node: " + one.copies());
        assertEquals(one.copies(), other.copies());
        assertEquals(one.datagrams(), other.datagrams());
        assertEquals(one.roundTrips(1, NODES - 1), other.roundTrips(1, NODES - 1));
        assertEquals(Double.POSITIVE_INFINITY, one.roundTrips(1, NODES));
    }

    private static BroadcastSimulation.Result run()
    {
        try (BroadcastSimulation simulation = new BroadcastSimulation(NODES, 0.05, Dissemination.HEARSAY, 7))
        {
            return simulation.run();
        }
    }

    @Test
    void shouldComputeTheoreticalRounds()
    {
        assertEquals(16.9, GossipModel.pushRounds(1_000), 0.05);
        assertEquals(8.2, GossipModel.pushPullRounds(1_000), 0.05);
    }
}
