package io.hearsay.internal.engine;

import io.hearsay.internal.host.Host;

/** Holds the {@link EngineTask} of an engine, if it has one. Any thread may set the task. */
final class TaskSlot
{
    private volatile EngineTask task;
    private boolean isClosed;

    /** Sets the task, or removes it immediately if the engine has stopped. */
    synchronized void set(final EngineTask newTask)
    {
        task = newTask;
        if (isClosed)
        {
            close();
        }
    }

    int doWork()
    {
        final EngineTask current = task;
        final int work = current == null ? 0 : current.doWork();
        if (work == Host.TERMINATED)
        {
            close();
            return 1;
        }

        return work;
    }

    long idleNs()
    {
        final EngineTask current = task;
        return current == null ? Long.MAX_VALUE : current.idleNs();
    }

    synchronized void close()
    {
        final EngineTask removed = task;
        isClosed = true;
        task = null;
        if (removed != null)
        {
            removed.onRemoved();
        }
    }
}
