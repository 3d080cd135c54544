package io.hearsay.internal.core.congestion;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RttEstimatorTest
{
    private final RttEstimator rtt = new RttEstimator();

    @Test
    void shouldUseInitialRttBeforeFirstSample()
    {
        assertFalse(rtt.hasSample());
        assertEquals(RttEstimator.INITIAL_RTT_NS, rtt.minNs());
        assertEquals(3 * RttEstimator.INITIAL_RTT_NS, rtt.timeoutNs());
    }

    @Test
    void shouldIgnoreAckDelayOfFirstSample()
    {
        rtt.onSample(80 * MS_NS, 20 * MS_NS, 0);

        assertEquals(80 * MS_NS, rtt.minNs());
        assertEquals(80 * MS_NS, rtt.smoothedNs());
        assertEquals((80 + 4 * 40) * MS_NS, rtt.timeoutNs());
    }

    @Test
    void shouldSubtractAckDelayOnlyDownToMinimum()
    {
        rtt.onSample(80 * MS_NS, 0, 0);
        rtt.onSample(100 * MS_NS, 20 * MS_NS, 0);
        assertEquals(80 * MS_NS, rtt.smoothedNs());

        rtt.onSample(96 * MS_NS, 20 * MS_NS, 0);
        assertEquals(82 * MS_NS, rtt.smoothedNs());
        assertEquals(80 * MS_NS, rtt.minNs());
    }

    /** The variation is updated first, as in appendix A.7 of RFC 9002 and in RFC 6298. */
    @Test
    void shouldFollowFormulasOfRfc9002()
    {
        Seeded.run(10, (random) ->
        {
            final RttEstimator tested = new RttEstimator();
            double min = 50 * MS_NS;
            double smoothed = min;
            double variation = min / 2;
            tested.onSample(50 * MS_NS, 0, 0);
            for (int i = 0; i < 200; i++)
            {
                final long latest = random.nextLong(MS_NS, 100 * MS_NS);
                final long delay = random.nextLong(10 * MS_NS);
                min = Math.min(min, latest);
                final double adjusted = latest >= min + delay ? latest - delay : latest;
                variation = 0.75 * variation + 0.25 * Math.abs(smoothed - adjusted);
                smoothed = 0.875 * smoothed + 0.125 * adjusted;

                tested.onSample(latest, delay, i);

                assertEquals(min, tested.minNs());
                assertEquals(smoothed, tested.smoothedNs(), 8);
                assertEquals(smoothed + Math.max(4 * variation, MS_NS), tested.timeoutNs(), 64);
            }
        });
    }

    @Test
    void shouldKeepTimeoutOneGranularityAboveConstantRtt()
    {
        for (int i = 0; i < 100; i++)
        {
            rtt.onSample(10 * MS_NS, 0, i);
        }

        assertEquals(10 * MS_NS + RttEstimator.GRANULARITY_NS, rtt.timeoutNs());
    }

    @Test
    void shouldCountOnlyFirstOfTheSamplesThatOnePauseDelayed()
    {
        rtt.onSample(10 * MS_NS, 0, SECOND_NS);
        rtt.onSample(40 * SECOND_NS, 0, 42 * SECOND_NS);
        final long timeoutNs = rtt.timeoutNs();

        rtt.onSample(39 * SECOND_NS, 0, 42 * SECOND_NS);
        assertEquals(timeoutNs, rtt.timeoutNs());
        assertTrue(timeoutNs < SECOND_NS);

        rtt.onSample(SECOND_NS, 0, 43 * SECOND_NS);
        assertTrue(rtt.timeoutNs() > timeoutNs, "A lasting increase must raise the timeout.");
    }

    @Test
    void shouldCountEachSampleFromASlowlyDrainingQueue()
    {
        rtt.onSample(MS_NS, 0, SECOND_NS);
        for (long sampleNs = 250 * MS_NS; sampleNs <= SECOND_NS; sampleNs += 250 * MS_NS)
        {
            rtt.onSample(sampleNs, 0, SECOND_NS + sampleNs);
        }

        assertTrue(rtt.timeoutNs() > SECOND_NS);
    }

    @Test
    void shouldIgnoreProbeThatIsOlderThanPreviousSample()
    {
        rtt.onSample(10 * MS_NS, 0, 40 * SECOND_NS);

        rtt.onProbeAck(39 * SECOND_NS, 40 * SECOND_NS);
        assertEquals(10 * MS_NS, rtt.smoothedNs());

        rtt.onProbeAck(40 * SECOND_NS, 40 * SECOND_NS + 18 * MS_NS);
        assertEquals(11 * MS_NS, rtt.smoothedNs());
    }

    @Test
    void shouldExpireMinimumAfterTwoPeriods()
    {
        rtt.onSample(300, 0, 0);
        rtt.onSample(800, 0, 5 * SECOND_NS);
        assertEquals(300, rtt.minNs());

        rtt.onSample(850, 0, 10 * SECOND_NS);
        assertEquals(800, rtt.minNs());

        rtt.onSample(900, 0, 20 * SECOND_NS);
        assertEquals(900, rtt.minNs(), "an idle path discards both periods");
    }

    @Test
    void shouldCountZeroDurationAsSample()
    {
        rtt.onSample(0, 0, 0);

        assertTrue(rtt.hasSample());
        assertEquals(1, rtt.minNs());
    }
}
