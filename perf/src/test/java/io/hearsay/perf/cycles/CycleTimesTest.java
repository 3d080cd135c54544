package io.hearsay.perf.cycles;

import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class CycleTimesTest
{
    @Test
    void shouldWeightLongCycleByTime()
    {
        final CycleTimes times = new CycleTimes();
        IntStream.range(0, 1_000).forEach(i -> times.record(10));
        times.record(900);
        times.record(1_000);

        assertEquals(10, times.percentileNs(99));
        assertEquals(900, times.longNs());
    }
}
