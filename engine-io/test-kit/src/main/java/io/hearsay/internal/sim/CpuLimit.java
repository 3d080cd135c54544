package io.hearsay.internal.sim;

/**
 * Lets a process run only during the first part of each period. All times are virtual times of the network.
 *
 * @param startNs the start of the first period.
 * @param endNs the time at which the limit is lifted.
 */
record CpuLimit(long startNs, long endNs, long runNs, long periodNs)
{
    static final CpuLimit NONE = new CpuLimit(0, 0, 1, 1);

    boolean isActive(final long nowNs)
    {
        return nowNs < endNs;
    }

    /** Returns the time at which the process can run again, if it needs {@code costNs} of CPU time at {@code nowNs}. */
    long finishNs(final long nowNs, final long costNs)
    {
        if (!isActive(nowNs))
        {
            return nowNs;
        }

        final long phaseNs = (nowNs - startNs) % periodNs;
        final long usedNs = Math.min(phaseNs, runNs) + costNs;
        return Math.min(endNs, nowNs - phaseNs + usedNs / runNs * periodNs + usedNs % runNs);
    }
}
