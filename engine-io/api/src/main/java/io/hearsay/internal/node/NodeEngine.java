package io.hearsay.internal.node;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.ClientContext;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.delivery.MemberMap;
import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.engine.EngineResources;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.launch.EmbeddedEngine;
import io.hearsay.internal.launch.EngineLauncher;
import io.hearsay.internal.launch.OwnerView;
import io.hearsay.internal.node.callback.Callbacks;
import io.hearsay.internal.node.callback.DirectCallbacks;
import io.hearsay.internal.node.callback.Mailbox;
import io.hearsay.internal.node.callback.Reporter;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import io.hearsay.internal.status.Amounts;
import org.agrona.CloseHelper;

/** Connects a node to its engine, which the node either launches and owns, or shares with another owner. */
final class NodeEngine implements Component
{
    private final NodeOptions options;
    private final Lifecycle lifecycle;
    private final NodeClient client;
    private final Reporter errors;
    private final DirectCallbacks direct;
    private volatile EmbeddedEngine owned;
    private volatile EngineResources resources;
    /** The latest time within the leaving phase at which the engine was still running. */
    private long runningNs;
    /** True once the shutdown has stopped waiting for a blocked engine, which closes itself if it ever resumes. */
    private boolean isAbandoned;

    NodeEngine(final NodeOptions options, final Lifecycle lifecycle, final NodeClient client, final Callbacks callbacks)
    {
        this.options = options;
        this.lifecycle = lifecycle;
        this.client = client;
        errors = callbacks.errors;
        direct = callbacks.direct;
    }

    /** Returns the engine that the node owns, or null if the node has not started or is attached. Thread-safe. */
    EmbeddedEngine owned()
    {
        return owned;
    }

    /**
     * Starts the client. An embedded engine is launched first, and attaches the client before it receives a packet.
     *
     * @return the journal of the node's own engine, or null.
     */
    Journal connect(final ClientContext context, final MemberMap members, final OwnerView owner)
    {
        final Host host = options.host();
        if (options.engine() == null)
        {
            client.start(EngineClient.attachNode(options.attachedDirectory(), null, context, members, host), null);
            errors.onEvent("Attached to the engine of node " + Amounts.nodeId(client.connection().nodeId()) + ".");
            return null;
        }

        final EngineClient[] attached = new EngineClient[1];
        try
        {
            owned = new EngineLauncher(options.engine(), errors, owner, (launched, local) ->
            {
                launched.counterReader().set(EngineField.NODE_STATE, NodeState.SYNCING.ordinal());
                attached[0] = EngineClient.attachNode(launched.directory().path(), local, context, members, host);
                resources = launched;
            }).launch();
        }
        catch (final RuntimeException | Error ex)
        {
            CloseHelper.quietClose(attached[0]);
            throw ex;
        }
        owned.tasks(direct);
        direct.onEngineStarted(owned::wake);
        client.start(attached[0], resources.table().generation());
        errors.onEvent("Started node " + Amounts.nodeId(owned.nodeId()) + " at " + owned.localAddress() +
            " with directory " + owned.directory() + "." + (isMissingDiscovery() ?
            " It has no discovery (hearsay.discovery), so it runs alone until another node contacts it." : ""));
        return resources.journal();
    }

    /** Gives the other members a gap for a broadcast that this closing node could not pass to its engine. */
    void announceAbandoned()
    {
        field(EngineField.OWNER_ABANDONED, 1);
        if (owned == null)
        {
            client.requests().announceAbandoned(1);
        }
    }

    boolean isMissingDiscovery()
    {
        return options.engine() != null && !options.engine().hasDiscovery();
    }

    /** Waits until the local node appears in its member list. */
    void awaitStart()
    {
        if (owned != null && owned.awaitMembers(1, Lifecycle.ENGINE_GRACE_NS, TimeUnit.NANOSECONDS))
        {
            client.api().awaitMembers(1, Lifecycle.ENGINE_GRACE_NS, TimeUnit.NANOSECONDS);
        }
        if (options.warmUp() != null)
        {
            options.warmUp().yieldingTo(this::messageCount).startOnce(errors::onEvent);
        }
    }

