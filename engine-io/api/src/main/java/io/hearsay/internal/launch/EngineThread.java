package io.hearsay.internal.launch;

import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.engine.EngineAgent;
import io.hearsay.internal.host.HeapExhaustion;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import io.hearsay.internal.host.ServiceTask;
import io.hearsay.internal.host.SharedThreads;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.platform.TimerSlack;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;

/**
 * Runs an engine on a dedicated thread. If the engine throws an exception, the thread reports it and continues. If the
 * engine throws an {@link Error}, the protocol state may be inconsistent, so the thread closes the engine and
 * terminates. Clients are immediately notified that the engine has closed.
 */
final class EngineThread implements Service, AutoCloseable
{
    /** After more work than this, further input has probably arrived, and preparing a sleep would be wasted. */
    private static final int LIGHT_WORK_COUNT = 16;

    private final EngineAgent agent;
    private final ErrorHandler errorHandler;
    private final Host host;
    private final IdleStrategy idleStrategy;
    private final ThreadFactory threadFactory;
    /** The runner of the engine thread, or null if a simulated host runs the engine. */
    private volatile AgentRunner runner;
    private volatile Thread thread;

    EngineThread(
        final EngineAgent agent,
        final IdleStrategy idleStrategy,
        final ErrorHandler errorHandler,
        final ThreadFactory threadFactory,
        final Host host)
    {
        this.host = host;
        agent.onOwnThread();
        this.agent = agent;
        this.errorHandler = errorHandler;
        this.idleStrategy = idleStrategy;
        this.threadFactory = threadFactory;
        host.start(this);
    }

    /** Uses an {@link AgentRunner} instead of the host's loop, because the application can choose its idle strategy. */
    @Override
    public Thread startThread(final Runnable loop)
    {
        // The first use of AgentRunner creates a thread that it keeps in a static field.
        runner = SharedThreads.create(() -> new AgentRunner(
            idleStrategy == null ? new BlockingIdleStrategy(agent, LIGHT_WORK_COUNT) : idleStrategy,
            this::onFailedCycle, null, agent));
        return AgentRunner.startOnThread(runner, task -> threadFactory.newThread(new ServiceTask(
            () -> run(task), () -> {}, "the node and its clients are closing. Restart the node.", this::onTerminated)));
    }

    @Override
    public long idleNs()
    {
        return agent.prepareSleep();
    }

    @Override
    public void abort()
    {
        agent.abort();
    }

    @Override
    public int doWork()
    {
        try
        {
            agent.onAwake();
            return isReleased() ? Host.TERMINATED : agent.doWork();
        }
        catch (final AgentTerminationException ignore)
        {
            return Host.TERMINATED;
        }
        catch (final Exception ex)
        {
            errorHandler.onError(ex);
            return 0;
        }
    }

    private boolean isReleased()
    {
        return agent.released().getCount() == 0;
    }

    /** Returns true if the caller is running on the engine thread. */
    boolean isCurrent()
    {
        return thread == Thread.currentThread();
    }

    private void run(final Runnable task)
    {
        thread = Thread.currentThread();
        TimerSlack.minimize();
        task.run();
    }

    private void onFailedCycle(final Throwable failure)
    {
        HeapExhaustion.awaitRecovery(failure);
        // Do not report an Error here. AgentRunner rethrows it, and it is reported when the thread terminates.
        if (!(failure instanceof Error || failure instanceof AgentTerminationException))
        {
            errorHandler.onError(failure);
        }
    }

    private void onTerminated(final Throwable cause)
    {
        try
        {
            errorHandler.onError(cause);
        }
        finally
        {
            agent.onClose();
        }
    }

    /**
     * Stops the engine and waits for it to terminate. {@link AgentRunner#close()} makes only its first caller wait, so
     * this method is synchronized to make concurrent callers wait too.
     */
    @Override
    public synchronized void close()
    {
        if (runner == null)
        {
            new Wait(host, null, agent.wakeups().stateSignal()).await(
                1, TimeUnit.MILLISECONDS.toNanos(agent.closeTimeoutMs()), () -> isReleased() ? 1 : 0);
            return;
        }

        runner.close((int)agent.closeTimeoutMs(), ignore -> {});
    }
}
