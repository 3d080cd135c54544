package io.hearsay.system.swarm;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.internal.host.Host;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.system.check.ClientHistory;
import io.hearsay.system.check.ClientHistory.Kind;
import io.hearsay.system.check.Interval;
import io.hearsay.system.workload.ClientWorkload;

import static java.time.Duration.ofNanos;

/** Runs a {@link ClientWorkload} on a simulated host, which is that of the engine only for an embedded client. */
final class ClientProcess implements ClientWorkload.Recorder
{
    private static final long OPERATION_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(200);
    /** The interval after the last message, which keeps the retries during a long partition cheap. */
    private static final long RETRY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long MIN_IDLE_NS = TimeUnit.MICROSECONDS.toNanos(40);
    private static final long MAX_IDLE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int MAX_MESSAGES = 300;
    private static final int LAST_MESSAGES = 5;

    private enum End
    {
        NONE, CLOSE, KILL
    }

    private final Cluster cluster;
    private final ClientHistory history;
    private final SimulatedHost host;
    private final Path directory;
    private final ClientWorkload workload;
    private End end = End.NONE;
    private boolean isConnected;
    private long busyNs;
    private long pollNs;
    private long operationNs;
    private long finalOperationNs;
    private int messageCount;

    ClientProcess(final Cluster cluster, final ClientHistory history, final SimulatedHost host, final Path directory)
    {
        this.cluster = cluster;
        this.history = history;
        this.host = host;
        this.directory = directory;
        workload = ClientWorkload.of(history.toString(), history.mode(), this);
        host.start(this::doWork, () -> pollNs - cluster.nowNs(), () -> history.add(cluster.nowNs(), Kind.KILLED, ""));
    }

    boolean isRunning()
    {
        return history.isRunning() && end == End.NONE;
    }

    boolean isEmbedded()
    {
        return history.mode() == ClientHistory.Mode.EMBEDDED;
    }

    SimulatedHost host()
    {
        return host;
    }

    /** Stops the process for a time. An embedded client only stops polling. */
    void pause(final Duration duration)
    {
        final Interval period = cluster.step(history + " pauses", duration);
        if (isEmbedded())
        {
            pollNs = Math.max(pollNs, period.endNs());
        }
        else
        {
            host.suspend(duration);
        }
        cluster.schedule(duration, () -> history.onPaused(new Interval(
            period.startNs(), Math.max(period.startNs(), Math.min(period.endNs(), history.firstNs(Kind.KILLED))))));
    }

    /** Closes the client directly after it has committed some messages. */
    void close()
    {
        cluster.log(history + " closes");
        end = End.CLOSE;
    }

    /** Kills the process. If it is able to, it first commits some messages that the engine has no time to read. */
    void kill()
    {
        cluster.log(history + " is killed");
        end = End.KILL;
        cluster.schedule(ofNanos(isConnected ? MAX_IDLE_NS : 0), host::kill);
    }

    void onLogged(final Throwable error)
    {
        if (error != null)
        {
            workload.onError(error);
        }
    }

    @Override
    public void add(final Kind kind, final String text)
    {
        if (!host.isDead())
        {
            history.add(cluster.nowNs(), kind, text);
            if (kind != Kind.COMMITTED && kind != Kind.CONFIRMED && kind != Kind.UNCONFIRMED)
            {
                cluster.log("  " + history + ": " + kind + " " + text);
            }
        }
    }

    @Override
    public void onMessage(final String payload)
    {
        history.deliveries.add(new ClientHistory.Delivery(cluster.nowNs(), cluster.history().find(payload)));
    }

    private int doWork()
    {
        if (cluster.nowNs() < pollNs)
        {
            return 0;
        }
        isConnected = isConnected || workload.connect(directory);
        if (!isConnected)
        {
            return Host.TERMINATED;
        }

        final int work = workload.doWork();
        final long nowNs = cluster.nowNs();
        if (work > 0)
        {
            busyNs = nowNs;
        }
        pollNs = Math.max(pollNs, nowNs + Math.min(MAX_IDLE_NS, Math.max(MIN_IDLE_NS, nowNs - busyNs)));
        if (end != End.NONE || work == 0 && workload.isTerminated())
        {
            IntStream.range(0, LAST_MESSAGES).forEach(i -> workload.publish());
            if (end == End.KILL)
            {
                cluster.schedule(Duration.ZERO, host::kill);
                return 0;
            }
            workload.close();
            return Host.TERMINATED;
        }
        // The checker accepts a missing entry only if its write was refused in the last second of the run.
        if (nowNs >= (cluster.isFinishing() ? finalOperationNs : operationNs))
        {
            operationNs = nowNs + (messageCount < MAX_MESSAGES ? OPERATION_INTERVAL_NS : RETRY_INTERVAL_NS);
            finalOperationNs = nowNs + OPERATION_INTERVAL_NS;
            workload.register();
            if (!cluster.isFinishing() && messageCount++ < MAX_MESSAGES)
            {
                workload.publish();
            }
        }
        return work;
    }
}
