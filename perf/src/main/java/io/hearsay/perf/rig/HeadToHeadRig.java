package io.hearsay.perf.rig;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Placement;

/**
 * Hearsay and its alternatives under the same load, interleaved. Each cluster runs in a JVM of its own, or each node
 * does. Options, separated by commas where several are possible:
 * <ul>
 * <li><code>systems</code>: hearsay,aeron-mdc,jgroups,scalecube,nio;</li>
 * <li><code>variants</code>: by name, all by default; <code>OCB 8192 journal</code> gives each node a journal;</li>
 * <li><code>nodes</code>: 3; <code>publishers</code> among them: 1;</li>
 * <li><code>sizes</code>: bytes of a message, 64;</li>
 * <li><code>rates</code>: messages a second of each publisher, 0,10000; 0 is a flood;</li>
 * <li><code>rounds</code>: 1; <code>seconds</code>: to measure at each rate, 2; <code>warmup</code>: seconds of flood
 * before, 5: JGroups takes that long to reach its speed;</li>
 * <li><code>processes</code>: one for each cluster, or <code>each</code>: a process per node, with one thread for its
 * application and its engine, which scalecube does not support;</li>
 * <li><code>placement</code>: of the work on threads within one process, app|engines (also all, publisher|others,
 * each);</li>
 * <li><code>idle</code>: of these threads, spinning, or yielding with a process per node (also backoff);</li>
 * <li><code>capacity</code>: most messages of a publisher in one measurement, 64 Mi;</li>
 * <li><code>patience</code>: milliseconds without a delivery after which missing messages count as lost, 3000;</li>
 * <li><code>jvm</code>: flags for all JVMs, such as <code>-Dhearsay.logLength=1m</code> or
 * <code>-XX:StartFlightRecording:filename=flood.jfr</code>.</li>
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

    /** All clusters of one round. Those to compare follow each other. */
    static List<LoadSpec> specs(final RigOptions options)
    {
        final List<LoadSpec> specs = new ArrayList<>();
        for (final int nodes : options.numbers("nodes", "3"))
        {
            for (final int size : options.numbers("sizes", "64"))
            {
                for (final String system : options.texts("systems", "hearsay,aeron-mdc,jgroups,scalecube,nio"))
                {
                    variants(options, system).forEach(
                        (variant) -> specs.add(spec(options, system, variant, nodes, size)));
                }
            }
        }

        return specs;
    }

    /** The variants of a system that are asked for. */
    static List<String> variants(final RigOptions options, final String system)
    {
        final List<String> known = Baselines.variants(system);
        final List<String> asked = options.texts("variants", "");
        // A variant may have more words than a known one: a journal.
        return asked.isEmpty() ? known :
            asked.stream().filter((variant) -> known.stream().anyMatch(variant::startsWith)).toList();
    }

    private static LoadSpec spec(
        final RigOptions options, final String system, final String variant, final int nodes, final int size)
    {
        final String processes = options.text("processes", "one");
        if (!List.of("one", "each").contains(processes))
        {
            throw new IllegalArgumentException("processes=" + processes + ": use one or each");
        }

        // More processes than processors: a thread that spins takes the time of others.
        final boolean isOne = processes.equals("one");
        return new LoadSpec(
            system,
            variant,
            nodes,
            options.number("publishers", 1),
            size,
            isOne ? Placement.named(options.text("placement", "app|engines")) : Placement.PROCESS_EACH,
            IdleMode.named(options.text("idle", isOne ? "spinning" : "yielding")),
            options.number("capacity", 1 << 26));
    }
}
