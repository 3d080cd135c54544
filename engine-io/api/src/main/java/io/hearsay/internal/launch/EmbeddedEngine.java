package io.hearsay.internal.launch;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.engine.CounterReader;
import io.hearsay.internal.engine.EngineAgent;
import io.hearsay.internal.engine.EngineResources;
import io.hearsay.internal.engine.EngineTasks;
import io.hearsay.internal.host.Arguments;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.member.MemberSnapshot;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;

/** Implements {@link GossipEngine}, and adds the operations that the typed API needs. */
public final class EmbeddedEngine implements GossipEngine
{
    private final Host host;
    private final EngineAgent agent;
    private final LocalMember member;
    private final EngineThread thread;
    private final EngineMonitor monitor;
    private final DiscoveryRefresh discovery;
    private final CounterReader counters;
    private final Path directory;
    private final String localAddress;
    private final Wait stateWait;
    private final LongSupplier memberCount;
    private volatile boolean isClosing;

    EmbeddedEngine(
        final Host host,
        final EngineAgent agent,
        final LocalMember member,
        final EngineThread thread,
        final EngineMonitor monitor,
        final DiscoveryRefresh discovery,
        final EngineResources resources,
        final String localAddress)
    {
        this.host = host;
        this.agent = agent;
        this.member = member;
        this.thread = thread;
        this.monitor = monitor;
        this.discovery = discovery;
        counters = resources.counterReader();
        directory = resources.directory().path();
        stateWait = new Wait(host, null, agent.wakeups().stateSignal(), agent::dependsOnCaller);
        memberCount = () -> isClosing || isClosed() ? Wait.CLOSED : counters.get(EngineField.MEMBERS);
        this.localAddress = localAddress;
    }

    @Override
    public Agent agent()
    {
        if (thread != null)
        {
            throw new IllegalStateException(
                "This engine runs on a dedicated thread. Set externalAgent(true) to run its agent yourself.");
        }

        return agent;
    }

    @Override
    public IdleStrategy blockingIdleStrategy()
    {
        agent();
        return new BlockingIdleStrategy(agent, 0);
    }

    @Override
    public GossipClient newClient()
    {
        return newClient(new ClientContext());
    }

    @Override
    public GossipClient newClient(final ClientContext context)
    {
        Objects.requireNonNull(context, "context");
        if (isClosing || isClosed())
        {
            throw new IllegalStateException("Cannot attach a client, because the engine is closed.");
        }
        return EngineClient.attach(directory, agent.local(), context, host);
    }

    @Override
    public Path directory()
    {
        return directory;
    }

    @Override
    public String localAddress()
    {
        return localAddress;
    }

    @Override
    public long nodeId()
    {
        return agent.nodeId();
    }

    @Override
    public long counter(final String name)
    {
        Objects.requireNonNull(name, "name");
        return counters.get(CounterDescriptor.of(CounterScope.ENGINE).stream()
            .filter(descriptor -> descriptor.label().equals(name)).findFirst()
            .orElseThrow(
                () -> new IllegalArgumentException("Unknown counter " + name + ". Use counters() to list the names.")));
    }

    @Override
    public Map<String, Long> counters()
    {
        final Map<String, Long> values = new LinkedHashMap<>();
        for (final CounterDescriptor descriptor : CounterDescriptor.of(CounterScope.ENGINE))
        {
            values.put(descriptor.label(), counters.get(descriptor));
        }

        return values;
    }

    @Override
    public boolean awaitMembers(final int count, final long timeout, final TimeUnit unit)
    {
        Objects.requireNonNull(unit, "unit");
        return stateWait.await(count, unit.toNanos(timeout), memberCount);
    }

    @Override
    public List<Member> members()
    {
        return MemberSnapshot.present(allMembers());
    }

    @Override
    public List<Member> formerMembers()
    {
        return MemberSnapshot.former(allMembers());
    }

    /** Returns the live and the former members in one snapshot. */
    public List<Member> allMembers()
    {
        return members(0);
    }

    /** Returns the member with a node ID if it is known, or all members for 0. */
    public List<Member> members(final long nodeId)
    {
        return MemberSnapshot.listOf(counters.members(nodeId));
    }

    @Override
    public void updateTags(final Map<String, String> tags)
    {
        Arguments.requireElements(tags, "tags");
        if (isClosing || isClosed())
        {
            throw new IllegalStateException("Cannot update the tags, because the engine is closed.");
        }
        member.tags(tags);
    }

    @Override
    public void discover()
    {
        discovery.refreshNow();
    }

    /** Returns true if the caller is the thread that this engine has started. */
    public boolean isEngineThread()
    {
        return thread != null && thread.isCurrent();
    }

    /** Adds tasks to every further duty cycle. The caller must {@link #wake()} the engine for each new task. */
    public void tasks(final EngineTasks tasks)
    {
        agent.tasks(tasks);
    }

    /** Adds the owner's periodic work to the timer of the engine's monitor. */
    public void ownerTimer(final OwnerTimer timer)
    {
        monitor.owner(timer);
    }

    /** Ends the engine's sleep. */
    public void wake()
    {
        if (!isEngineThread())
        {
            agent.wakeups().wakeEngine();
        }
    }

    /** Returns true once the engine has been asked to close. */
    public boolean isCloseRequested()
    {
        return isClosing;
    }

    @Override
    public boolean isClosed()
    {
        return agent.released().getCount() == 0;
    }

    @Override
    public void close()
    {
        if (!isClosing && !agent.isCurrentThread()) // An earlier requestClose() has chosen to keep the runner.
        {
            agent.stopRunnerWhenClosed();
        }
        if (isEngineThread() || DirectCall.isActive())
        {
            closeInBackground();
            return;
        }

        requestClose();
        CloseHelper.close(thread == null ? agent::onClose : thread);
        discovery.awaitDeregistration();
    }

    /** Closes the engine and ends its thread without waiting for either. */
    public void closeInBackground()
    {
        requestClose();
        if (host == Host.REAL || isEngineThread()) // A simulated thread ends together with its engine.
        {
            final Thread closer = new Thread(thread == null ? agent::onClose : thread::close, "hearsay-closer");
            closer.setDaemon(true);
            closer.start();
        }
    }

    @Override
    public void requestClose()
    {
        isClosing = true;
        discovery.close();
        agent.requestClose();
    }

    public CounterReader counterReader()
    {
        return counters;
    }
}
