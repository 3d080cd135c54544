package io.hearsay.internal.sim.swarm;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Runs random scenarios for a given time, {@code mvn -q -Pswarm -Dswarm.minutes=10}, or for a given number of seeds,
 * {@code mvn -q -Pswarm -Dswarm.count=10000}.
 */
public final class Swarm
{
    private static final int LARGE_CLUSTER = 64;
    private static final int SEEDS_PER_PROGRESS_LINE = 500;

    private Swarm()
    {
    }

    /**
     * Prints one line per failed seed and a summary, and exits with 1 if a seed failed. If only one seed runs, its
     * violations and steps are printed in full.
     *
     * @param args the minutes to run for (0 runs one seed), the first seed (0 takes it from the clock), and optionally
     *     the number of seeds, which replaces the time limit unless it is 0.
     */
    public static void main(final String[] args)
    {
        final long startNs = System.nanoTime();
        final long durationNs = (long)(Double.parseDouble(args[0]) * TimeUnit.MINUTES.toNanos(1));
        final long firstSeed = Long.parseLong(args[1]) == 0 ? System.currentTimeMillis() : Long.parseLong(args[1]);
        final long count = args.length > 2 ? Long.parseLong(args[2]) : 0;
        final boolean isReplay = count == 1 || count == 0 && durationNs == 0;
        final List<Long> failed = new ArrayList<>();
        long seed = firstSeed;
        do
        {
            try
            {
                Outcome.ofSeed(seed).assertNoViolations();
            }
            catch (final AssertionError error)
            {
                failed.add(seed);
                System.out.println("FAILED seed " + seed + " (" + RandomScenario.sizeOf(seed) + " nodes): " +
                    error.getMessage().lines().findFirst().orElse(""));
                if (isReplay)
                {
                    error.printStackTrace(System.out);
                }
            }
            if ((++seed - firstSeed) % SEEDS_PER_PROGRESS_LINE == 0)
            {
                System.out.println(summary(firstSeed, seed, failed.size(), startNs));
            }
        }
        while (count > 0 ? seed - firstSeed < count : System.nanoTime() - startNs < durationNs);

        System.out.println(summary(firstSeed, seed, failed.size(), startNs) + " " + failed);
        if (!failed.isEmpty() && !isReplay)
        {
            System.out.println("Replay with: mvn -q -Pswarm -Dswarm.minutes=0 -Dswarm.seed=" + failed.get(0));
        }
        System.exit(failed.isEmpty() ? 0 : 1);
    }

    private static String summary(final long firstSeed, final long endSeed, final int failedCount, final long startNs)
    {
        final long count = endSeed - firstSeed;
        final long largeCount =
            LongStream.range(firstSeed, endSeed).filter(seed -> RandomScenario.sizeOf(seed) > LARGE_CLUSTER).count();
        return String.format(
            Locale.ROOT, "%d seeds from %d, %d with more than %d nodes, %.2f s per seed, %d failed",
            count, firstSeed, largeCount, LARGE_CLUSTER, (System.nanoTime() - startNs) / 1e9 / count, failedCount);
    }
}
