package io.hearsay.perf.rig;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Placement;

/**
 * Compares Hearsay with other messaging systems under the same load, in interleaved rounds and separate JVMs. Lists are
 * comma-separated. The options and their defaults are:
 * <ul>
 * <li><code>systems</code> (hearsay,aeron-mdc,nio): the systems to compare;</li>
 * <li><code>variants</code> (all): the system configurations, such as <code>OCB 8192 journal</code>;</li>
 * <li><code>nodes</code> (3): the cluster sizes;</li>
 * <li><code>publishers</code> (1): the number of publishing nodes;</li>
 * <li><code>sizes</code> (64): the message lengths in bytes;</li>
 * <li><code>rates</code> (0,10000): messages per second and publisher, where 0 measures maximum throughput;</li>
 * <li><code>rounds</code> (1): the number of repetitions;</li>
 * <li><code>seconds</code> (2): the measurement time per rate;</li>
 * <li><code>warmup</code> (5): seconds of load before measuring, mostly in bursts at maximum throughput;</li>
 * <li><code>idle</code> (spinning): the idle strategy; also backoff;</li>
 * <li><code>capacity</code> (2^26): the maximum number of messages per publisher and measurement;</li>
 * <li><code>patience</code> (3000): the drain timeout. Missing messages count as lost after this many milliseconds
 * without a delivery;</li>
 * <li><code>jvm</code>: extra flags for the child JVMs, such as <code>-Dhearsay.logLength=1m</code>.</li>
 * </ul>
 */
public final class HeadToHeadRig implements Rig
{
    private static final int SECOND_MS = 1_000;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out)
    {
        final LoadPlan plan = new LoadPlan(
            options.numbers("rates", "0,10000"),
            options.number("seconds", 2) * SECOND_MS,
            options.number("warmup", 5) * SECOND_MS,
            options.number("patience", 3_000),
            options.texts("jvm", ""));
        final List<LoadSpec> specs = specs(options);
        for (int round = 1; round <= options.number("rounds", 1); round++)
        {
            for (final LoadSpec spec : specs)
            {
                plan.run(spec, round, results, out);
            }
        }
    }

    /** Returns the cluster configurations of one round, ordered so that comparable systems run consecutively. */
    static List<LoadSpec> specs(final RigOptions options)
    {
        final List<LoadSpec> specs = new ArrayList<>();
        for (final int nodes : options.numbers("nodes", "3"))
        {
            for (final int size : options.numbers("sizes", "64"))
            {
                for (final String system : options.texts("systems", "hearsay,aeron-mdc,nio"))
                {
                    variants(options, system).forEach(
                        (variant) -> specs.add(spec(options, system, variant, nodes, size)));
                }
            }
        }

        return specs;
    }

    /** Returns the variants of a system that the options select. */
    static List<String> variants(final RigOptions options, final String system)
    {
        final List<String> known = Baselines.variants(system);
        final List<String> requested = options.texts("variants", "");
        // Match by prefix, because a variant may have a suffix such as "journal".
        return requested.isEmpty() ? known :
            requested.stream().filter((variant) -> known.stream().anyMatch(variant::startsWith)).toList();
    }

    private static LoadSpec spec(
        final RigOptions options, final String system, final String variant, final int nodes, final int size)
    {
        return new LoadSpec(
            system,
            variant,
            nodes,
            options.number("publishers", 1),
            size,
            Placement.APP_ENGINES,
            IdleMode.named(options.text("idle", "spinning")),
            options.number("capacity", 1 << 26));
    }
}
