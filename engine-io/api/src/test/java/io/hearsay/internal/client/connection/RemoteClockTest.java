package io.hearsay.internal.client.connection;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RemoteClockTest
{
    private long nowNs = 1_000;
    private final RemoteClock clock = new RemoteClock(() -> nowNs);

    @ParameterizedTest(name = "{0}")
    @CsvSource({"the same clock, 1040, 1600", "a later origin, -9000, -8500", "an earlier origin, 9000, 9500"})
    void shouldFollowTheEngineFromItsFirstResponse(final String name, final long acceptedNs, final long expectedNs)
    {
        nowNs += 100;
        clock.synchronize(acceptedNs);
        nowNs += 500;
        clock.synchronize(acceptedNs);

        assertEquals(expectedNs, clock.nanoTime());
        assertEquals(expectedNs == nowNs, clock.isShared());
    }

    @Test
    void shouldPrecedeEveryDeadlineUntilTheEngineResponds()
    {
        clock.synchronize(0);

        assertEquals(Long.MIN_VALUE, clock.nanoTime());
    }
}
