package io.hearsay.internal.node.topic;

import java.util.function.BooleanSupplier;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;

/** Runs the background work of a node's subscriptions, and stores the durable positions when the node closes. */
public final class Topics implements Component
{
    private final Lifecycle lifecycle;
    private final Subscriptions subscriptions;
    private final DurableSubscriptions durables;
    private final TopicSubscription.Context context;
    private final BooleanSupplier isSynced;
    private final BooleanSupplier isCaughtUp;
    private final boolean isAttached;

    public Topics(
        final Lifecycle lifecycle,
        final Subscriptions subscriptions,
        final DurableSubscriptions durables,
        final TopicSubscription.Context context,
        final BooleanSupplier isSynced,
        final BooleanSupplier isCaughtUp,
        final boolean isAttached)
    {
        this.lifecycle = lifecycle;
        this.subscriptions = subscriptions;
        this.durables = durables;
        this.context = context;
        this.isSynced = isSynced;
        this.isCaughtUp = isCaughtUp;
        this.isAttached = isAttached;
    }

    @Override
    public int doWork(final long nowNs)
    {
        durables.doWork();
        context.gaps().doWork();
        context.discards().doWork(nowNs, lifecycle.phase().isClosing());
        context.rates().doWork(nowNs);
        return 0;
    }

    @Override
    public boolean onTimer(final long nowNs)
    {
        subscriptions.onTimer(nowNs, context.mailboxes().excess() >= context.mailboxes().budget() / 4);
        return !lifecycle.phase().isClosing() &&
            durables.onTimer(nowNs, isSynced.getAsBoolean() && isCaughtUp.getAsBoolean()) ||
            subscriptions.hasBacklog() || context.discards().hasUnsent();
    }

    @Override
    public void onPhase(final Phase phase)
    {
        if (phase == Phase.FLUSHING)
        {
            durables.stop();
            durables.store();
            durables.reportUnfinished(lifecycle.closer());
        }
        else if (phase == Phase.COMPLETING && isAttached && !context.oneWayCalls().notifySenders())
        {
            context.conditions().onError(new Warning(Warning.Code.CLOSED_UNDELIVERED,
                "The node is closing before its listeners have received all one-way messages, and cannot notify the " +
                "senders. Avoid blocking in those listeners."));
        }
        else if (phase == Phase.CLOSED)
        {
            if (durables.isJournalUnused() && !context.mailboxes().isEmpty())
            {
                context.conditions().onError(new Warning(Warning.Code.CLOSED_UNDELIVERED,
                    "The node closed before its listeners had received all messages. To receive them from the " +
                    "journal after a restart, name the subscription with durable(...)."));
            }
            subscriptions.clear();
        }
    }

    @Override
    public boolean drain(final Phase phase)
    {
        if (phase == Phase.LEAVING && isAttached) // A departing engine waits and notifies on behalf of its owner.
        {
            return isCaughtUp.getAsBoolean() && context.oneWayCalls().isEmpty() ||
                lifecycle.elapsedNs() >= Lifecycle.GRACE_NS;
        }
        if (phase != Phase.DRAINING || durables.isEmpty())
        {
            return true;
        }

        final boolean isDrained = isCaughtUp.getAsBoolean() && context.mailboxes().isIdle();
        if (isDrained || lifecycle.isCloseTimeoutExpired() || lifecycle.elapsedNs() >= Lifecycle.GRACE_NS ||
            durables.isCallingOn(lifecycle.closer()))
        {
            durables.stop();
        }
        return durables.isDrained(lifecycle.closer());
    }
}
