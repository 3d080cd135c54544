package io.hearsay.internal.cli;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;

import io.hearsay.History;

/** Parser of histories: <code>memory</code>, or in a journal <code>beginning</code>, a position, or a time. */
final class HistoryText
{
    static final String TIME_EXAMPLES = "2026-01-31T12:00:00Z, or local: 2026-01-31T12:00 or 2026-01-31";

    private static final String MEMORY = "memory";
    private static final String BEGINNING = "beginning";
    private static final int DATE_LENGTH = 10;

    private HistoryText()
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
            return History.inJournalSince(time(text, ZoneId.systemDefault()).toEpochMilli());
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException("'" + text + "' is neither '" + MEMORY + "' nor '" + BEGINNING +
                "' nor a position nor a time like " + TIME_EXAMPLES, ex);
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
            throw new IllegalArgumentException("position " + text + " is behind the end of any journal", ex);
        }
    }

    /** Parse a time, in this zone if the text names none. */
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
            throw new IllegalArgumentException("'" + text + "' is no time like " + TIME_EXAMPLES, ex);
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
