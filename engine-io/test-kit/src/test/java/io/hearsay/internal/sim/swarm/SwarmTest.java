package io.hearsay.internal.sim.swarm;

import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

/** Runs a fixed set of random scenarios. {@link Swarm} runs new ones. */
class SwarmTest
{
    private static final int SHORT_SEEDS = 6;
    private static final int LONG_SEEDS = 100;

    static LongStream shortSeeds()
    {
        return LongStream.rangeClosed(1, SHORT_SEEDS);
    }

    static LongStream longSeeds()
    {
        return LongStream.rangeClosed(SHORT_SEEDS + 1, LONG_SEEDS);
    }

    @ParameterizedTest
    @MethodSource("shortSeeds")
    void shouldKeepGuarantees(final long seed)
    {
        Outcome.ofSeed(seed).assertNoViolations();
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("longSeeds")
    void shouldKeepGuaranteesWithMoreSeeds(final long seed)
    {
        Outcome.ofSeed(seed).assertNoViolations();
    }

    /** Seeds that found a defect. They reproduce it only as long as {@link RandomScenario} is unchanged. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {
        30_040, 100_391, 105_729, 205_108, 206_745, 300_674, 301_430, 302_501, 306_052, 307_838, 417_140, 430_125,
        470_071, 476_681, 478_066, 491_337, 495_929, 495_953, 511_142, 542_544, 542_599, 580_593, 614_703,
        616_203, 617_001, 650_162, 663_105, 665_227})
    void shouldKeepGuaranteesWithSeedsThatOnceFailed(final long seed)
    {
        Outcome.ofSeed(seed).assertNoViolations();
    }

    @Test
    void shouldRepeatRunWithBlockedCallbacksExactly()
    {
        final long first = Outcome.of("first", 1, CallbackScripts::closeWithPendingFutures).traceHash();

        assertEquals(first, Outcome.of("same seed", 1, CallbackScripts::closeWithPendingFutures).traceHash());
        assertNotEquals(first, Outcome.of("other seed", 2, CallbackScripts::closeWithPendingFutures).traceHash());
    }
}
