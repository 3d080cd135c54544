package io.hearsay.perf.rig;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;

import static io.hearsay.perf.rig.PreemptionMonitor.WINDOW_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

class PreemptionMonitorTest
{
    private final CachedNanoClock clock = new CachedNanoClock();
    private final PreemptionMonitor monitor = new PreemptionMonitor(clock);

    private void poll(final long nowNs, final PreemptionMonitor.Source source) throws IOException
    {
        clock.update(nowNs);
        monitor.poll(source);
    }

    @Test
    void shouldIncludeAPreemptionDuringItsOwnReading() throws IOException
    {
        poll(WINDOW_NS, () ->
        {
            clock.advance(WINDOW_NS);
            return true;
        });

        assertArrayEquals(new long[]{0, 2 * WINDOW_NS}, monitor.windowsSince(0));
    }

    @Test
    void shouldRecordPreemptedWindowsButNotSlowCycles() throws IOException
    {
        poll(10 * WINDOW_NS, () -> false);
        poll(11 * WINDOW_NS - 1, () -> true);
        poll(11 * WINDOW_NS, () -> true);
        poll(12 * WINDOW_NS, () -> false);

        assertArrayEquals(new long[]{10 * WINDOW_NS, 11 * WINDOW_NS}, monitor.windowsSince(0));
        assertArrayEquals(new long[0], monitor.windowsSince(11 * WINDOW_NS));
    }

    @Test
    void shouldParseTheNumberAfterAPrefix()
    {
        final byte[] text = "voluntary:\t12\nnonvoluntary:\t345\n".getBytes(StandardCharsets.US_ASCII);
        final byte[] prefix = "nonvoluntary:\t".getBytes(StandardCharsets.US_ASCII);

        assertEquals(345, PreemptionMonitor.Kernel.numberAfter(prefix, text, text.length));
        assertEquals(0, PreemptionMonitor.Kernel.numberAfter(prefix, text, 20));
    }
}
