package io.hearsay.internal.spring;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.hearsay.Hearsay;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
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
    static final Duration SYNC_WAIT = Duration.ofSeconds(2);

    private final ConfigurableApplicationContext context;
    private final Hearsay node;
    private final HearsayListeners listeners;
    private volatile boolean isRunning;
    private volatile boolean isContextClosing;

    public HearsayLifecycle(
        final ConfigurableApplicationContext context, final Hearsay node, final HearsayListeners listeners)
    {
        this.context = context;
        this.node = node;
        this.listeners = listeners;
    }

    @Override
    public void start()
    {
        listeners.start();
        if (node.state() != Hearsay.State.CLOSED && node.state() != Hearsay.State.FAILED)
        {
            node.onState(state -> reportFailure());
        }
        // Spring Boot declares the application live at the end of its startup, even if the node has failed by then.
        context.addApplicationListener(event ->
        {
            if (event instanceof AvailabilityChangeEvent<?> change && change.getState() == LivenessState.CORRECT)
            {
                reportFailure();
            }
        });
        if (node.state() == Hearsay.State.CREATED)
        {
            node.start().awaitInitialSync(SYNC_WAIT);
        }
        isRunning = true;
    }

    private void reportFailure()
    {
        if (!isContextClosing && node.state() == Hearsay.State.FAILED)
        {
            AvailabilityChangeEvent.publish(context, LivenessState.BROKEN);
        }
    }

    @Override
    public void onApplicationEvent(final ContextClosedEvent event)
    {
        if (event.getApplicationContext() == context)
        {
            isContextClosing = true;
            List.of(context.getBeanNamesForType(Hearsay.class, false, false)).forEach(this::destroyLast);
        }
    }

    /**
     * Any bean can change a cache while it is destroyed, without depending on the node. Spring destroys the dependents
     * of a bean in the order of their registration, so the other beans keep their order.
     */
    private void destroyLast(final String nodeName)
    {
        final ConfigurableListableBeanFactory beans = context.getBeanFactory();
        final Set<String> required = new HashSet<>();
        addWithDependencies(nodeName, required);

        final String[] names = beans.getSingletonNames();
        for (int i = names.length - 1; i >= 0; i--)
        {
            if (!required.contains(names[i]))
            {
                beans.registerDependentBean(nodeName, names[i]);
            }
        }
    }

    private void addWithDependencies(final String name, final Set<String> names)
    {
        if (names.add(name))
        {
            List.of(context.getBeanFactory().getDependenciesForBean(name))
                .forEach(dependency -> addWithDependencies(dependency, names));
        }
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
