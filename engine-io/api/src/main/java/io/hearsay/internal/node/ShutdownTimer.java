package io.hearsay.internal.node;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Wait;

/**
 * Limits one wait during the shutdown of a node. A pause of the whole process does not count, because the awaited
 * threads could not run either.
 */
final class ShutdownTimer
{
    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Host host;
    private final Wait wait;
    private final long startNs;
    private final long timeoutNs;
    private long remainingNs;
    private long checkedNs;

    ShutdownTimer(final Host host, final long timeoutNs)
    {
        this.host = host;
        this.timeoutNs = timeoutNs;
        wait = new Wait(host, null, null);
        startNs = host.nanoTime();
        checkedNs = startNs;
        remainingNs = timeoutNs;
    }

    /** Counts the time since the previous call, and returns true if the timeout has been used up. */
    boolean hasExpired()
    {
        final long nowNs = host.nanoTime();
        remainingNs -= Math.min(MAX_STEP_NS, nowNs - checkedNs);
        checkedNs = nowNs;
        return remainingNs <= 0;
    }

    /** Leaves at least the given time, but no more than the whole timeout. */
    void extendTo(final long minNs)
    {
        remainingNs = Math.max(remainingNs, Math.min(minNs, timeoutNs));
    }

    void pause()
    {
        wait.pause(Wait.FIRST, startNs, Long.MAX_VALUE);
    }
}
