package io.hearsay.internal.core.node;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RtoEstimatorTest
{
    private final RtoEstimator estimator = new RtoEstimator();

    @Test
    void shouldReturnZeroWithoutSamples()
    {
        assertEquals(0, estimator.rtoNs());
    }

    @Test
    void shouldBeThreeTimesTheFirstSample()
    {
        estimator.onSample(10 * MS_NS);
        assertEquals(30 * MS_NS, estimator.rtoNs());
    }

    @Test
    void shouldConvergeToConstantRtt()
    {
        for (int i = 0; i < 100; i++)
        {
            estimator.onSample(10 * MS_NS);
        }
        assertEquals(10 * MS_NS, estimator.rtoNs(), 100);
    }

    @Test
    void shouldRiseAndFallWithRttVariance()
    {
        for (int i = 0; i < 100; i++)
        {
            estimator.onSample(i % 2 == 0 ? MS_NS : 20 * MS_NS);
        }
        assertTrue(estimator.rtoNs() > 40 * MS_NS, "RTO: " + estimator.rtoNs());
        for (int i = 0; i < 100; i++)
        {
            estimator.onSample(MS_NS);
        }
        assertTrue(estimator.rtoNs() < 2 * MS_NS, "RTO: " + estimator.rtoNs());
    }
}
