package io.hearsay.perf.rig;

import java.io.PrintStream;
import java.util.List;

import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Placement;

/**
 * Measures unloaded latency with a ping-pong between two single-threaded processes. The reported latencies are one-way.
 * The options and their defaults are:
 * <ul>
 * <li><code>systems</code> (hearsay,aeron-mdc,nio): the systems to compare;</li>
 * <li><code>size</code> (64): the message length in bytes;</li>
 * <li><code>variants</code> (each system's first variant): <code>OCB 8192 thread</code> uses a dedicated engine
 * thread;</li>
 * <li><code>idle</code> (spinning): the application's idle strategy; also yielding or backoff;</li>
 * <li><code>rounds</code> (3) and <code>seconds</code> (1): the number and duration of the measurements;</li>
 * <li><code>warmup</code> (10): the warm-up in seconds, during which the JIT compilers compete for the CPUs.</li>
 * </ul>
 */
public final class RoundTripRig implements Rig
{
    private static final int SECOND_MS = 1_000;
    private static final int DRAIN_TIMEOUT_MS = 1_000;
    private static final int CAPACITY = 1 << 22;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out)
    {
        final LoadPlan plan = new LoadPlan(
            List.of(Pacing.PING_PONG),
            options.number("seconds", 1) * SECOND_MS,
            options.number("warmup", 10) * SECOND_MS,
            DRAIN_TIMEOUT_MS,
            List.of());
        final int size = options.number("size", 64);
        final IdleMode idleMode = IdleMode.named(options.text("idle", "spinning"));
        for (int round = 1; round <= options.number("rounds", 3); round++)
        {
            for (final String system : options.texts("systems", "hearsay,aeron-mdc,nio"))
            {
                for (final String variant : options.texts("variants", "").isEmpty() ?
                    Baselines.variants(system).subList(0, 1) : HeadToHeadRig.variants(options, system))
                {
                    final LoadSpec spec =
                        new LoadSpec(system, variant, 2, 2, size, Placement.PROCESS_EACH, idleMode, CAPACITY);
                    plan.run(spec, round, results, out);
                }
            }
        }
    }
}
