package io.hearsay.internal.aeron;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.aeron.AeronBridgeCounter;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class DropsTest
{
    @Test
    void shouldReportFirstDropAtOnceAndLaterDropsOncePerInterval()
    {
        final List<String> reports = new ArrayList<>();
        final Drops drops = new Drops(
            AeronBridgeCounter.TOO_LONG_DROPPED, "here.", new BridgeCounters(), ex -> reports.add(ex.getMessage()));
        for (int nowNs = 0; nowNs < 3; nowNs++)
        {
            drops.onDrop();
            drops.reportIfDue(nowNs);
        }
        drops.reportIfDue(Drops.REPORT_INTERVAL_NS);
        drops.reportIfDue(2 * Drops.REPORT_INTERVAL_NS);
        drops.report();

        assertEquals(
            List.of("The Aeron bridge has dropped 1 message here.", "The Aeron bridge has dropped 3 messages here."),
            reports);
    }
}
