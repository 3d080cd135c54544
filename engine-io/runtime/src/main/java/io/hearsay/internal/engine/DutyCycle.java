package io.hearsay.internal.engine;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;

/**
 * Measures the time between the starts of consecutive duty cycles, which includes JVM pauses and scheduling delays.
 */
final class DutyCycle
{
    private final EngineCounters counters;
    private final long thresholdNs;
    private long lastNs;
    private long maxNs;
    private boolean isStarted;

    DutyCycle(final EngineCounters counters, final long thresholdNs)
    {
        this.counters = counters;
        this.thresholdNs = thresholdNs;
    }

    void onCycle(final long nowNs)
    {
        counters.increment(CounterDescriptor.DUTY_CYCLES);
        measure(nowNs);
    }

    /** Ends the current cycle. A sleep counts toward the next cycle only if it lasts longer than intended. */
    void onSleep(final long nowNs, final long durationNs)
    {
        measure(nowNs);
        lastNs = nowNs + durationNs;
    }

    private void measure(final long nowNs)
    {
        final long cycleNs = nowNs - lastNs;
        lastNs = nowNs;
        if (!isStarted)
        {
            isStarted = true;
            return;
        }

        if (cycleNs > thresholdNs)
        {
            counters.increment(CounterDescriptor.DUTY_CYCLES_SLOW);
        }
        if (cycleNs > maxNs)
        {
            maxNs = cycleNs;
            counters.set(CounterDescriptor.DUTY_CYCLE_MAX, maxNs);
        }
    }
}
