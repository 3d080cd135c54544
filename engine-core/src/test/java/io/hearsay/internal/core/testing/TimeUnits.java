package io.hearsay.internal.core.testing;

/**
 * Common time units in nanoseconds, for writing durations such as <code>300 * MS_NS</code>.
 */
public final class TimeUnits
{
    public static final long US_NS = 1_000L;
    public static final long MS_NS = 1_000 * US_NS;
    public static final long SECOND_NS = 1_000 * MS_NS;
    public static final long MINUTE_NS = 60 * SECOND_NS;
    public static final long HOUR_NS = 60 * MINUTE_NS;

    private TimeUnits()
    {
    }
}
