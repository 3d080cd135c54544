package io.hearsay.perf.defaults;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;

import static io.hearsay.perf.defaults.ProcessCluster.MEDIUM_RATE;
import static io.hearsay.perf.defaults.ProcessCluster.pauseMs;
import static io.hearsay.perf.defaults.ProcessCluster.percentile;

/**
 * Measures new JVMs with the typed API. In each of <code>rounds</code> (3), every one of <code>systems</code> (hearsay,
 * hearsay-no-warm-up and hazelcast) starts three processes. After two idle seconds, the first process broadcasts 10,000
 * messages per second for <code>seconds</code> (5), and then floods for a second.
 */
public final class FirstSecondsRig implements Rig
{
    private static final int FIRST_COUNT = 1_000;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final List<String> systems = options.texts("systems", "hearsay,hearsay-no-warm-up,hazelcast");
        final int seconds = options.number("seconds", 5);
        for (int round = 0; round < options.number("rounds", 3); round++)
        {
            for (final String system : systems)
            {
                results.add(measure(system, seconds));
            }
        }
    }

    private static Row measure(final String system, final int seconds) throws IOException
    {
        final Row row = new Row().of("system", system);
        try (ProcessCluster cluster = new ProcessCluster(system, List.of()))
        {
            pauseMs(2_000);
            for (int second = 1; second <= seconds; second++)
            {
                final double[] latencies = cluster.latenciesUs("publish", MEDIUM_RATE, MEDIUM_RATE);
                if (second == 1)
                {
                    row.metric("first 1,000: p50 µs", percentile(Arrays.copyOf(latencies, FIRST_COUNT), 50));
                }
                row.metric("second " + second + ": p50 µs", percentile(latencies, 50));
            }
            return row.metric(DefaultsRig.FLOOD, cluster.flood(1_000).thousandsPerSecond());
        }
    }
}
