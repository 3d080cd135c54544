package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.rings.RingReader;

/** Measures how long the next record of a publication ring has been claimed but not committed. */
final class OpenClaim
{
    private static final long NO_POSITION = -1;

    private final CycleClock clock;
    private final RingReader reader;
    private long position = NO_POSITION;
    private long sinceNs;

    OpenClaim(final CycleClock clock, final RingReader reader)
    {
        this.clock = clock;
        this.reader = reader;
    }

    /** Records that the next record is not committed, and returns the time since that was first recorded. */
    long onOpen()
    {
        if (position != reader.position())
        {
            position = reader.position();
            sinceNs = clock.nowNs();
        }

        return clock.nowNs() - sinceNs;
    }

    /** Restarts the measurement at the next call of {@link #onOpen()}. */
    void reset()
    {
        position = NO_POSITION;
    }

    /**
     * Calls {@link #onOpen()}, and returns the time of the next check. A commit wakes the engine, but omits the fence
     * that would rule out a race with the start of a sleep. The checks cover that race, and their interval doubles.
     */
    long nextCheckNs()
    {
        return clock.retryNs() + onOpen();
    }
}
