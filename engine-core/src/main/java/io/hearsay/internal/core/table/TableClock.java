package io.hearsay.internal.core.table;

/**
 * Provides <em>table time</em>, in which a replica keeps expiry deadlines and the ages of writers. Table time follows
 * the monotonic clock, so a wrong wall clock cannot expire the entries of other nodes.
 * <p>
 * Only the length of a restart must be measured with the wall clock. The result is provisional until contact with a
 * peer shows that the wall clock is plausible, or the node turns out to be alone.
 */
public final class TableClock
{
    private long monotonicUs;
    private long wallUs;

    /** Table time minus monotonic time. */
    private long monotonicOffsetUs;

    /** Table time minus wall-clock time, when the wall clock was last known to be plausible. */
    private long wallOffsetUs;
    private long resumedFromUs;
    private boolean isProvisional;

    public TableClock(final long monotonicNs, final long epochUs)
    {
        update(monotonicNs, epochUs);
        monotonicOffsetUs = wallUs - monotonicUs;
    }

    public void update(final long monotonicNs, final long epochUs)
    {
        monotonicUs = monotonicNs / 1_000;
        wallUs = epochUs;
    }

    long nowUs()
    {
        return monotonicUs + monotonicOffsetUs;
    }

    long monotonicNs()
    {
        return monotonicUs * 1_000;
    }

    long wallUs()
    {
        return wallUs;
    }

    /** Converts a table time to the wall-clock time. */
    long toWallUs(final long timeUs)
    {
        return timeUs - nowUs() + wallUs;
    }

    long wallOffsetUs()
    {
        return wallOffsetUs;
    }

    /** Returns the latest time that is certain to have passed. */
    long certainUs()
    {
        return isProvisional ? resumedFromUs : nowUs();
    }

    /** Continues from the values of {@link #certainUs()} and {@link #wallOffsetUs()} before a restart. */
    void resume(final long savedUs, final long savedWallOffsetUs)
    {
        resumedFromUs = savedUs;
        wallOffsetUs = savedWallOffsetUs;
        isProvisional = true;
        estimate(wallUs);
    }

    /**
     * Accepts the wall clock as plausible. Returns true if table time was provisional and may have jumped.
     *
     * @param witnessUs the time on a peer's wall clock. The earlier clock measures the restart, because an entry that
     *     expires too early on one node is deleted on all nodes.
     */
    boolean confirm(final long witnessUs)
    {
        final boolean wasProvisional = isProvisional;
        if (wasProvisional)
        {
            estimate(Math.min(wallUs, witnessUs));
        }
        isProvisional = false;
        wallOffsetUs = nowUs() - wallUs;
        return wasProvisional;
    }

    boolean isProvisional()
    {
        return isProvisional;
    }

    private void estimate(final long epochUs)
    {
        monotonicOffsetUs = Math.max(resumedFromUs, epochUs + wallOffsetUs) - monotonicUs;
    }
}
