package io.hearsay.internal.pacing;

import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.NullMarked;

/** A token bucket that a message may overdraw, so that any length can pass. It starts empty. Not thread-safe. */
@NullMarked
final class TokenBucket
{
    private static final double SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final double BURST_SECONDS = 0.05;

    private long bytesPerSecond;
    private double tokens;
    private long refilledNs;

    TokenBucket(final long nowNs)
    {
        refilledNs = nowNs;
    }

    void rate(final long newBytesPerSecond, final long nowNs)
    {
        refill(nowNs);
        bytesPerSecond = newBytesPerSecond;
    }

    /** Returns the seconds until the next message may pass, which are infinite while the rate is 0. */
    double waitSeconds(final long nowNs)
    {
        refill(nowNs);
        return tokens < 0 ? -tokens / bytesPerSecond : 0;
    }

    void take(final int length)
    {
        tokens -= length;
    }

    private void refill(final long nowNs)
    {
        final long elapsedNs = Math.max(0, nowNs - refilledNs);
        refilledNs += elapsedNs;
        tokens = Math.min(bytesPerSecond * BURST_SECONDS, tokens + bytesPerSecond * (elapsedNs / SECOND_NS));
    }
}
