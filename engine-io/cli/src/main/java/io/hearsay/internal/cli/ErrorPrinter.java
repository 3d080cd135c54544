package io.hearsay.internal.cli;

import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import org.agrona.ErrorHandler;

/** Prints errors, one a line; a repeated one at most once a minute, with the number of times in between. Any thread. */
final class ErrorPrinter implements ErrorHandler
{
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_TEXTS = 64;

    private final PrintWriter err;
    private final LongSupplier nanoClock;
    private final Map<String, Told> toldByText = new LinkedHashMap<>(MAX_TEXTS, 0.75f, true)
    {
        @Override
        protected boolean removeEldestEntry(final Map.Entry<String, Told> eldest)
        {
            return size() > MAX_TEXTS;
        }
    };

    private static final class Told
    {
        private long atNs;
        private long silentCount;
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
    public synchronized void onError(final Throwable error)
    {
        final String text = SafeText.line(error.getMessage() == null ? error.toString() : error.getMessage());
        final long nowNs = nanoClock.getAsLong();
        Told told = toldByText.get(text);
        if (told != null && nowNs - told.atNs < INTERVAL_NS)
        {
            told.silentCount++;
            return;
        }

        final long silentCount = told == null ? 0 : told.silentCount;
        told = new Told();
        told.atNs = nowNs;
        toldByText.put(text, told);
        Terminal.report(err, text + (silentCount == 0 ? "" : " (and " + silentCount + " times before)"));
    }
}