    private long messageCount()
    {
        return counter(CounterDescriptor.MESSAGES_PUBLISHED) + counter(CounterDescriptor.MESSAGES_POINT_TO_POINT) +
            counter(CounterDescriptor.MESSAGES_BY_PUSH) + counter(CounterDescriptor.MESSAGES_BY_PULL);
    }

    /** Reads an owned engine directly, so that its counters are available while the client is disconnected. */
    long counter(final CounterDescriptor descriptor)
    {
        return owned == null ? client.engine().counter(descriptor) : owned.counterReader().get(descriptor);
    }

    /** Sets a counter, unless the node is attached. The problems of such a node are not those of its engine. */
    void counter(final CounterDescriptor descriptor, final long value)
    {
        if (owned != null)
        {
            owned.counterReader().set(descriptor, value);
        }
    }

    long field(final EngineField field)
    {
        return owned == null ? client.engine().field(field) : owned.counterReader().get(field);
    }

    /** Sets a field that the engine's owner writes, unless the node is attached. */
    void field(final EngineField field, final long value)
    {
        if (owned != null)
        {
            owned.counterReader().set(field, value);
        }
    }

    /** Returns the engine's conditions. Thread-safe. */
    List<Condition> conditions()
    {
        if (resources != null)
        {
            return resources.conditions().rows();
        }
        return client.isStarted() ? client.engine().conditions() : List.of();
    }

    /** Shows the node's conditions to other processes, unless the node is attached. Thread-safe. */
    void publish(final List<Condition> rows)
    {
        if (resources != null)
        {
            resources.counterReader().ownerConditions(rows);
        }
    }

    /** Begins the node's shutdown if its own engine has stopped. Thread-safe. */
    void checkStopped()
    {
        if (owned == null || !owned.isClosed() || lifecycle.phase().isClosing())
        {
            return;
        }
        if (owned.isCloseRequested())
        {
            lifecycle.close();
        }
        else
        {
            lifecycle.fail(new IllegalStateException("The engine's thread has ended."), Phase.FLUSHING);
        }
    }

    @Override
    public int doWork(final long nowNs)
    {
        checkStopped();
        if (isAbandoned || owned != null && owned.isClosed())
        {
            direct.onEngineStopped();
        }
        return 0;
    }

    /** Stops waiting for an engine that a direct callback blocks during the shutdown. */
    @Override
    public boolean onTimer(final long nowNs)
    {
        final Mailbox blocker = lifecycle.phase().isClosing() && !isAbandoned ? direct.blocker() : null;
        if (blocker != null && (lifecycle.isCloseTimeoutExpired() || direct.isExiting()))
        {
            isAbandoned = true;
            errors.onError(new Warning(Warning.Code.CLOSED_UNACKNOWLEDGED,
                "The node cannot leave the cluster, because " + blocker + " is blocking the engine thread. " +
                "It abandons its unconfirmed messages, table writes and requests, and the other members will declare " +
                "it failed. Move blocking calls, including System.exit(), out of the direct callback."));
        }
        return false;
    }

    @Override
    public void onPhase(final Phase phase)
    {
        if (phase == Phase.FLUSHING && lifecycle.failure() != null)
        {
            errors.onError(new IllegalStateException(
                "The engine stopped because a thread failed or was interrupted. Start a new node.",
                lifecycle.failure()));
        }
        else if (phase == Phase.LEAVING && owned != null)
        {
            owned.requestClose();
        }
        else if (phase == Phase.CLOSED)
        {
            CloseHelper.closeAll(errors, options.warmUp(), client, isAbandoned ? owned::closeInBackground : owned);
            if (client.isStarted())
            {
                errors.onEvent((owned == null ? "Detached from the engine of node " : "Closed node ") +
                    Amounts.nodeId(client.connection().nodeId()) + ".");
            }
        }
    }

    @Override
    public boolean drain(final Phase phase)
    {
        if (isAbandoned && phase != Phase.COMPLETING)
        {
            lifecycle.expirePhase();
        }
        if (phase != Phase.LEAVING || owned == null)
        {
            return true;
        }
        if (!owned.isClosed())
        {
            runningNs = lifecycle.elapsedNs();
            return false;
        }
        return client.attachment().polled().isDrained() || lifecycle.elapsedNs() - runningNs >= Lifecycle.GRACE_NS;
    }
}
