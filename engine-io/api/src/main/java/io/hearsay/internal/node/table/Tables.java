package io.hearsay.internal.node.table;

import java.util.function.BooleanSupplier;

import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import io.hearsay.internal.shm.ClientEvents;

/** Runs the background work of a node's tables: the initial sync, change listeners and the cache of decoded values. */
public final class Tables implements Component
{
    private final NodeClient client;
    private final Watchers watchers;
    private final TableCache cache;
    private final BooleanSupplier isSynced;
    /** Is true if the current engine had finished its initial sync at the last timer. */
    private boolean wasSynced;

    public Tables(
        final NodeClient client, final Watchers watchers, final TableCache cache, final BooleanSupplier isSynced)
    {
        this.client = client;
        this.watchers = watchers;
        this.cache = cache;
        this.isSynced = isSynced;
    }

    @Override
    public int doWork(final long nowNs)
    {
        return watchers.poll();
    }

    @Override
    public boolean onTimer(final long nowNs)
    {
        final boolean isSyncing = !wasSynced;
        wasSynced = client.connection().isConnected() && isReady();
        return cache.onTimer(nowNs) || isSyncing || !wasSynced;
    }

    @Override
    public int awaitedEvents()
    {
        return watchers.isEmpty() && wasSynced ? 0 : ClientEvents.TABLE;
    }

    @Override
    public boolean isReady()
    {
        return isSynced.getAsBoolean();
    }

    @Override
    public void onPhase(final Phase phase)
    {
        if (phase == Phase.CLOSED)
        {
            watchers.clear();
            cache.clear();
        }
    }
}
