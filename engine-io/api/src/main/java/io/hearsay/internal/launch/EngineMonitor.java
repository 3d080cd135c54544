package io.hearsay.internal.launch;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.engine.CounterReader;
import io.hearsay.internal.engine.EngineResources;
import io.hearsay.internal.engine.FileTasks;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import io.hearsay.internal.host.ServiceTask;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.keys.KeyRotation;
import io.hearsay.internal.shm.HeartbeatMonitor;

/**
 * Runs an engine's {@link FileTasks}, and periodically checks for changed key files, an agent that is not run, deleted
 * engine files, stalled address lookups and a changed local address. The same timer runs the {@link OwnerTimer}. The
 * monitor has a separate thread, because the engine thread must not allocate or wait for the file system.
 */
final class EngineMonitor implements Service
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** The time for which a changed key file must stay the same before it is read. */
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Host host;
    private final FileTasks tasks;
    private final Signal signal;
    private final EngineResources resources;
    private final DiscoveryRefresh discovery;
    private final LocalMember member;
    private final KeyRotation keys;
    private final boolean isExternalAgent;
    private final HeartbeatMonitor progress;
    /** The state of the signal before the latest cycle. */
    private long token;
    private long checkDeadlineNs;
    private volatile OwnerTimer owner = latestNs -> latestNs;

    EngineMonitor(
        final Host host,
        final FileTasks tasks,
        final EngineResources resources,
        final DiscoveryRefresh discovery,
        final LocalMember member,
        final KeyRotation keys,
        final boolean isExternalAgent)
    {
        this.host = host;
        this.tasks = tasks;
        signal = new Signal(host);
        checkDeadlineNs = host.nanoTime() + INTERVAL_NS;
        this.resources = resources;
        this.discovery = discovery;
        this.member = member;
        this.keys = keys;
        this.isExternalAgent = isExternalAgent;
        progress = new HeartbeatMonitor(resources.file().info().livenessTimeoutNs(), 0, System.nanoTime());
    }

    /** Starts the daemon thread, which ends when the engine releases its resources. */
    void start()
    {
        tasks.start(signal::signal);
        host.start(this);
    }

    /** Adds the owner's work to every further check. Thread-safe. */
    void owner(final OwnerTimer timer)
    {
        owner = timer;
    }

    @Override
    public Thread startThread(final Runnable loop)
    {
        return new ServiceTask(
            loop,
            tasks::stop,
            "the key files, the engine directory and discovery are no longer monitored. Restart the node." +
            Warning.KEEP_TABLES,
            resources.conditions()).start("hearsay-monitor");
    }

    @Override
    public int doWork()
    {
        token = signal.prepare();
        if (tasks.isStopped())
        {
            return Host.TERMINATED;
        }

        try
        {
            final int work = tasks.drain();
            if (checkDelayNs() == 0)
            {
                check();
            }

            return work;
        }
        catch (final OutOfMemoryError ignore)
        {
            return 1; // The heap may be exhausted only temporarily, and tasks may be left.
        }
    }

    private void check()
    {
        checkDeadlineNs = host.nanoTime() + INTERVAL_NS;
        checkDeadlineNs = owner.onTick(checkDeadlineNs); // This comes first, because the file system may block.
        if (keys.poll(host.nanoTime()) && checkDelayNs() > SETTLE_NS)
        {
            checkDeadlineNs = host.nanoTime() + SETTLE_NS;
        }

        member.recheckAddress();
        checkState();
        if (host == Host.REAL) // The other checks concern real files and threads.
        {
            checkAgent();
            checkDirectory();
            discovery.reportStalledLookups();
        }
    }

    private long checkDelayNs()
    {
        return discovery.isClosed() ? Long.MAX_VALUE : Math.max(0, checkDeadlineNs - host.nanoTime());
    }

    @Override
    public long idleNs()
    {
        return signal.prepare() == token ? checkDelayNs() : 0;
    }

    @Override
    public void sleep(final long durationNs)
    {
        signal.await(token, durationNs);
        Thread.interrupted(); // An interrupt would close the channel of the next file.
    }

    /** Other members need the state to select the oldest member. An owner publishes it through the engine file. */
    private void checkState()
    {
        final CounterReader counters = resources.counterReader();
        if (NodeState.of(counters.get(EngineField.NODE_STATE)) == NodeState.NONE)
        {
            member.isDegraded(Condition.hasProblem(resources.conditions().rows()));
        }
    }

    private void checkDirectory()
    {
        resources.directory().renewLock();
        final Path lost = resources.directory().findLostFile();
        if (lost == null)
        {
            resources.conditions().clear(Warning.Code.ENGINE_FILE_LOST);
        }
        else
        {
            resources.conditions().raise(new Warning(Warning.Code.ENGINE_FILE_LOST,
                "Engine file " + lost + " was deleted or replaced. " +
                "The node keeps running, but other processes and tools cannot attach until it restarts. " +
                "Exclude its directory from automatic cleanup." + Warning.KEEP_TABLES));
        }
        final boolean isLost = lost != null || resources.conditions().isRaised(Warning.Code.NO_ENGINE_DIRECTORY, 0);
        resources.counterReader().set(CounterDescriptor.DIRECTORY_LOST, isLost ? 1 : 0);
    }

    /** The clients in this process have no timeout that would reveal this mistake. */
    private void checkAgent()
    {
        if (!isExternalAgent ||
            progress.isAlive(resources.counterReader().get(CounterDescriptor.DUTY_CYCLES), System.nanoTime()))
        {
            resources.conditions().clear(Warning.Code.ENGINE_STUCK);
            return;
        }
        resources.conditions().raise(new Warning(Warning.Code.ENGINE_STUCK,
            "The engine's agent has not run for hearsay.clientLivenessTimeout, so nothing is sent or received. " +
            "Pass engine.agent() to an AgentRunner or AgentInvoker, and do not block that thread."));
    }
}
