package io.hearsay.internal.cli;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;

import io.hearsay.engine.History;

/**
 * Parses the starting point of a replay: <code>memory</code>, <code>beginning</code>, a journal position or a time.
 */
final class HistoryParser
{
    static final String TIME_EXAMPLES = "2026-01-31T12:00:00Z, or 2026-01-31T12:00 or 2026-01-31 in local time.";

    private static final String MEMORY = "memory";
    private static final String BEGINNING = "beginning";
    private static final int DATE_LENGTH = 10;

    private HistoryParser()
    {
    }

    static History parse(final String text)
    {
        if (text.equals(MEMORY))
        {
            return History.inMemory();
        }
        if (text.equals(BEGINNING))
        {
            return History.inJournal();
        }
        if (!text.isEmpty() && text.chars().allMatch(character -> character >= '0' && character <= '9'))
        {
            return History.inJournalFrom(position(text));
        }

        try
        {
            return History.inJournalSince(time(text, ZoneId.systemDefault()));
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException("'" + text + "' is not a valid starting point. " +
                "Use 'memory', 'beginning', a journal position or a time such as " + TIME_EXAMPLES, ex);
        }
    }

    private static long position(final String text)
    {
        try
        {
            return Long.parseLong(text);
        }
        catch (final NumberFormatException ex)
        {
            throw new IllegalArgumentException(
                "Journal position " + text + " is too large. Use a position from 'hearsay journal list'.", ex);
        }
    }

    /** Parses an ISO 8601 date or time. The given zone applies if the text has no UTC offset. */
    static Instant time(final String text, final ZoneId zone)
    {
        try
        {
            final Instant time = instant(text.trim().replace(' ', 'T'), zone);
            time.toEpochMilli();
            return time;
        }
        catch (final DateTimeException | ArithmeticException ex)
        {
            throw new IllegalArgumentException("'" + text + "' is not a valid time. Examples: " + TIME_EXAMPLES, ex);
        }
    }

    private static Instant instant(final String text, final ZoneId zone)
    {
        if (text.length() <= DATE_LENGTH)
        {
            return LocalDate.parse(text).atStartOfDay(zone).toInstant();
        }

        final String time = text.substring(DATE_LENGTH);
        final boolean hasZone = time.endsWith("Z") || time.endsWith("z") || time.indexOf('+') > 0 ||
            time.indexOf('-') > 0;
        return hasZone ? Instant.parse(text) : LocalDateTime.parse(text).atZone(zone).toInstant();
    }
}
