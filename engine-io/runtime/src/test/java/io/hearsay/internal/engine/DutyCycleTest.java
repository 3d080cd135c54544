package io.hearsay.internal.engine;

import java.util.stream.LongStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.testing.TestCounters;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class DutyCycleTest
{
    private final EngineCounters counters = TestCounters.create();
    private final DutyCycle dutyCycle = new DutyCycle(counters, 100);

    @Test
    void shouldCountEveryCycleAboveThreshold()
    {
        LongStream.of(1_000, 1_100, 1_600, 1_701, 1_702, 1_900).forEach(dutyCycle::onCycle);

        assertEquals(3, counters.get(CounterDescriptor.DUTY_CYCLES_SLOW));
        assertEquals(500, counters.get(CounterDescriptor.DUTY_CYCLE_MAX));
    }

    @Test
    void shouldCountOnlyUnintendedSleep()
    {
        dutyCycle.onCycle(0);
        dutyCycle.onSleep(10, 1_000);
        dutyCycle.onCycle(1_050);
        assertEquals(0, counters.get(CounterDescriptor.DUTY_CYCLES_SLOW));

        dutyCycle.onSleep(1_060, 1_000);
        dutyCycle.onCycle(2_200);
        assertEquals(1, counters.get(CounterDescriptor.DUTY_CYCLES_SLOW));
    }
}
