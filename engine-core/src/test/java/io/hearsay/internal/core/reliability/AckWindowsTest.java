package io.hearsay.internal.core.reliability;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.ComponentFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.options.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AckWindowsTest
{
    private final Env env = new ComponentFixture(new Settings()).node.env;
    private final EngineCounters counters = env.counters();
    private final List<Integer> expired = new ArrayList<>();
    private final AckWindows windows = new AckWindows(4, expired::add, env);

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 63})
    void shouldCloseWhenMoreThanHalfHaveAcknowledged(final int recipients)
    {
        for (int acks = 0; acks <= recipients; acks++)
        {
            windows.open(acks, 7, recipients, 100);
            for (int i = 0; i < acks; i++)
            {
                windows.onAck(acks);
            }
            assertEquals(2 * acks > recipients ? 0 : 1, windows.onCycle(100));
        }
    }

    @Test
    void shouldReportOriginOfEachWindowThatTimesOut()
    {
        windows.open(1, 7, 3, 100);
        windows.open(2, 8, 1, 100);
        windows.open(3, 9, 1, 200);
        windows.onAck(1);
        windows.onAck(2);

        assertEquals(0, windows.onCycle(99));
        assertEquals(1, windows.onCycle(100));
        assertEquals(1, windows.onCycle(200));

        assertEquals(List.of(7, 9), expired);
        assertEquals(2, counters.get(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
    }

    @Test
    void shouldIgnoreLateAndUnknownAcks()
    {
        windows.open(1, 7, 1, 100);
        windows.onCycle(100);

        windows.onAck(1);
        windows.onAck(2);

        assertEquals(0, windows.onCycle(200));
        assertEquals(List.of(7), expired);
    }

    @Test
    void shouldNotLetOneLostPacketHoldUpAllPushesUntilALongTimeout()
    {
        windows.open(0, 7, 1, Long.MAX_VALUE);
        for (int number = 1; number < 4; number++)
        {
            assertEquals(0, windows.onCycle(0));
            windows.open(number, 8, 1, 100);
            windows.onAck(number);
        }

        assertEquals(1, windows.onCycle(0));
        assertEquals(List.of(7), expired);
        assertTrue(windows.hasCapacity());
    }

    @Test
    void shouldFreeSlotsInOpeningOrder()
    {
        for (int number = 0; number < 4; number++)
        {
            windows.open(number, 7, 1, 100);
        }
        for (int oldest = 0; oldest < 20; oldest += 2)
        {
            windows.onAck(oldest + 1);
            windows.onCycle(0);
            assertFalse(windows.hasCapacity());

            windows.onAck(oldest);
            windows.onCycle(0);
            windows.open(oldest + 4, 7, 1, 100);
            assertTrue(windows.hasCapacity());
            windows.open(oldest + 5, 7, 1, 100);
        }
    }
}
