package io.hearsay.system.swarm;

import java.util.stream.LongStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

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

    @Test
    void shouldRepeatRunWithBlockedCallbacksExactly()
    {
        final long first = Outcome.of("first", 1, CallbackScripts::closeWithPendingFutures).traceHash();

        assertEquals(first, Outcome.of("same seed", 1, CallbackScripts::closeWithPendingFutures).traceHash());
        assertNotEquals(first, Outcome.of("other seed", 2, CallbackScripts::closeWithPendingFutures).traceHash());
    }

    @Test
    void shouldReadTotalsFromTheOutputOfMaven()
    {
        final Totals totals = new Totals();
        totals.add("cache clears", 4_370);
        totals.add("gaps", 53);

        assertEquals(totals.toString(), Totals.parse("\u001b[0m\u001b[0m" + totals).toString());
    }
}
