package io.hearsay.internal.core.failuredetection;

/**
 * The local health multiplier of Lifeguard (Dadgar, Phillips and Currey, 2018). A node that is itself being paused, for
 * example by garbage collection or CPU throttling, misses its peers' packets and must be slower to blame the peers.
 * <p>
 * Lifeguard infers local trouble from missing responses. This node measures it directly, as a long interval between two
 * duty cycles, so that failed peers do not slow down their own detection.
 * <p>
 * A sleeping agent is not woken for a measurement, so it notices a pause only if the pause delays a wake-up. An agent
 * that suspects a peer sleeps only until the next probe, and so notices every pause.
 */
final class LocalHealth
{
    static final int MAX_MULTIPLIER = 4;

    /** With the default timeouts, a higher value would let receipts expire before a crashed member is excluded. */
    private static final int MAX_RUNNING_MULTIPLIER = 2;

    private final long pauseNs;
    private final long recoveryNs;
    private long cycleNs;
    private long awakeSinceNs;
    private long changedNs;
    private int multiplier = 1;

    /**
     * Creates a healthy state.
     *
     * @param pauseNs the interval between duty cycles that counts as a pause and raises the multiplier by one.
     * @param recoveryNs the time without a pause that lowers the multiplier by one.
     */
    LocalHealth(final long pauseNs, final long recoveryNs)
    {
        this.pauseNs = pauseNs;
        this.recoveryNs = recoveryNs;
    }

    /** Records the time until which the agent has slept on purpose. */
    void onAwake(final long sinceNs)
    {
        awakeSinceNs = sinceNs;
    }

    void onCycle(final long nowNs)
    {
        if (cycleNs != 0 && nowNs - Math.max(cycleNs + intervalNs(), awakeSinceNs) > pauseNs - intervalNs())
        {
            multiplier = Math.min(MAX_MULTIPLIER, multiplier + 1);
            changedNs = nowNs;
        }
        else if (multiplier > 1 && nowNs - changedNs >= recoveryNs)
        {
            multiplier--;
            changedNs = nowNs;
        }
        cycleNs = nowNs;
    }

    /** Returns the interval between measurements while the agent is awake. A longer one would look like a pause. */
    long intervalNs()
    {
        return pauseNs / 2;
    }

    /** Returns the factor by which a wait for an ACK is discounted. It is lower if no pause interrupted the wait. */
    int multiplier(final long waitedNs)
    {
        return waitedNs >= pauseNs ? multiplier : Math.min(multiplier, MAX_RUNNING_MULTIPLIER);
    }
}
