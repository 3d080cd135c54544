package io.hearsay.internal.client.connection;

import org.agrona.concurrent.NanoClock;

/**
 * The monotonic clock of an engine in another process. Processes normally share that clock, but a time namespace gives
 * it another origin. The attach handshake measures the difference, as in Cristian's algorithm ("Probabilistic clock
 * synchronization", 1989), so the error is at most the duration of the handshake. Thread-safe.
 */
final class RemoteClock implements NanoClock
{
    private static final long UNKNOWN = Long.MIN_VALUE;

    private final NanoClock localClock;
    private final long requestNs;
    private volatile long offsetNs = UNKNOWN;

    /** Must be called before the client sends its attach request. */
    RemoteClock(final NanoClock localClock)
    {
        this.localClock = localClock;
        requestNs = localClock.nanoTime();
    }

    /** Measures the offset once, given the engine's time when it accepted the client, or 0 if it has not yet. */
    void synchronize(final long acceptedNs)
    {
        if (offsetNs == UNKNOWN && acceptedNs != 0)
        {
            final long responseNs = localClock.nanoTime();
            final boolean isSameClock = acceptedNs - requestNs >= 0 && responseNs - acceptedNs >= 0;
            // The lowest possible offset never lets an entry expire early.
            offsetNs = isSameClock ? 0 : acceptedNs - responseNs;
        }
    }

    boolean isShared()
    {
        return offsetNs == 0;
    }

    /** Returns the engine's time, or the earliest possible time until the offset is known. */
    @Override
    public long nanoTime()
    {
        final long knownNs = offsetNs;
        return knownNs == UNKNOWN ? Long.MIN_VALUE : localClock.nanoTime() + knownNs;
    }
}
