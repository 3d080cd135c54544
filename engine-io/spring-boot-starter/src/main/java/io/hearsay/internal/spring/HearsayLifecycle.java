package io.hearsay.internal.spring;

import java.time.Duration;

import io.hearsay.Hearsay;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Starts the node after its listeners have been registered, and before the web server and the application's other
 * lifecycle beans. Stopping the context closes the node. Closing the context leaves that to the node's own bean, so
 * that other beans can still use it while they are destroyed.
 */
public final class HearsayLifecycle implements SmartLifecycle, ApplicationListener<ContextClosedEvent>
{
    private static final int PHASE = -1_000;

    /** Caches are bypassed before the initial sync, which normally takes milliseconds. */
    private static final Duration SYNC_WAIT = Duration.ofSeconds(2);

    private final ApplicationContext context;
    private final Hearsay node;
    private final HearsayListeners listeners;
    private volatile boolean isRunning;
    private volatile boolean isContextClosing;

    public HearsayLifecycle(final ApplicationContext context, final Hearsay node, final HearsayListeners listeners)
    {
        this.context = context;
        this.node = node;
        this.listeners = listeners;
    }

    @Override
    public void start()
    {
        listeners.start();
        if (node.state() == Hearsay.State.CREATED)
        {
            node.start().awaitInitialSync(SYNC_WAIT);
        }
        isRunning = true;
    }

    @Override
    public void onApplicationEvent(final ContextClosedEvent event)
    {
        isContextClosing |= event.getApplicationContext() == context;
    }

    @Override
    public void stop()
    {
        isRunning = false;
        if (!isContextClosing)
        {
            node.close();
        }
    }

    /** Keeps the node running while Spring 7 pauses a cached test context. Spring 6 has no such method to override. */
    public boolean isPauseable()
    {
        return false;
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
