package io.hearsay.perf.rig;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

import io.hearsay.perf.baselines.Placement;

/**
 * Cyclone DDS, a system in C without a broker, as its own tool <code>ddsperf</code> measures it: half of a round trip
 * between two processes, in clear text, with as many threads as it likes.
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
     * Measure it once.
     *
     * @param size    of a message in bytes.
     * @param seconds to measure, after one to start.
     * @throws IOException if the tool is not installed.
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
                .figure(LoadResult.MEDIAN, median(report));
        }
        finally
        {
            pong.destroy();
        }
    }

    /** Median of the medians of each second, the first of which warms it up. */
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
