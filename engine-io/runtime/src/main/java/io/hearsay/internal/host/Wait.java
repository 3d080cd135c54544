package io.hearsay.internal.host;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import org.agrona.concurrent.AgentInvoker;

/**
 * Waits for a condition that another thread or process changes. The caller spins briefly, and then sleeps until the
 * event source wakes it. It polls with a growing interval if there is no source, or if the host is simulated.
 *
 * @param host the host that provides the time.
 * @param engineInvoker runs the engine during the wait, or is null if another thread runs the engine.
 * @param source reports that the condition may have changed, or is null.
 * @param blocksEngine returns true if the engine cannot run while the calling thread waits.
 */
public record Wait(Host host, AgentInvoker engineInvoker, EventSource source, BooleanSupplier blocksEngine)
{
    /** The value that ends {@link #await} unsuccessfully. */
    public static final long CLOSED = -1;

    /** The token for the first call of {@link #pause}. */
    public static final long FIRST = -1;

    /** Result of {@link #pause}: the wait has timed out, or the thread is interrupted. */
    public static final long EXPIRED = -2;

    private static final long SPIN_NS = TimeUnit.MICROSECONDS.toNanos(20);
    private static final int PARKS_PER_WAIT = 8;

    /** Creates a wait that the engine's thread may use. */
    public Wait(final Host host, final AgentInvoker engineInvoker, final EventSource source)
    {
        this(host, engineInvoker, source, () -> false);
    }

    /** Waits until a value reaches a target. Returns false on timeout or interrupt, or if it is {@link #CLOSED}. */
    public boolean await(final long target, final long timeoutNs, final LongSupplier value)
    {
        final long startNs = host.nanoTime();
        long token = FIRST;
        long now = value.getAsLong();
        while (now < target && now != CLOSED && token != EXPIRED)
        {
            token = pause(token, startNs, timeoutNs);
            now = value.getAsLong();
        }
        return now != CLOSED && now >= target;
    }

    /** Waits until a condition holds, and returns false on timeout. An interrupt is preserved, but has no effect. */
    public boolean awaitUninterruptibly(final BooleanSupplier condition, final long timeoutNs)
    {
        final long startNs = host.nanoTime();
        boolean isInterrupted = false;
        try
        {
            for (long token = FIRST; !condition.getAsBoolean(); token = Math.max(FIRST, token))
            {
                if (host.nanoTime() - startNs >= timeoutNs)
                {
                    return false;
                }
                isInterrupted |= Thread.interrupted();
                token = pause(token, startNs, timeoutNs);
            }
            return true;
        }
        finally
        {
            if (isInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns a wait for a condition that the event source does not report. */
    public Wait polling()
    {
        return new Wait(host, engineInvoker, null, blocksEngine);
    }

    /** Works like {@link #pause} without spinning first, for a condition that is known to take longer. */
    public long sleep(final long token, final long startNs, final long timeoutNs)
    {
        return pause(token, startNs - SPIN_NS, timeoutNs + SPIN_NS);
    }

    /**
     * Pauses once between two checks of a condition. The interrupt flag is preserved.
     *
     * @param token {@link #FIRST}, or the result of the previous call.
     * @return the token for the next call, or {@link #EXPIRED}.
     * @throws IllegalStateException if the caller is a {@link DirectCall}, or would block the engine.
     */
    public long pause(final long token, final long startNs, final long timeoutNs)
    {
        final long elapsedNs = host.nanoTime() - startNs;
        if (elapsedNs >= timeoutNs || Thread.currentThread().isInterrupted())
        {
            return EXPIRED;
        }

        DirectCall.forbid("wait for the engine");
        if (engineInvoker == null && blocksEngine.getAsBoolean())
        {
            throw new IllegalStateException("Cannot wait for the engine on the thread \"" +
                Thread.currentThread().getName() + "\", because this thread runs the engine. Use a timeout of 0 and " +
                "retry in a later duty cycle, wait on another thread, or use a client with " +
                "ClientContext.engineInvoker().");
        }
        if (source != null && engineInvoker == null && host == Host.REAL && elapsedNs >= SPIN_NS)
        {
            if (token != FIRST)
            {
                source.await(token, timeoutNs - elapsedNs);
            }
            return source.prepare();
        }
        if (engineInvoker == null || engineInvoker.invoke() == 0)
        {
            host.pause(elapsedNs < SPIN_NS ? 0 : Math.min(Signal.POLL_INTERVAL_NS, elapsedNs / PARKS_PER_WAIT));
        }
        return FIRST;
    }
}
