package io.hearsay.internal.core.testing;

import java.util.SplittableRandom;

/**
 * Runs a randomized test with several seeds and reports the seed that failed. Thread-safe.
 */
public final class Seeded
{
    private static final boolean IS_LONG = Boolean.getBoolean("hearsay.test.long");

    private Seeded()
    {
    }

    /** The body of a randomized test. */
    @FunctionalInterface
    public interface Check
    {
        /** Runs the test once with a seeded random number generator. */
        void run(SplittableRandom random);
    }

    /** Selects the repetition count of a slow test, depending on whether the Maven profile "long" is active. */
    public static int count(final int usual, final int whenLong)
    {
        return IS_LONG ? whenLong : usual;
    }

    /**
     * Runs a test with the seeds 1 to {@code count}. A failure is rethrown as an AssertionError that includes the seed.
     */
    public static void run(final int count, final Check check)
    {
        for (long seed = 1; seed <= count; seed++)
        {
            try
            {
                check.run(new SplittableRandom(seed));
            }
            catch (final RuntimeException | AssertionError ex)
            {
                throw new AssertionError("seed=" + seed + ": " + ex, ex);
            }
        }
    }
}
