package io.hearsay.internal.core.env;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.env.CycleClock.MS_NS;
import static io.hearsay.internal.core.env.CycleClock.NEVER;
import static io.hearsay.internal.core.env.CycleClock.START_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TimerTableTest
{
    private final CycleClock clock = new CycleClock(() -> 0);
    private final TimerTable timers = new TimerTable(clock);
    private final Timer timer = timers.get(TimerId.REPAIR).handler(() -> 1);

    TimerTableTest()
    {
        assertEquals(1, runAt(START_NS));
    }

    @Test
    void shouldRunOnceAtTheEarliestOfSeveralDeadlines()
    {
        timer.arm(START_NS + 5);
        timer.arm(START_NS + 9);

        assertEquals(START_NS + 5, timers.pollDeadlineNs());
        assertEquals(0, runAt(START_NS + 4));
        assertEquals(1, runAt(START_NS + 5));
        assertEquals(0, runAt(START_NS + 9));
        assertEquals(NEVER, timers.pollDeadlineNs());
    }

    @Test
    void shouldNotEndASleepForADeferrableTimer()
    {
        timer.armDeferrable(5);

        assertEquals(NEVER, timers.pollDeadlineNs());
        assertEquals(0, runAt(START_NS + 4));
        assertEquals(1, runAt(START_NS + 5));
    }

    @Test
    void shouldDeferOnlyOptionalHousekeepingAfterASleepAndOnlyForALimitedTime()
    {
        timers.onCycle(false);
        timer.armDeferrable(5);
        timers.get(TimerId.ACK).handler(() -> 10).armDeferrable(5);
        timers.get(TimerId.RELEASE).handler(() -> 100).arm(START_NS + 5);

        assertEquals(110, runAfterSleepAt(START_NS + 5));
        assertEquals(0, runAfterSleepAt(START_NS + 99 * MS_NS));
        assertEquals(1, runAfterSleepAt(START_NS + 100 * MS_NS));
    }

    @Test
    void shouldPollForInputBeforeASleep()
    {
        timer.poller(timer::wake);

        assertTrue(timers.pollDeadlineNs() <= START_NS);
        timer.stop();
        assertEquals(0, runAt(START_NS));
        assertEquals(NEVER, timers.pollDeadlineNs());
    }

    @Test
    void shouldPollHousekeepingOncePerMillisecondAndTheDataPathInEveryCycle()
    {
        final int[] counts = new int[2];
        timer.poller(() -> counts[0]++);
        timers.get(TimerId.JOURNAL).poller(() -> counts[1]++);
        for (int i = 0; i < 30; i++)
        {
            clock.update(START_NS + i * MS_NS / 10, 0);
            timers.onCycle(false);
            runAt(clock.nowNs());
        }

        assertArrayEquals(new int[]{3, 30}, counts);
    }

    @Test
    void shouldRetryAHandlerThatHasThrownAnException()
    {
        timer.handler(() -> Integer.parseInt("invalid")).wake();
        assertThrows(NumberFormatException.class, () -> runAt(START_NS));
        timer.handler(() -> 1);

        assertEquals(START_NS + MS_NS, timers.pollDeadlineNs());
        assertEquals(1, runAt(START_NS));
        assertEquals(NEVER, timers.pollDeadlineNs());
    }

    private int runAfterSleepAt(final long timeNs)
    {
        clock.update(timeNs, 0);
        timers.onCycle(true);
        return runAt(timeNs);
    }

    private int runAt(final long timeNs)
    {
        clock.update(timeNs, 0);
        return timers.run(TimerId.ADDRESSES, TimerId.STATUS);
    }
}
