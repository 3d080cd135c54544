package io.hearsay.perf.baselines;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NioWindowTest
{
    private final LoadSpec spec = new LoadSpec("nio", "8192", 3, 2, 16, Placement.PROCESS_EACH, IdleMode.BACKOFF, 1);

    @Test
    void shouldShareCountersThroughFile(@TempDir final Path directory)
    {
        final int[] ports = {1, 2, 3};
        try (NioWindow sender = new NioWindow(spec, new ProcessLayout(1, ports, directory.toString()));
            NioWindow receiver = new NioWindow(spec, new ProcessLayout(2, ports, directory.toString())))
        {
            receiver.read(2, 1).setRelease(5);

            assertEquals(5, sender.read(2, 1).getVolatile());
            assertEquals(0, sender.read(2, 0).getVolatile());
            assertEquals(0, sender.read(1, 1).getVolatile());
        }
    }

    @Test
    void shouldKeepSeparateCountersInOneProcess()
    {
        try (NioWindow window = new NioWindow(spec, ProcessLayout.ONE_PROCESS))
        {
            window.read(2, 1).setRelease(7);

            assertEquals(7, window.read(2, 1).getVolatile());
            assertEquals(0, window.read(0, 0).getVolatile());
        }
    }
}
