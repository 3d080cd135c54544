package io.hearsay.perf.defaults;

import org.jspecify.annotations.NullMarked;

import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;

/** Times an operation within one process. */
@NullMarked
final class Timing
{
    private Timing()
    {
    }

    /**
     * Repeats a batch, which returns the number of its operations, for at least a duration. The runs between two
     * readings of the clock grow, so that the clock does not count even if a batch takes a nanosecond.
     */
    static double nanosPerOperation(final int durationMs, final IntSupplier batch)
    {
        final long startNs = System.nanoTime();
        long operationCount = 0;
        long elapsedNs = 0;
        for (long runLength = 1; elapsedNs < TimeUnit.MILLISECONDS.toNanos(durationMs); runLength += 1 + runLength / 4)
        {
            for (long i = 0; i < runLength; i++)
            {
                operationCount += batch.getAsInt();
            }
            elapsedNs = System.nanoTime() - startNs;
        }
        return (double)elapsedNs / operationCount;
    }

    /** Returns a number of operations, or fails if their result was wrong. */
    static int require(final boolean isCorrect, final String operation, final int count)
    {
        if (!isCorrect)
        {
            throw new IllegalStateException("The operation " + operation + " has returned a wrong result.");
        }
        return count;
    }
}
