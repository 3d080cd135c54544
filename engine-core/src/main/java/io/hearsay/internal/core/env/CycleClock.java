package io.hearsay.internal.core.env;

import org.agrona.collections.LongLongConsumer;
import org.agrona.concurrent.NanoClock;

/**
 * Caches the time of the current duty cycle. The agent updates it once per cycle. It advances within a cycle only if
 * the node was paused before it received a datagram, because the datagram would otherwise appear to be much older.
 */
public final class CycleClock
{
    public static final long MS_NS = 1_000_000L;

    /**
     * The value of the engine's monotonic clock at startup. The clock starts at one day instead of 0, so that an unset
     * timestamp of 0 always appears to be far in the past.
     */
    public static final long START_NS = 86_400_000_000_000L;

    /** The deadline of a component that has nothing to do until it receives input. */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * The longest time for which an idle agent sleeps. Housekeeping, such as refreshing the status tables, runs in any
     * cycle in which it is due, and causes an extra cycle only after this time.
     */
    public static final long HOUSEKEEPING_NS = 1_000 * MS_NS;

    /** A deadline that is closer than this is awaited by running cycles, because a sleep takes a millisecond. */
    public static final long MIN_SLEEP_NS = 50_000;

    /** A longer interval between two duty cycles is a pause. A shorter one is comparable to network delay. */
    private static final long MIN_PAUSE_NS = 10 * MS_NS;
    private static final long OVERLOAD_NS = 500 * MS_NS;

    private final NanoClock source;
    private final long offsetNs;
    private long firstCycleNs = START_NS;
    private long nowNs;
    private long elapsedNs;
    private long nowUs;
    private long nowMs;
    private long receivedNs;
    private long receiveDelayNs;
    private long lengthSincePause;
    private long sleepEndNs;
    private long awakeSinceNs;
    private boolean hasUnreadDatagrams;

    /** A leaky bucket that fills while the node is short of CPU time for more than a quarter of the time. */
    private long overloadNs;
    private LongLongConsumer listener = (monotonicNs, epochUs) -> {};

    public CycleClock(final NanoClock source)
    {
        this.source = source;
        offsetNs = source.nanoTime() - START_NS;
    }

    /** Reads the monotonic clock, bypassing the cache. */
    public long readNs()
    {
        return source.nanoTime() - offsetNs;
    }

    /** Sets the function that receives the source's time and the wall-clock time whenever the cached time advances. */
    public void listener(final LongLongConsumer function)
    {
        listener = function;
    }

    public void update(final long monotonicNs, final long epochUs)
    {
        if (nowNs != 0 && monotonicNs - Math.max(nowNs, sleepEndNs) > MIN_PAUSE_NS &&
            monotonicNs - nowNs > receiveDelayNs)
        {
            receiveDelayNs = monotonicNs - nowNs;
            lengthSincePause = 0;
        }
        elapsedNs = monotonicNs - nowNs;
        final long lateNs = monotonicNs - Math.max(nowNs, sleepEndNs);
        final long busyNs = nowNs != 0 && (hasUnreadDatagrams || lateNs > MIN_PAUSE_NS) ? Math.max(0, lateNs) : 0;
        overloadNs = Math.max(0, Math.min(2 * OVERLOAD_NS, overloadNs + 4 * busyNs - elapsedNs));
        awakeSinceNs = Math.max(awakeSinceNs, Math.min(monotonicNs, sleepEndNs));
        sleepEndNs = 0;
        if (nowNs == 0)
        {
            firstCycleNs = monotonicNs;
        }
        nowNs = monotonicNs;
        nowUs = epochUs;
        nowMs = epochUs / 1_000;
        listener.accept(monotonicNs + offsetNs, epochUs);
    }

    /** Records that the agent sleeps until a deadline or until input arrives. Such a sleep is not a pause. */
    public void onSleep(final long deadlineNs)
    {
        // A sleeping agent may be asked again, and the time that it has slept by then is still not a pause.
        sleepEndNs = sleepEndNs == 0 ? deadlineNs : Math.max(deadlineNs, Math.min(sleepEndNs, readNs()));
    }

    /**
     * Returns the deadline of a component that is in the middle of an operation, and waits for a condition that does
     * not wake the agent. An example is space in a socket buffer.
     */
    public long retryNs()
    {
        return nowNs + MS_NS;
    }

    /** Returns the time at which the latest sleep ended, or its deadline if the agent has woken up late. */
    public long awakeSinceNs()
    {
        return awakeSinceNs;
    }

    /** Records that a datagram has just been read from the transport. */
    public void onDatagram(final int length)
    {
        receivedNs = readNs();
        if (receivedNs - nowNs > MIN_PAUSE_NS)
        {
            update(receivedNs, nowUs + receivedNs / 1_000 - nowNs / 1_000);
        }
        lengthSincePause += length;
        hasUnreadDatagrams = true;
    }

    /**
     * Returns the exact time at which the current datagram was read. An RTT sample that used the time of the duty cycle
     * could be shorter than the path allows.
     */
    public long receivedNs()
    {
        return receivedNs;
    }

    /** Returns the number of bytes received since the pause that determines {@link #receiveDelayNs()}. */
    public long lengthSincePause()
    {
        return lengthSincePause;
    }

    /**
     * Records the result of polling the transport.
     *
     * @param isDrained true if the datagrams that arrived during a pause have all been received.
     * @param isAtLimit true if the poll has returned as many datagrams as it may.
     */
    public void onPolled(final boolean isDrained, final boolean isAtLimit)
    {
        if (isDrained)
        {
            receiveDelayNs = 0;
        }
        hasUnreadDatagrams = isAtLimit && !isDrained;
    }

    /** Returns true if the node has recently been paused or behind its socket for much of the time. */
    public boolean isOverloaded()
    {
        return overloadNs > OVERLOAD_NS;
    }

    /**
     * Returns the time for which a datagram may have waited because this node was paused: the longest pause since the
     * receive queue was last empty, or 0.
     */
    public long receiveDelayNs()
    {
        return receiveDelayNs;
    }

    /**
     * Returns the time of the first duty cycle, at which every wait for other nodes begins. It can be seconds after
     * {@link #START_NS}, because the engine restores its tables first.
     */
    public long firstCycleNs()
    {
        return firstCycleNs;
    }

    /** Returns the monotonic time of the current duty cycle, in nanoseconds. */
    public long nowNs()
    {
        return nowNs;
    }

    /** Returns the time since the previous duty cycle, in nanoseconds. */
    public long elapsedNs()
    {
        return elapsedNs;
    }

    /** Returns the wall-clock time of the current duty cycle, in microseconds since the epoch. */
    public long nowUs()
    {
        return nowUs;
    }

    /** Returns the wall-clock time of the current duty cycle, in milliseconds since the epoch. */
    public long nowMs()
    {
        return nowMs;
    }
}
