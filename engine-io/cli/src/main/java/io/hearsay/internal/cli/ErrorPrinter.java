package io.hearsay.internal.cli;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Warning;

/**
 * Prints each error and event on one line. A repeated error is printed at most once per minute, with the number of
 * suppressed repetitions. This class is thread-safe.
 */
final class ErrorPrinter implements EventLog
{
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_TEXTS = 64;

    private final PrintWriter err;
    private final LongSupplier nanoClock;
    private final Map<String, LastReport> lastReportByText = new LinkedHashMap<>(MAX_TEXTS, 0.75f, true)
    {
        @Override
        protected boolean removeEldestEntry(final Map.Entry<String, LastReport> eldest)
        {
            return size() > MAX_TEXTS;
        }
    };

    private static final class LastReport
    {
        private long atNs;
        private long suppressedCount;
    }

    ErrorPrinter(final PrintWriter err)
    {
        this(err, System::nanoTime);
    }

    ErrorPrinter(final PrintWriter err, final LongSupplier nanoClock)
    {
        this.err = err;
        this.nanoClock = nanoClock;
    }

    @Override
    public void onEvent(final String message)
    {
        Terminal.report(err, SafeText.line(message));
    }

    @Override
    public synchronized void onError(final Throwable error)
    {
        final String text = SafeText.line(error.getMessage() == null ? error.toString() : error.getMessage());
        if (error instanceof Warning warning && warning.code().kind() != Warning.Kind.REPORT)
        {
            // Each such warning starts an episode, and their rate is already limited.
            Terminal.report(err, text + " [" + warning.code() + "]");
            return;
        }

        final long nowNs = nanoClock.getAsLong();
        LastReport lastReport = lastReportByText.get(text);
        if (lastReport != null && nowNs - lastReport.atNs < INTERVAL_NS)
        {
            lastReport.suppressedCount++;
            return;
        }

        final long suppressedCount = lastReport == null ? 0 : lastReport.suppressedCount;
        lastReport = new LastReport();
        lastReport.atNs = nowNs;
        lastReportByText.put(text, lastReport);
        Terminal.report(err, text + (suppressedCount == 0 ? "" : " (" + suppressedCount + " repetitions suppressed)"));
    }
}
