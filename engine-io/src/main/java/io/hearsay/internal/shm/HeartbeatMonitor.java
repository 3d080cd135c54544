package io.hearsay.internal.shm;

/**
 * Detects the death of another process from a value that it changes while it lives, without comparing their clocks. One
 * check adds at most a quarter of the timeout to the silence, so a checker that stood still itself, for example because
 * the machine was suspended, declares nobody dead.
 */
public final class HeartbeatMonitor
{
    private static final int MIN_LOOKS = 4;

    private final long timeoutNs;
    private long lastValue;
    private long lastLookNs;
    private long silentNs;

    public HeartbeatMonitor(final long timeoutNs, final long value, final long nowNs)
    {
        this.timeoutNs = timeoutNs;
        lastValue = value;
        lastLookNs = nowNs;
    }

    /** Check the value at the checker's monotonic time; false after a silence of the timeout. */
    public boolean isAlive(final long value, final long nowNs)
    {
        if (value != lastValue)
        {
            lastValue = value;
            silentNs = 0;
        }
        else if (silentNs < timeoutNs)
        {
            silentNs += Math.min(Math.max(0, nowNs - lastLookNs), (timeoutNs + MIN_LOOKS - 1) / MIN_LOOKS);
        }

        lastLookNs = nowNs;
        return silentNs < timeoutNs;
    }
}
