package io.hearsay.perf.baselines;

import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * Selects the idle strategy of the benchmark threads.
 */
public enum IdleMode
{
    /** Busy-spins while idle. */
    SPINNING(() -> BusySpinIdleStrategy.INSTANCE),

    /** Spins, then yields, then sleeps for up to 100 µs. */
    BACKOFF(() -> new BackoffIdleStrategy(10, 5, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(100)));

    private final Supplier<IdleStrategy> strategy;

    IdleMode(final Supplier<IdleStrategy> strategy)
    {
        this.strategy = strategy;
    }

    /** Returns an idle strategy for use by a single thread. */
    public IdleStrategy strategy()
    {
        return strategy.get();
    }

    /** Returns the idle mode with the given name, ignoring case. */
    public static IdleMode named(final String label)
    {
        return Arrays.stream(values())
            .filter((idleMode) -> idleMode.name().equalsIgnoreCase(label))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException(
                "Invalid option idle=" + label + ". Use one of " + Arrays.toString(values()).toLowerCase(Locale.ROOT)));
    }
}
