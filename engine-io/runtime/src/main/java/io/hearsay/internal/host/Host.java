package io.hearsay.internal.host;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.spi.PacketTransport;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * Provides clocks, randomness, threads, disks and the network to engines and clients. The default methods use the
 * real machine. The test kit overrides them to give each node a simulated machine.
 */
public interface Host extends NanoClock, EpochClock
{
    /** The machine that this JVM runs on. */
    Host REAL = new Host() {};

    /** The real or simulated machine to use when the current thread creates an engine or a client. */
    ThreadLocal<Host> CURRENT = new CurrentHost();

    /** The sentinel value that a background service returns from its duty cycle to signal that it has stopped. */
    int TERMINATED = -1;

    /**
     * A bound network endpoint.
     *
     * @param transport sends and receives datagrams.
     * @param address the local address that the transport is bound to.
     * @param advertisedAddress selects the address to advertise, given the seed addresses.
     */
    record Endpoint(PacketTransport transport, String address, Function<List<String>, String> advertisedAddress)
    {
    }

    @Override
    default long nanoTime()
    {
        return System.nanoTime();
    }

    /** Returns the current time in milliseconds since the epoch. */
    @Override
    default long time()
    {
        return System.currentTimeMillis();
    }

    /** Returns a cryptographically secure, nonzero random number. */
    default long random()
    {
        return new SecureRandom().longs().filter(number -> number != 0).findFirst().orElseThrow();
    }

    /** Returns the value of a system property, or null if it is not set. */
    default String property(final String key)
    {
        return System.getProperty(key);
    }

    /**
     * Returns options that override the application's configuration. A simulated host needs them because the
     * application's key files and addresses do not exist in the simulation.
     */
    default Map<EngineProperty, String> overrides()
    {
        return Map.of();
    }

    /**
     * Parks the calling thread for about the given duration, but may return early. A duration of 0 only calls
     * {@link Thread#onSpinWait()}.
     */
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
     * Runs a service in the background until it terminates.
     *
     * @return the service's thread, or null if this host runs the service without a thread of its own.
     */
    default Thread start(final Service service)
    {
        return service.startThread(() -> run(service));
    }

    private static void run(final Service service)
    {
        for (int work = service.doWork(); work != TERMINATED; work = service.doWork())
        {
            Thread.interrupted(); // Application code may have set the flag, and an interrupted thread cannot sleep.
            final long idleNs = work == 0 ? service.idleNs() : 0;
            if (idleNs > 0)
            {
                service.sleep(idleNs);
            }
        }
    }

    /** Makes the services that have no thread of their own check for input. */
    default void wake()
    {
    }

    /** Creates a scheduler with one daemon thread of the given name. The caller shuts it down. */
    default ScheduledExecutorService newScheduler(final String threadName)
    {
        return new ScheduledThreadPoolExecutor(1, daemonThreads(threadName));
    }

    /**
     * Creates a daemon thread that runs tasks in order. Submitting a task does not allocate.
     *
     * @param capacity the number of tasks that can wait.
     * @param afterTask runs on that thread after each task.
     */
    default ExecutorService newExecutor(final String threadName, final int capacity, final Runnable afterTask)
    {
        return new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(capacity), daemonThreads(threadName))
        {
            @Override
            protected void afterExecute(final Runnable task, final Throwable failure)
            {
                afterTask.run();
            }
        };
    }

    /** Returns a thread-safe source of secret keys. */
    default RandomGenerator secureRandom()
    {
        return new SecureRandom();
    }

    private static ThreadFactory daemonThreads(final String threadName)
    {
        return task ->
        {
            final Thread thread = new Thread(task, threadName);
            thread.setDaemon(true);
            return thread;
        };
    }

    /**
     * Returns the default handler for exceptions thrown by application callbacks. The default applies when the
     * application has not configured an error handler.
     */
    default ErrorHandler errorHandler()
    {
        return ErrorLogger.BLOCKING;
    }

    /** Creates an incomplete future. In a simulation, waiting on the future runs the simulation instead of blocking. */
    default <T> CompletableFuture<T> newFuture()
    {
        return new HandoverFuture<>();
    }

    /** Returns the device that holds a directory. */
    default Disk disk(final Path directory)
    {
        return Disk.REAL;
    }

    /** Allocates zeroed memory that only this process can access. */
    default Memory allocate(final int length)
    {
        final Memory memory = Memory.allocate(length);
        memory.buffer().setMemory(0, length, (byte)0);
        return memory;
    }

    /** Opens a simulated endpoint for a bind address. Returns null if the caller must bind a real socket. */
    default Endpoint open(final String bind)
    {
        return null;
    }
}
