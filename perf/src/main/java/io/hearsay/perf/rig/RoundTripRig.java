package io.hearsay.perf.rig;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Placement;

/**
 * Two processes that send each other one message in turn, each with one thread: the latency of a message that is alone.
 * Latencies are one way: a round trip takes two. Options:
 * <ul>
 * <li><code>systems</code>: hearsay,aeron-mdc,nio, and cyclone-dds where its <code>ddsperf</code> is installed;
 * <code>size</code>: of a message, 64 bytes;</li>
 * <li><code>variants</code>: by name, the first one of each system by default; <code>OCB 8192 thread</code> gives the
 * engine a thread of its own; <code>idle</code>: of the application's thread, spinning (also yielding, backoff);</li>
 * <li><code>rounds</code>: 3; <code>seconds</code>: to measure in each, 1; <code>warmup</code>: seconds before, 10, as
 * the compilers share the processors with both threads.</li>
 * </ul>
 */
public final class RoundTripRig implements Rig
{
    private static final int SECOND_MS = 1_000;
    private static final int PATIENCE_MS = 1_000;
    private static final int CAPACITY = 1 << 22;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out)
    {
        final LoadPlan plan = new LoadPlan(
            List.of(Pacing.PING_PONG),
            options.number("seconds", 1) * SECOND_MS,
            options.number("warmup", 10) * SECOND_MS,
            PATIENCE_MS,
            List.of());
        final int size = options.number("size", 64);
        final IdleMode idling = IdleMode.named(options.text("idle", "spinning"));
        for (int round = 1; round <= options.number("rounds", 3); round++)
        {
            for (final String system : options.texts("systems", "hearsay,aeron-mdc,nio"))
            {
                if (system.equals(CycloneDds.NAME))
                {
                    measureCycloneDds(size, options.number("seconds", 1), results, out);
                    continue;
                }
                for (final String variant : options.texts("variants", "").isEmpty() ?
                    Baselines.variants(system).subList(0, 1) : HeadToHeadRig.variants(options, system))
                {
                    final LoadSpec spec =
                        new LoadSpec(system, variant, 2, 2, size, Placement.PROCESS_EACH, idling, CAPACITY);
                    plan.run(spec, round, results, out);
                }
            }
        }
    }

    private static void measureCycloneDds(
        final int size, final int seconds, final Results results, final PrintStream out)
    {
        try
        {
            final Row row = CycloneDds.measure(size, seconds);
            results.add(row);
            out.println(row);
        }
        catch (final IOException ex)
        {
            out.println("left out: " + CycloneDds.NAME + ", since " + ex.getMessage());
        }
    }
}
