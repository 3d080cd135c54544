package io.hearsay.internal.status;

import java.util.HexFormat;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Formats numbers and durations as human-readable ASCII text.
 */
public final class Amounts
{
    private static final double THOUSAND = 1_000.0;

    private Amounts()
    {
    }

    /** Formats a number with thousands separators and without abbreviating it, for example <code>1,234,567</code>. */
    public static String full(final long value)
    {
        return String.format(Locale.ROOT, "%,d", value);
    }

    /** Formats a latency, for example <code>412 us</code>, <code>1.2 ms</code> or <code>3.4 s</code>. */
    public static String time(final long timeUs)
    {
        if (timeUs < TimeUnit.MILLISECONDS.toMicros(1))
        {
            return timeUs + " us";
        }

        final boolean isSeconds = timeUs >= TimeUnit.SECONDS.toMicros(1);
        final double value = timeUs / (isSeconds ? THOUSAND * THOUSAND : THOUSAND);
        return String.format(Locale.ROOT, "%.1f %s", value, isSeconds ? "s" : "ms");
    }

    /** Formats a duration, for example <code>0.4 s</code>, <code>12 min</code> or <code>3 days</code>. */
    public static String duration(final long durationMs)
    {
        final long seconds = TimeUnit.MILLISECONDS.toSeconds(Math.max(0, durationMs));
        if (seconds < 10)
        {
            return String.format(Locale.ROOT, "%.1f s", Math.floor(Math.max(0, durationMs) / 100.0) / 10);
        }
        if (seconds < TimeUnit.MINUTES.toSeconds(2))
        {
            return seconds + " s";
        }
        if (seconds < TimeUnit.HOURS.toSeconds(2))
        {
            return TimeUnit.SECONDS.toMinutes(seconds) + " min";
        }

        return seconds < TimeUnit.DAYS.toSeconds(2) ?
            TimeUnit.SECONDS.toHours(seconds) + " h" : TimeUnit.SECONDS.toDays(seconds) + " days";
    }

    /** Formats a node ID as 16 hexadecimal digits. */
    public static String nodeId(final long nodeId)
    {
        return HexFormat.of().toHexDigits(nodeId);
    }
}
