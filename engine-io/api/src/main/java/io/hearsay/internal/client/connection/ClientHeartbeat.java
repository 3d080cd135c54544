package io.hearsay.internal.client.connection;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import io.hearsay.internal.host.SharedThreads;
import org.agrona.LangUtil;
import org.agrona.collections.ArrayUtil;

import static io.hearsay.internal.client.connection.ClientErrors.HEARTBEAT_THREAD;

/**
 * The service that sends the heartbeats of all polling clients of a host, and reconnects them to their engines. It
 * serves all clients in one cycle, so more clients cause no more wake-ups. An error never terminates it.
 */
public final class ClientHeartbeat implements Service
{
    private static final long JOIN_TIMEOUT_MS = 1_000;
    private static final long MAX_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The service of each host that has clients. This map is also the lock. */
    private static final Map<Host, ClientHeartbeat> INSTANCES = new IdentityHashMap<>();

    private final Host host;
    private Thread thread;

    /** Is replaced under the lock for each change, so that a cycle can iterate without allocating. */
    private volatile Attachment[] clients = {};

    /** The value of {@link #clients} in the latest cycle. */
    private Attachment[] served;
    private long deadlineNs;

    private ClientHeartbeat(final Host host)
    {
        this.host = host;
    }

    public static void add(final Host host, final Attachment client)
    {
        synchronized (INSTANCES)
        {
            final ClientHeartbeat instance = INSTANCES.computeIfAbsent(host, ClientHeartbeat::new);
            instance.clients = ArrayUtil.add(instance.clients, client);
            if (instance.clients.length == 1)
            {
                instance.thread = host.start(instance);
            }
            instance.wake();
        }
    }

    /** Unregisters a client. If it was the last client, waits up to a second for the heartbeat thread to terminate. */
    public static void remove(final Host host, final Attachment client)
    {
        final Thread stopping;
        synchronized (INSTANCES)
        {
            final ClientHeartbeat instance = INSTANCES.get(host);
            if (instance == null)
            {
                return;
            }

            instance.clients = ArrayUtil.remove(instance.clients, client);
            if (instance.clients.length > 0)
            {
                return;
            }

            INSTANCES.remove(host);
            instance.wake();
            stopping = instance.thread;
        }

        if (stopping != null && stopping != Thread.currentThread())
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

    private void wake()
    {
        LockSupport.unpark(thread);
        host.wake();
    }

    @Override
    public int doWork()
    {
        if (idleNs() > 0)
        {
            return 0;
        }

        served = clients;
        long intervalNs = MAX_INTERVAL_NS;
        Throwable failure = null;
        for (final Attachment client : served)
        {
            try
            {
                client.maintain(host.nanoTime());
                intervalNs = Math.min(intervalNs, client.current().heartbeatIntervalNs);
            }
            catch (final Throwable ex) // The remaining clients still need their heartbeats.
            {
                failure = ex;
            }
        }
        deadlineNs = host.nanoTime() + intervalNs;
        if (failure != null)
        {
            LangUtil.rethrowUnchecked(failure);
        }

        return served.length == 0 ? Host.TERMINATED : 1;
    }

    @Override
    public long idleNs()
    {
        return served == clients ? Math.max(0, deadlineNs - host.nanoTime()) : 0;
    }

    @Override
    public Thread startThread(final Runnable loop)
    {
        final Thread shared =
            SharedThreads.create(() -> new Thread(null, () -> supervise(loop), HEARTBEAT_THREAD, 0, false));
        shared.setDaemon(true);
        shared.start();
        return shared;
    }

    @Override
    public void abort()
    {
        for (final Attachment client : clients)
        {
            remove(host, client);
            client.abort();
        }
    }

    private void supervise(final Runnable loop)
    {
        while (clients.length > 0)
        {
            try
            {
                loop.run();
            }
            catch (final Throwable ex)
            {
                report(ex);
            }
        }
    }

    /**
     * Passes an error to the uncaught exception handler. The heartbeat thread keeps running, because other clients
     * depend on it.
     */
    private static void report(final Throwable error)
    {
        try
        {
            final Thread thread = Thread.currentThread();
            thread.getUncaughtExceptionHandler().uncaughtException(thread, error);
        }
        catch (final Throwable ignore)
        {
            // Like the JVM, ignore exceptions from the uncaught exception handler.
        }
    }
}
