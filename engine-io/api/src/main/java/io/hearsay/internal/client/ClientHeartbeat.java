package io.hearsay.internal.client;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.internal.host.SharedThreads;
import org.agrona.collections.ArrayUtil;

/**
 * The daemon thread that serves all clients in this process. It sends their heartbeats and reconnects them to their
 * engines. An error never terminates the thread.
 */
final class ClientHeartbeat implements Runnable
{
    private static final Object LOCK = new Object();
    private static final long JOIN_TIMEOUT_MS = 1_000;
    private static final long MAX_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static ClientHeartbeat instance;

    private final Thread thread;

    /** Is replaced under the lock for each change, so that the thread can iterate without allocating. */
    private volatile Attachment[] clients = {};

    private ClientHeartbeat()
    {
        thread = SharedThreads.create(() -> new Thread(null, this, "hearsay-client", 0, false));
        thread.setDaemon(true);
    }

    static void add(final Attachment client)
    {
        synchronized (LOCK)
        {
            if (instance == null)
            {
                instance = new ClientHeartbeat();
                instance.clients = ArrayUtil.add(instance.clients, client);
                instance.thread.start();
            }
            else
            {
                instance.clients = ArrayUtil.add(instance.clients, client);
                LockSupport.unpark(instance.thread);
            }
        }
    }

    /** Unregisters a client. If it was the last client, waits up to a second for the heartbeat thread to terminate. */
    static void remove(final Attachment client)
    {
        final Thread stopping;
        synchronized (LOCK)
        {
            if (instance == null)
            {
                return;
            }

            instance.clients = ArrayUtil.remove(instance.clients, client);
            if (instance.clients.length > 0)
            {
                return;
            }

            stopping = instance.thread;
            instance = null;
        }

        LockSupport.unpark(stopping);
        if (stopping != Thread.currentThread())
        {
            try
            {
                stopping.join(JOIN_TIMEOUT_MS);
            }
            catch (final InterruptedException ignore)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void run()
    {
        while (clients.length > 0)
        {
            long intervalNs = MAX_INTERVAL_NS;
            for (final Attachment client : clients)
            {
                intervalNs = Math.min(intervalNs, maintain(client));
            }
            // Clear the interrupt flag, because an interrupted thread cannot park.
            Thread.interrupted();
            LockSupport.parkNanos(this, intervalNs);
        }
    }

    /** Sends one client's heartbeat, and returns the time in nanoseconds until its next heartbeat is due. */
    private long maintain(final Attachment client)
    {
        try
        {
            client.maintain(System.nanoTime());
            return client.current().heartbeatIntervalNs;
        }
        catch (final Throwable ex)
        {
            report(ex);
            return MAX_INTERVAL_NS;
        }
    }

    /**
     * Passes an error to the uncaught exception handler. The heartbeat thread keeps running, because other clients
     * depend on it.
     */
    private void report(final Throwable error)
    {
        try
        {
            thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
        }
        catch (final Throwable ignore)
        {
            // Like the JVM, ignore exceptions from the uncaught exception handler.
        }
    }
}
