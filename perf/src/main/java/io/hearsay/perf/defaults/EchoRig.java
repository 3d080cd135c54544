package io.hearsay.perf.defaults;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.perf.rig.Builds;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.agrona.CloseHelper;

import static io.hearsay.perf.defaults.ProcessCluster.MEDIUM_RATE;
import static io.hearsay.perf.defaults.ProcessCluster.percentile;

/**
 * Measures a broadcast and its echo at 10,000 per second, with three processes for each of the <code>systems</code>
 * (nio, hearsay and hearsay-direct, which has direct topic listeners). Each cluster echoes for <code>warmup</code> (25)
 * seconds. The clusters then alternate in <code>slices</code> (35) measurements of 100 ms. A ratio compares a slice
 * with the slice of the same round of the first system, or of a <code>baseline</code> (none), see {@link Builds}.
 */
public final class EchoRig implements Rig
{
    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        try (Builds builds = new Builds(options))
        {
            measure(Contender.of(options.texts("systems", "nio,hearsay,hearsay-direct"), builds), options, results);
        }
    }

    private static void measure(final List<Contender> systems, final RigOptions options, final Results results)
        throws IOException
    {
        final List<ProcessCluster> clusters = new ArrayList<>();
        try
        {
            for (final Contender system : systems)
            {
                final ProcessCluster cluster = system.start();
                clusters.add(cluster);
                final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.number("warmup", 25));
                while (System.nanoTime() - endNs < 0)
                {
                    cluster.latenciesUs("echo", MEDIUM_RATE / 2, MEDIUM_RATE);
                }
            }
            for (int slice = 0; slice < options.number("slices", 35); slice++)
            {
                final double[][] echoes = new double[systems.size()][];
                for (int i = 0; i < echoes.length; i++)
                {
                    final int index = (slice + i) % echoes.length;
                    echoes[index] = clusters.get(index).latenciesUs("echo", MEDIUM_RATE / 10, MEDIUM_RATE);
                }
                for (int i = 0; i < echoes.length; i++)
                {
                    final Row row = new Row().of("system", systems.get(i).label())
                        .metric(DefaultsRig.ECHO, percentile(echoes[i], 50))
                        .metric("echo p99 µs", percentile(echoes[i], 99));
                    for (int j = 0; j < echoes.length; j++)
                    {
                        if (j == 0 || systems.get(j).isBaseline())
                        {
                            final double ratio = percentile(echoes[i], 50) / percentile(echoes[j], 50);
                            row.metric("p50 / " + systems.get(j).label(), ratio);
                        }
                    }
                    results.add(row.metric("echoes", echoes[i].length));
                }
            }
        }
        finally
        {
            CloseHelper.closeAll(clusters);
        }
    }
}
