package io.hearsay.internal.cli;

import java.io.StringWriter;

import io.hearsay.internal.core.spi.EventLog;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MINUTE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ErrorPrinterTest
{
    private final StringWriter errors = new StringWriter();
    private long nowNs = Long.MAX_VALUE - MINUTE_NS / 2;
    private final ErrorPrinter printer = new ErrorPrinter(new LineFeedWriter(errors), () -> nowNs);

    @Test
    void shouldPrintRepeatedErrorOncePerMinute()
    {
        for (int i = 0; i < 100; i++)
        {
            printer.onError(new IllegalStateException("no\nfile"));
            printer.onError(new IllegalStateException());
            nowNs += MINUTE_NS / 50;
        }

        assertEquals(
            """
            hearsay: no file
            hearsay: java.lang.IllegalStateException
            hearsay: no file (49 repetitions suppressed)
            hearsay: java.lang.IllegalStateException (49 repetitions suppressed)
            """,
            errors.toString());
    }

    @Test
    void shouldPrintEventsInTheFormatOfErrors()
    {
        EventLog.log(printer, "Admitted\na");
        assertEquals("hearsay: Admitted a\n", errors.toString());
    }

    @Test
    void shouldLimitNumberOfTrackedErrors()
    {
        for (int i = 0; i < 1_000; i++)
        {
            printer.onError(new IllegalStateException("error " + i % 65));
        }
        assertEquals(1_000, errors.toString().lines().count());
        printer.onError(new IllegalStateException("error 24"));
        assertTrue(errors.toString().endsWith("hearsay: error 24\n"));
        assertEquals(1_000, errors.toString().lines().count());
    }
}
