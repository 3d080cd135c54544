package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

import static java.time.Duration.ofMillis;

/** The random choices of a scenario generator. */
final class Dice
{
    private final SplittableRandom random;

    Dice(final long seed)
    {
        random = new SplittableRandom(seed);
    }

    /** Returns a number from 0 to <code>bound - 1</code>. */
    int below(final int bound)
    {
        return random.nextInt(bound);
    }

    /** Returns a number from <code>min</code> to <code>bound - 1</code>. */
    int between(final int min, final int bound)
    {
        return random.nextInt(min, bound);
    }

    int logUniform(final int min, final int max)
    {
        return (int)(min * StrictMath.pow((double)max / min, random.nextDouble()));
    }

    Duration duration(final int minMs, final int maxMs)
    {
        return ofMillis(logUniform(minMs, maxMs));
    }

    boolean chance(final double probability)
    {
        return random.nextDouble() < probability;
    }

    <T> T oneOf(final List<T> values)
    {
        return values.get(random.nextInt(values.size()));
    }

    byte[] bytes(final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
