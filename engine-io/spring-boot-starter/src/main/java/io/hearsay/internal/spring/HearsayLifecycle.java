package io.hearsay.internal.spring;

import io.hearsay.Hearsay;
import org.springframework.context.SmartLifecycle;

/**
 * Starts the node after its listeners have been registered, and before the web server and the application's other
 * lifecycle beans. Stopping does not close the node, so that beans can still use it while they are destroyed.
 */
public final class HearsayLifecycle implements SmartLifecycle
{
    private static final int PHASE = -1_000;

    private final Hearsay node;
    private final HearsayListeners listeners;
    private volatile boolean isRunning;

    public HearsayLifecycle(final Hearsay node, final HearsayListeners listeners)
    {
        this.node = node;
        this.listeners = listeners;
    }

    @Override
    public void start()
    {
        listeners.start();
        if (node.state() == Hearsay.State.CREATED)
        {
            node.start();
        }
        isRunning = true;
    }

    @Override
    public void stop()
    {
        isRunning = false;
    }

    @Override
    public boolean isRunning()
    {
        return isRunning;
    }

    @Override
    public int getPhase()
    {
        return PHASE;
    }
}
