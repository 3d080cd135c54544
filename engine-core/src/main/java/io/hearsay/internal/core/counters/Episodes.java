package io.hearsay.internal.core.counters;

import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Warning;
import org.jspecify.annotations.NullMarked;

import java.util.concurrent.TimeUnit;

/**
 * The episodes of one row of {@link Conditions}, which decides which of them are logged. A row may log {@link #BURST}
 * episodes in quick succession, and then one per minute, as in the generic cell rate algorithm. The end of an episode
 * is logged if its start was. The next record states the number of omitted episodes. Not thread-safe.
 */
@NullMarked
final class Episodes
{
    static final int BURST = 5;
    static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    /** Limits the share of the shared table that one name in a text can take. */
    private static final int MAX_TEXT_LENGTH = 1_000;

    private final EventLog log;
    private State state = State.ENDED;
    private Warning warning;

    /** The object that the error handler receives, which is the warning unless an exception was caught. */
    private Throwable report;

    /** The warning with which the episode was logged. Its end repeats that text, so that a search finds both. */
    private Warning logged;
    private long startNs;
    private long startMs;
    private long repeatCount;
    private long omittedCount;

    /** The time at which the row may log a whole burst again. */
    private long restedNs;

    private enum State
    {
        ENDED, UNLOGGED, LOGGED
    }

    Episodes(final Warning first, final EventLog log, final long nowNs)
    {
        this.log = log;
        warning = first;
        report = first;
        logged = first;
        restedNs = nowNs;
    }

    boolean isActive()
    {
        return state != State.ENDED;
    }

    /** Returns true if the row has nothing to show or to log, and a new row would log no more than this one. */
    boolean isDisposable(final long nowNs)
    {
        return !isActive() && omittedCount == 0 && nowNs - restedNs >= 0;
    }

    /** Starts an episode or updates the current one, and returns true if the {@link #row} has changed. */
    boolean raise(final Warning next, final Throwable nextReport, final long nowNs, final long nowMs)
    {
        final boolean isChanged = !isActive() || !next.text().equals(warning.text());
        warning = next;
        report = nextReport;
        if (!isActive())
        {
            state = State.UNLOGGED;
            startNs = nowNs;
            startMs = nowMs;
            repeatCount = 0;
            onTimer(nowNs);
        }
        return isChanged;
    }

    /** Counts a further occurrence of an event. */
    void onRepeated()
    {
        repeatCount++;
    }

    /** Ends the episode. The end of an event that has occurred only once is no news. */
    void end(final boolean isEvent, final long nowNs)
    {
        final State previous = state;
        state = State.ENDED;
        if (previous == State.UNLOGGED)
        {
            omittedCount++;
        }
        else if (!isEvent)
        {
            log.onEvent("Ended after " + describe(nowNs - startNs) + ": " + summary());
        }
        else if (repeatCount > 0 || warning.code().level() == System.Logger.Level.INFO)
        {
            log.onEvent("Ended after " + (repeatCount == 0 ? "1 occurrence" : repeatCount + 1 + " occurrences") + ": " +
                summary());
        }
    }

    /** Logs whatever the rate limit has held back, if it now permits that. */
    void onTimer(final long nowNs)
    {
        final boolean hasNews = state == State.UNLOGGED || state == State.ENDED && omittedCount > 0;
        if (!hasNews || restedNs - nowNs > (BURST - 1) * INTERVAL_NS)
        {
            return;
        }

        restedNs = nowNs + Math.max(0, restedNs - nowNs) + INTERVAL_NS;
        if (omittedCount > 0)
        {
            log.onEvent("Started and ended " + (omittedCount == 1 ? "once more" : omittedCount + " more times") +
                " without being logged: " + summary());
            omittedCount = 0;
        }
        if (state == State.UNLOGGED)
        {
            state = State.LOGGED;
            logged = warning;
            logStart();
        }
    }

    private void logStart()
    {
        if (warning.code().level() == System.Logger.Level.INFO)
        {
            log.onEvent(warning.getMessage() + " [" + warning.code() + "]");
        }
        else
        {
            log.onError(report);
        }
    }

    Condition row(final String suffix)
    {
        final String text = warning.text();
        return new Condition(
            warning.code().name(), warning.code().kind() == Warning.Kind.PROBLEM, warning.memberId(), warning.topic(),
            startMs, (text.length() > MAX_TEXT_LENGTH ? text.substring(0, MAX_TEXT_LENGTH) + "..." : text) + suffix);
    }

    /** Returns the first sentence, because the remedy no longer applies. */
    private String summary()
    {
        final int end = logged.text().indexOf(". ");
        return (end < 0 ? logged.text() : logged.text().substring(0, end + 1)) + " [" + logged.code() + "]";
    }

    private static String describe(final long durationNs)
    {
        final long seconds = TimeUnit.NANOSECONDS.toSeconds(durationNs);
        return seconds == 0 ? TimeUnit.NANOSECONDS.toMillis(durationNs) + " ms" : seconds + " s";
    }
}
