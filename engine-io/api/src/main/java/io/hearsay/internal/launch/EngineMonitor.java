package io.hearsay.internal.launch;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.engine.EngineResources;
import io.hearsay.internal.host.ServiceTask;
import io.hearsay.internal.shm.HeartbeatMonitor;

/**
 * Periodically checks for an agent that is not run, deleted engine files, stalled address lookups and new network
 * interfaces. The checks run on a separate thread, because the engine thread must not allocate or wait for the file
 * system.
 */
final class EngineMonitor
{
    private static final long INTERVAL_MS = 1_000;

    private final EngineResources resources;
    private final DiscoveryRefresh discovery;
    private final LocalMember member;
    private final boolean isExternalAgent;
    private final HeartbeatMonitor progress;
    private boolean isStuck;
    private boolean isDirectoryLost;

    EngineMonitor(
        final EngineResources resources,
        final DiscoveryRefresh discovery,
        final LocalMember member,
        final boolean isExternalAgent)
    {
        this.resources = resources;
        this.discovery = discovery;
        this.member = member;
        this.isExternalAgent = isExternalAgent;
        progress = new HeartbeatMonitor(resources.file().info().livenessTimeoutNs(), 0, System.nanoTime());
    }

    /**
     * Starts the monitoring thread. This daemon thread ends when the <code>released</code> latch reaches zero, or
     * within a second after the engine starts closing.
     */
    void start(final CountDownLatch released)
    {
        new ServiceTask(
            () -> run(released),
            () -> {},
            "the engine directory and discovery are no longer monitored. Restart the node." + Warning.KEEP_TABLES,
            resources.errors()).start("hearsay-monitor");
    }

    private void run(final CountDownLatch released)
    {
        while (released.getCount() > 0 && !discovery.isClosed())
        {
            try
            {
                if (!released.await(INTERVAL_MS, TimeUnit.MILLISECONDS))
                {
                    checkAgent();
                    checkDirectory();
                    discovery.reportStalledLookups();
                    member.recheckLoopbackAddress();
                }
            }
            catch (final InterruptedException ignore)
            {
                // Ignore the interrupt and keep monitoring. The application's error handler runs on this thread and may
                // have set the interrupt flag.
            }
            catch (final OutOfMemoryError ignore)
            {
                // The heap may be exhausted only temporarily, so keep the monitoring loop running.
            }
        }
    }

    private void checkDirectory()
    {
        resources.directory().renewLock();
        final Path lost = resources.directory().findLostFile();
        if (isDirectoryLost != (lost != null))
        {
            isDirectoryLost = lost != null;
            resources.counterReader().set(CounterDescriptor.DIRECTORY_LOST, isDirectoryLost ? 1 : 0);
            if (isDirectoryLost)
            {
                resources.errors().onError(new Warning(Warning.Code.ENGINE_FILE_LOST,
                    "Engine file " + lost + " was deleted or replaced. " +
                    "The node keeps running, but other processes and tools cannot attach until it restarts. " +
                    "Exclude its directory from automatic cleanup." + Warning.KEEP_TABLES));
            }
        }
    }

    /** The clients in this process have no timeout that would reveal this mistake. */
    private void checkAgent()
    {
        final boolean wasStuck = isStuck;
        isStuck = isExternalAgent &&
            !progress.isAlive(resources.counterReader().get(CounterDescriptor.DUTY_CYCLES), System.nanoTime());
        if (isStuck && !wasStuck)
        {
            resources.errors().onError(new Warning(Warning.Code.ENGINE_STUCK,
                "The engine's agent has not run for hearsay.clientLivenessTimeout, so nothing is sent or received. " +
                "Pass engine.agent() to an AgentRunner or AgentInvoker, and do not block that thread."));
        }
    }
}
