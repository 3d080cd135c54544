package io.hearsay.internal.node.send;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.node.callback.Mailbox;

/**
 * A token bucket that limits one topic to the rate of its slowest listener. A message may overdraw the bucket, so that
 * any length can pass. Thread-safe.
 */
final class TopicPacer
{
    private static final double SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final double BURST_SECONDS = 0.05;

    final String topic;
    private long nodeId;
    private long bytesPerSecond;
    private double tokens;
    private long refilledNs;
    private boolean hasDelayed;
    private long firstDelayNs;
    private long lastDelayNs;

    TopicPacer(final String topic, final long nowNs)
    {
        this.topic = topic;
        refilledNs = nowNs;
    }

    synchronized void limit(final long slowNodeId, final long newBytesPerSecond, final long nowNs)
    {
        refill(nowNs);
        nodeId = slowNodeId;
        bytesPerSecond = newBytesPerSecond;
    }

    /** Returns the member whose listener sets the rate. */
    synchronized long nodeId()
    {
        return nodeId;
    }

    synchronized boolean isOpen(final long nowNs)
    {
        refill(nowNs);
        if (tokens < 0)
        {
            if (!hasDelayed)
            {
                firstDelayNs = nowNs;
            }
            lastDelayNs = nowNs;
            hasDelayed = true;
        }
        return tokens >= 0;
    }

    /** Records an accepted message, whose cost is the space that it takes in a mailbox. */
    synchronized void onAccepted(final int length)
    {
        tokens -= Mailbox.CALL_OVERHEAD + length;
    }

    /** Returns true if messages have had to wait both before and within the given time. */
    synchronized boolean hasDelayedFor(final long durationNs, final long nowNs)
    {
        return hasDelayed && lastDelayNs - firstDelayNs >= durationNs && nowNs - lastDelayNs < durationNs;
    }

    private void refill(final long nowNs)
    {
        final long elapsedNs = Math.max(0, nowNs - refilledNs);
        refilledNs += elapsedNs;
        tokens = Math.min(bytesPerSecond * BURST_SECONDS, tokens + bytesPerSecond * (elapsedNs / SECOND_NS));
    }
}
