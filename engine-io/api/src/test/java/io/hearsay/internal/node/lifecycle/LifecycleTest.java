package io.hearsay.internal.node.lifecycle;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LifecycleTest
{
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final CachedNanoClock clock = new CachedNanoClock();
    private final Lifecycle lifecycle = new Lifecycle(clock, TimeUnit.SECONDS.toNanos(5));

    @ParameterizedTest
    @CsvSource({
        "CREATED, CLOSED", "STARTING, DRAINING", "SYNCING, DRAINING", "RUNNING, DRAINING", "DRAINING, DRAINING",
        "FLUSHING, FLUSHING", "LEAVING, LEAVING", "COMPLETING, COMPLETING", "CLOSED, CLOSED"})
    void shouldNeverReturnToAnEarlierPhaseAfterClose(final Phase before, final Phase after)
    {
        advanceTo(before);

        assertEquals(before, lifecycle.close());

        assertFalse(lifecycle.advanceFrom(Phase.STARTING));
        assertEquals(after, lifecycle.phase());
    }

    @Test
    void shouldKeepTheFirstFailure()
    {
        final Throwable first = new IllegalStateException();
        advanceTo(Phase.RUNNING);

        lifecycle.fail(first, Phase.FLUSHING);
        lifecycle.close();
        lifecycle.fail(new OutOfMemoryError(), Phase.FLUSHING);

        assertSame(first, lifecycle.failure());
        assertEquals(Phase.FLUSHING, lifecycle.phase());
    }

    @Test
    void shouldCountAPauseAsHalfASecond()
    {
        advanceTo(Phase.FLUSHING);
        lifecycle.tick();
        clock.advance(TimeUnit.MINUTES.toNanos(1));

        int stepCount = 0;
        for (lifecycle.tick(); !lifecycle.isPhaseExpired(); lifecycle.tick())
        {
            clock.advance(STEP_NS);
            stepCount++;
        }

        assertEquals(45, stepCount);
    }

    private void advanceTo(final Phase phase)
    {
        while (lifecycle.phase() != phase)
        {
            assertTrue(lifecycle.advanceFrom(lifecycle.phase()));
        }
    }
}
