package io.hearsay.perf.baselines;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class NioWindowTest
{
    private final LoadSpec spec = new LoadSpec("nio", "8192", 3, 2, 16, Placement.ALL, IdleMode.BACKOFF, 1);

    @Test
    void shouldKeepSeparateCounters()
    {
        final NioWindow window = new NioWindow(spec);

        window.read(2, 1).setRelease(7);

        assertEquals(7, window.read(2, 1).getVolatile());
        assertEquals(0, window.read(0, 0).getVolatile());
    }
}
