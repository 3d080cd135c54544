package io.hearsay.perf.defaults;

import java.util.List;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ComparisonTest
{
    private final Comparison comparison = new Comparison();

    @Test
    void shouldFailOnlyForCostsAboveTheirLimit()
    {
        comparison.add("time", List.of(10.0), List.of(10.9), 1.1, 0);
        comparison.requireNoRegression();

        comparison.add("datagrams", List.of(4.0), List.of(5.0), 1.1, 0);
        assertEquals(
            "The working tree has regressed in: datagrams",
            assertThrows(IllegalStateException.class, comparison::requireNoRegression).getMessage());
    }

    @Test
    void shouldCompareAdjacentSlicesWhenTheMachineChangesSpeed()
    {
        comparison.add("time", List.of(10.0, 10.0, 30.0), List.of(10.0, 30.0, 30.0), 1.1, 0);

        assertEquals("OK           time: working tree / baseline = 1 (1–3), maximum 1.10", comparison.toString());
    }

    @Test
    void shouldDetectAllocationButNotNoiseAboveZero()
    {
        comparison.add("none", List.of(0.0), List.of(0.0), 1.1, 0.1);
        comparison.add("noise", List.of(0.0), List.of(0.05), 1.1, 0.1);
        comparison.requireNoRegression();

        comparison.add("allocation", List.of(0.0), List.of(16.0), 1.1, 0.1);
        assertThrows(IllegalStateException.class, comparison::requireNoRegression);
    }

    @Test
    void shouldNameACostThatCouldNotBeMeasured()
    {
        comparison.add("system calls", List.of(), List.of(), 1.1, 0);

        assertTrue(comparison.toString().startsWith("NOT MEASURED system calls"));
    }
}
