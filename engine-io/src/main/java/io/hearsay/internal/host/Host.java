package io.hearsay.internal.host;

import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntSupplier;

import io.hearsay.internal.core.config.EngineProperty;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The machine that engines and clients run on: its clocks, randomness, threads and network. The methods here are those
 * of the real one; the test kit simulates another for each of its nodes.
 */
public interface Host extends NanoClock, EpochClock
{
    /** This machine. */
    Host REAL = new Host() {};

    /** Host of the engines and clients that a thread creates. */
    ThreadLocal<Host> CURRENT = new CurrentHost();

    /** Result of a duty cycle: it was the last one. */
    int ENDED = -1;

    /**
     * Where a node meets the network.
     *
     * @param address          that it is bound to.
     * @param addressForOthers selects the address to advertise, given the seed addresses.
     */
    record Port(PacketTransport transport, String address, Function<List<String>, String> addressForOthers)
    {
    }

    @Override
    default long nanoTime()
    {
        return System.nanoTime();
    }

    /** Milliseconds since the epoch. */
    @Override
    default long time()
    {
        return System.currentTimeMillis();
    }

    /** A random number that nobody can guess; never 0. */
    default long random()
    {
        return new SecureRandom().longs().filter(number -> number != 0).findFirst().orElseThrow();
    }

    /** A system property, or null. */
    default String property(final String key)
    {
        return System.getProperty(key);
    }

    /** Returns the options that replace the application's, because its keys and addresses do not exist here. */
    default Map<EngineProperty, String> overrides()
    {
        return Map.of();
    }

    /** Let the calling thread wait, at most about so long; 0 is a spin. */
    default void pause(final long durationNs)
    {
        if (durationNs == 0)
        {
            Thread.onSpinWait();
        }
        else
        {
            LockSupport.parkNanos(durationNs);
        }
    }

    /**
     * Take over the duty cycles of a service.
     *
     * @param cycle returns the work that it did, or {@link #ENDED}.
     * @param abort releases memory and files as if the process had died.
     * @return false if the service has to start a thread for them.
     */
    default boolean runs(final IntSupplier cycle, final Runnable abort)
    {
        return false;
    }

    /** Creates a scheduler with one daemon thread of the given name. The caller shuts it down. */
    default ScheduledExecutorService newScheduler(final String threadName)
    {
        return new ScheduledThreadPoolExecutor(1, task ->
        {
            final Thread thread = new Thread(task, threadName);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Handler of what callbacks throw if the application has none. */
    default ErrorHandler errorHandler()
    {
        return ErrorLogger.INSTANCE;
    }

    /** A future that the caller will complete, for whoever waits. */
    default <T> CompletableFuture<T> newFuture()
    {
        return new CompletableFuture<>();
    }

    /** Open a simulated port in the place of an address to bind. Null if there is a network. */
    default Port open(final String bind)
    {
        return null;
    }
}
