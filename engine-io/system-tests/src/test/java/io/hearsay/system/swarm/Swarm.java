package io.hearsay.system.swarm;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/**
 * Runs random scenarios for a given time, {@code mvn -q -Prun,swarm -Dswarm.minutes=10}, or for a given number of
 * seeds, {@code mvn -q -Prun,swarm -Dswarm.count=10000}. With {@code -Dswarm.baseline=COMMIT}, it runs the same seeds
 * on another commit and compares the totals.
 */
public final class Swarm
{
    private static final int LARGE_CLUSTER = 64;
    private static final int SEEDS_PER_PROGRESS_LINE = 500;
    private static final int DEFAULT_COMPARED_SEEDS = 99;

    private final long startNs = System.nanoTime();
    private final Totals totals = new Totals();
    private final List<Long> failed = new ArrayList<>();
    private final long firstSeed;
    private long count;

    private Swarm(final long firstSeed)
    {
        this.firstSeed = firstSeed;
    }

    /**
     * Prints one line per failed seed, the totals and a summary, and exits with 1 if a seed failed. If only one seed
     * runs, its violations and steps are printed in full.
     *
     * @param args the minutes to run for (0 runs one seed), the first seed (0 takes it from the clock), the number of
     *     seeds, which replaces the time limit unless it is 0, and optionally the commit to compare with. A comparison
     *     uses the seeds from 1 to 99 unless it is given others.
     * @throws IOException if the other commit cannot be checked out.
     */
    public static void main(final String[] args) throws IOException
    {
        final long durationNs = (long)(Double.parseDouble(args[0]) * TimeUnit.MINUTES.toNanos(1));
        final long seed = Long.parseLong(args[1]);
        final long count = Long.parseLong(args[2]);
        final Swarm swarm;
        if (args.length > 3)
        {
            final long firstSeed = seed == 0 ? 1 : seed;
            final long comparedCount = count == 0 ? DEFAULT_COMPARED_SEEDS : count;
            try (Baseline baseline = new Baseline(args[3], firstSeed, comparedCount))
            {
                swarm = new Swarm(firstSeed).run(comparedCount, 0);
                System.out.print(swarm.totals.compareWith(baseline.awaitTotals(), baseline.commit()));
            }
        }
        else
        {
            swarm = new Swarm(seed == 0 ? System.currentTimeMillis() : seed).run(count, durationNs);
            System.out.print(swarm.totals);
        }

        System.out.println(swarm.summary() + " " + swarm.failed);
        if (!swarm.failed.isEmpty() && swarm.count > 1)
        {
            System.out.println("Replay with: mvn -q -Prun,swarm -Dswarm.minutes=0 -Dswarm.seed=" + swarm.failed.get(0));
        }
        System.exit(swarm.failed.isEmpty() ? 0 : 1);
    }

    private Swarm run(final long maxCount, final long durationNs)
    {
        do
        {
            runSeed(firstSeed + count, maxCount == 1 || maxCount == 0 && durationNs == 0);
            if (++count % SEEDS_PER_PROGRESS_LINE == 0)
            {
                System.out.println(summary());
            }
        }
        while (maxCount > 0 ? count < maxCount : System.nanoTime() - startNs < durationNs);

        totals.add("seeds", count);
        totals.add("seeds that failed", failed.size());
        return this;
    }

    private void runSeed(final long seed, final boolean isReplay)
    {
        try
        {
            final Outcome outcome = Outcome.ofSeed(seed);
            totals.addAll(outcome.totals());
            outcome.assertNoViolations();
        }
        catch (final AssertionError error)
        {
            failed.add(seed);
            System.out.println("FAILED seed " + seed + " (" + Outcome.sizeOf(seed) + " nodes): " +
                error.getMessage().lines().findFirst().orElse(""));
            if (isReplay)
            {
                error.printStackTrace(System.out);
            }
        }
    }

    private String summary()
    {
        final long largeCount =
            LongStream.range(firstSeed, firstSeed + count).filter(seed -> Outcome.sizeOf(seed) > LARGE_CLUSTER).count();
        return String.format(
            Locale.ROOT, "%d seeds from %d, %d with more than %d nodes, %.2f s per seed, %d failed",
            count, firstSeed, largeCount, LARGE_CLUSTER, (System.nanoTime() - startNs) / 1e9 / count, failed.size());
    }
}
