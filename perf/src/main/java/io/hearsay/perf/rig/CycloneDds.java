package io.hearsay.perf.rig;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

import io.hearsay.perf.baselines.Placement;

/**
 * Measures Cyclone DDS, a brokerless messaging system written in C, with its <code>ddsperf</code> tool. The result is
 * half of the RTT between two processes, without encryption and with the default threading.
 */
final class CycloneDds
{
    static final String NAME = "cyclone-dds";

    private static final String TOOL = "ddsperf";
    private static final String ON_LOOPBACK = "<CycloneDDS><Domain><General><Interfaces>" +
        "<NetworkInterface address='127.0.0.1' multicast='true'/></Interfaces></General></Domain></CycloneDDS>";
    private static final Pattern MEDIAN = Pattern.compile(" 50% ([0-9.]+)us");

    private CycloneDds()
    {
    }

    /**
     * Runs one latency measurement.
     *
     * @param size the message length in bytes.
     * @param seconds the measurement time, which follows one second of warm-up.
     * @throws IOException if <code>ddsperf</code> is not installed.
     */
    static Row measure(final int size, final int seconds) throws IOException
    {
        final String duration = "-D" + (seconds + 1);
        final Process pong = start(duration, "pong");
        try
        {
            final Process ping = start(duration, "ping", "size", String.valueOf(size));
            final String report = new String(ping.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Row()
                .of(LoadPlan.SYSTEM, NAME)
                .of(LoadPlan.NODES, 2)
                .of("size", size)
                .of(LoadPlan.PLACEMENT, Placement.PROCESS_EACH.label())
                .metric(LoadResult.MEDIAN, median(report));
        }
        finally
        {
            pong.destroy();
        }
    }

    /** Returns the median of the per-second medians in a ddsperf report, ignoring the first second as warm-up. */
    static double median(final String report)
    {
        final List<Double> medians = MEDIAN.matcher(report).results()
            .map((result) -> Double.valueOf(result.group(1))).toList();
        return new Samples(medians.subList(Math.min(1, medians.size()), medians.size())).median();
    }

    private static Process start(final String... arguments) throws IOException
    {
        final ProcessBuilder builder = new ProcessBuilder(TOOL).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.environment().put("CYCLONEDDS_URI", ON_LOOPBACK);
        return builder.start();
    }
}
