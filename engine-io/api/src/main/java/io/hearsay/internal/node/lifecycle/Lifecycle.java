package io.hearsay.internal.node.lifecycle;

import java.util.concurrent.TimeUnit;

import io.hearsay.internal.host.DirectCall;
import org.agrona.concurrent.NanoClock;

/**
 * Owns a node's phase. Phases only advance, and the diagram is in ENGINE.md. A closing phase ends when every
 * {@link Component} is drained, or at its deadline. A pause of the whole process does not count toward a deadline,
 * because the awaited threads could not run either. Thread-safe.
 */
public final class Lifecycle
{
    /** The longest that one step of the shutdown waits for work that the application need not finish. */
    public static final long GRACE_NS = TimeUnit.SECONDS.toNanos(1);
    /** The time that the engine may need to start, or to stop after <code>hearsay.closeTimeout</code>. */
    public static final long ENGINE_GRACE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long MAX_STEP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The phases in the order in which a node passes through them. */
    public enum Phase
    {
        /** The application adds its listeners. */
        CREATED,
        /** The node launches its engine or attaches to one. */
        STARTING,
        /** The node copies the tables, and fetches the messages that it has missed. */
        SYNCING,
        RUNNING,
        /** Accepted requests and the calls of durable listeners finish. They can still use the node. */
        DRAINING,
        /** The node accepts no operations, and passes the queued ones to the engine. */
        FLUSHING,
        /** One-way messages are delivered. The node's own engine serves its dependent members, and departs. */
        LEAVING,
        /** All futures complete, and listeners receive their queued calls. */
        COMPLETING,
        /** The application gets only the remaining errors, and the node's threads end. */
        CLOSED;

        public boolean isClosing()
        {
            return compareTo(DRAINING) >= 0;
        }
    }

    private final NanoClock clock;
    private final long closeTimeoutNs;
    private volatile Phase phase = Phase.CREATED;
    private volatile Throwable failure;
    private volatile Thread closer;
    private volatile boolean isCloseCalled;
    private long tickNs;
    /** The time since the shutdown began, and the values of that time at which the phase began and must end. */
    private long closingNs;
    private long phaseStartNs;
    private long deadlineNs;

    public Lifecycle(final NanoClock clock, final long closeTimeoutNs)
    {
        this.clock = clock;
        this.closeTimeoutNs = closeTimeoutNs;
    }

    public Phase phase()
    {
        return phase;
    }

    /** Returns the reason why the node has failed, or null. */
    public Throwable failure()
    {
        return failure;
    }

    public boolean isCloseCalled()
    {
        return isCloseCalled;
    }

    /** Returns the thread that has last called {@link #close()} and waits, which may be a listener's, or null. */
    public Thread closer()
    {
        return closer;
    }

    /** Enters the phase after the given one. Returns false if the node is not in the given phase. */
    public synchronized boolean advanceFrom(final Phase current)
    {
        return phase == current && transition(Phase.values()[current.ordinal() + 1]);
    }

    /** Begins a graceful shutdown, and returns the previous phase. */
    public synchronized Phase close()
    {
        final Phase previous = phase;
        isCloseCalled = true;
        if (!DirectCall.isActive())
        {
            closer = Thread.currentThread();
        }
        transition(previous == Phase.CREATED ? Phase.CLOSED : Phase.DRAINING);
        return previous;
    }

    /** Records a failure, and skips to a closing phase. Does not allocate, because the heap may be exhausted. */
    public synchronized void fail(final Throwable cause, final Phase next)
    {
        if (failure == null)
        {
            failure = cause;
        }
        transition(next);
    }

    private boolean transition(final Phase next)
    {
        if (next.compareTo(phase) <= 0)
        {
            return false;
        }

        phaseStartNs = closingNs;
        final long graceNs = Math.min(GRACE_NS, closeTimeoutNs);
        deadlineNs = switch (next)
        {
            case CREATED, STARTING, SYNCING, RUNNING -> Long.MAX_VALUE;
            case DRAINING -> closeTimeoutNs + graceNs; // A durable listener's last call can begin at the timeout.
            case FLUSHING -> Math.max(closeTimeoutNs, closingNs + graceNs);
            case LEAVING, COMPLETING -> closingNs + closeTimeoutNs + ENGINE_GRACE_NS;
            case CLOSED -> closingNs + 2 * GRACE_NS;
        };
        phase = next;
        return true;
    }

    /** Counts the time since the previous cycle of a closing node. */
    public synchronized void tick()
    {
        final long nowNs = clock.nanoTime();
        closingNs += closingNs == 0 ? 1 : Math.min(MAX_STEP_NS, nowNs - tickNs); // The first call starts the count.
        tickNs = nowNs;
    }

    /** Returns the time that the node has spent in its current closing phase. */
    public synchronized long elapsedNs()
    {
        return closingNs - phaseStartNs;
    }

    /** Ends the current closing phase without waiting for the components. */
    public synchronized void expirePhase()
    {
        deadlineNs = closingNs;
    }

    public synchronized boolean isPhaseExpired()
    {
        return closingNs >= deadlineNs;
    }

    /** Returns true once the shutdown has taken <code>hearsay.closeTimeout</code>. */
    public synchronized boolean isCloseTimeoutExpired()
    {
        return closingNs >= closeTimeoutNs;
    }

    /** Returns the longest time for which a caller waits for the shutdown. */
    public long maxCloseNs()
    {
        return 2 * (closeTimeoutNs + ENGINE_GRACE_NS);
    }
}
