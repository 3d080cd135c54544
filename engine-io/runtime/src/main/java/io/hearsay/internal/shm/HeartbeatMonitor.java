package io.hearsay.internal.shm;

/**
 * Detects that another process has died by checking whether its heartbeat value keeps changing. This requires no
 * synchronized clocks.
 * <p>
 * The time between two checks is counted as at most a quarter of the timeout. A timeout therefore takes at least four
 * checks, and cannot be caused by a single long pause of the monitoring process, such as a machine suspend.
 */
public final class HeartbeatMonitor
{
    private static final int MIN_CHECKS = 4;

    private final long timeoutNs;
    private long lastValue;
    private long lastCheckNs;
    private long sinceHeartbeatNs;

    public HeartbeatMonitor(final long timeoutNs, final long value, final long nowNs)
    {
        this.timeoutNs = timeoutNs;
        lastValue = value;
        lastCheckNs = nowNs;
    }

    /**
     * Records the heartbeat value observed at the given monotonic time. Returns false if the value has not changed
     * within the timeout.
     */
    public boolean isAlive(final long value, final long nowNs)
    {
        if (value != lastValue)
        {
            lastValue = value;
            sinceHeartbeatNs = 0;
        }
        else if (sinceHeartbeatNs < timeoutNs)
        {
            sinceHeartbeatNs += Math.min(Math.max(0, nowNs - lastCheckNs), (timeoutNs + MIN_CHECKS - 1) / MIN_CHECKS);
        }

        lastCheckNs = nowNs;
        return sinceHeartbeatNs < timeoutNs;
    }
}
