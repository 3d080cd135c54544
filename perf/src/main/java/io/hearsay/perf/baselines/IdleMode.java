package io.hearsay.perf.baselines;

import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Idle strategy of the rig's threads, the same for all systems. JGroups and scalecube have threads of their own, which
 * block.
 */
public enum IdleMode
{
    /** Try again at once. */
    SPINNING(() -> BusySpinIdleStrategy.INSTANCE),

    /** Let other threads run. */
    YIELDING(() -> YieldingIdleStrategy.INSTANCE),

    /** Spin, then yield, then sleep up to 100 µs. */
    BACKOFF(() -> new BackoffIdleStrategy(10, 5, TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MICROSECONDS.toNanos(100)));

    private final Supplier<IdleStrategy> strategy;

    IdleMode(final Supplier<IdleStrategy> strategy)
    {
        this.strategy = strategy;
    }

    /** A strategy for one thread. */
    public IdleStrategy strategy()
    {
        return strategy.get();
    }

    /** Find a strategy by its name in lower case. */
    public static IdleMode named(final String label)
    {
        return Arrays.stream(values())
            .filter((idling) -> idling.name().equalsIgnoreCase(label))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException(
                "idle=" + label + ": use one of " + Arrays.toString(values()).toLowerCase(Locale.ROOT)));
    }
}
