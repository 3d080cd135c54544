package io.hearsay.internal.sim.swarm;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs random scenarios for a given time: {@code mvn -q -Pswarm -Dswarm.minutes=10}. */
public final class Swarm
{
    private Swarm()
    {
    }

    /**
     * Prints each failure and a summary, and exits with 1 if a seed failed.
     *
     * @param args the minutes to run for (0 runs one seed), and the first seed (0 takes it from the clock).
     */
    public static void main(final String[] args)
    {
        final long deadlineNs = System.nanoTime() + (long)(Double.parseDouble(args[0]) * TimeUnit.MINUTES.toNanos(1));
        final long firstSeed = Long.parseLong(args[1]) == 0 ? System.currentTimeMillis() : Long.parseLong(args[1]);
        final Map<ExpectedFailure, Integer> expected = new EnumMap<>(ExpectedFailure.class);
        final List<Long> failed = new ArrayList<>();
        long seed = firstSeed;
        do
        {
            try
            {
                final Outcome outcome = Outcome.ofSeed(seed);
                outcome.expected().forEach(failure -> expected.merge(failure, 1, Integer::sum));
                outcome.assertNothingUnexpected();
            }
            catch (final AssertionError error)
            {
                failed.add(seed);
                error.printStackTrace(System.out);
                System.out.println("Replay with: mvn -q -Pswarm -Dswarm.minutes=0 -Dswarm.seed=" + seed + "\n");
            }
            seed++;
        }
        while (System.nanoTime() - deadlineNs < 0);

        System.out.println(seed - firstSeed + " seeds from " + firstSeed + ", " + failed.size() + " failed " + failed);
        System.out.println("Seeds with expected failures: " + expected);
        System.exit(failed.isEmpty() ? 0 : 1);
    }
}
