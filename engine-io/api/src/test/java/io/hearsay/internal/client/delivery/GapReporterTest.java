package io.hearsay.internal.client.delivery;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.GapCause;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class GapReporterTest
{
    private final List<String> reports = new ArrayList<>();
    private long nowNs;
    private final GapReporter reporter =
        new GapReporter(error -> reports.add(error.getMessage()), nodeId -> null, () -> nowNs);

    @ParameterizedTest
    @EnumSource(GapCause.class)
    void shouldSummarizeASeriesAndReportItsRemainder(final GapCause cause)
    {
        for (int i = 0; i < 1_000; i++)
        {
            reporter.onGap(0xab, 11, 12, cause);
        }
        assertLast(1, "up to 2 messages (from|to) node 0+ab ." + cause);

        nowNs += GapReporter.INTERVAL_NS;
        reporter.reportIfDue();
        reporter.onGap(0, 1, 0, cause);
        assertLast(2, "up to 1998 messages");

        reporter.close();
        assertLast(3, "an unknown number of messages");
    }

    @Test
    void shouldCountTheGapsOfMembersThatItCannotName()
    {
        for (int nodeId = 1; nodeId <= 1 + GapReporter.MAX_MEMBERS + 500; nodeId++)
        {
            reporter.onGap(nodeId, 1, 1, GapCause.LOST);
        }
        assertLast(1, "up to 1 message from");
        reporter.close();

        assertLast(2, "up to 500 messages from any member");
    }

    private void assertLast(final int count, final String pattern)
    {
        assertEquals(count, reports.size());
        assertTrue(reports.get(count - 1).matches(".*" + pattern + ".*"), reports::toString);
    }
}
