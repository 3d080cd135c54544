package io.hearsay.internal.node.request;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.hearsay.Member;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;

/** Runs the background work of a node's endpoints, and lets requests in both directions finish when the node closes. */
public final class Endpoints implements Component
{
    private final Lifecycle lifecycle;
    private final NodeClient client;
    private final EndpointDirectory directory;
    private final Responders responders;
    private final Requester requester;
    private final BooleanSupplier isRunning;
    private final Supplier<List<Member>> departureRecipients;

    public Endpoints(
        final Lifecycle lifecycle,
        final NodeClient client,
        final EndpointDirectory directory,
        final Responders responders,
        final Requester requester,
        final BooleanSupplier isRunning,
        final Supplier<List<Member>> departureRecipients)
    {
        this.lifecycle = lifecycle;
        this.client = client;
        this.directory = directory;
        this.responders = responders;
        this.requester = requester;
        this.isRunning = isRunning;
        this.departureRecipients = departureRecipients;
    }

    @Override
    public int doWork(final long nowNs)
    {
        final int work = responders.doWork();
        directory.doWork(nowNs);
        return work;
    }

    @Override
    public boolean onTimer(final long nowNs)
    {
        if (!lifecycle.phase().isClosing())
        {
            responders.followEngine(nowNs);
            directory.ready(isRunning.getAsBoolean() && !responders.isEngineClosing());
        }
        return responders.hasDeferredRequests() || responders.isEngineClosing();
    }

    @Override
    public long idleNs(final long nowNs)
    {
        return directory.isChanged() ? Signal.POLL_INTERVAL_NS : Long.MAX_VALUE;
    }

    @Override
    public void onPhase(final Phase phase)
    {
        if (phase == Phase.DRAINING)
        {
            directory.withdraw(true);
            requester.onDraining();
            responders.drain(departureRecipients.get());
        }
        else if (phase == Phase.COMPLETING)
        {
            directory.close();
        }
        else if (phase == Phase.CLOSED)
        {
            responders.clear();
        }
    }

    @Override
    public boolean drain(final Phase phase)
    {
        if (!client.connection().isConnected() || lifecycle.isCloseTimeoutExpired() || lifecycle.failure() != null)
        {
            return true;
        }

        // This node's own requests get one grace period, in which requestAny can still try another server.
        final boolean isGraceOver = lifecycle.elapsedNs() >= Lifecycle.GRACE_NS;
        return switch (phase)
        {
            case DRAINING -> responders.isDrained() && (requester.isDrained() || isGraceOver);
            case FLUSHING -> !client.requests().hasPending() || !requester.isDrained() || isGraceOver;
            default -> true;
        };
    }
}
