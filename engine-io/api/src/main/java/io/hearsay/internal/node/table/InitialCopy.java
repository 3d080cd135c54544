package io.hearsay.internal.node.table;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.hearsay.NotSyncedException;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.table.ClientTable;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.host.Host;

/** Lets the reads that depend on absent keys wait until the node has copied the cluster's tables. Thread-safe. */
public final class InitialCopy
{
    /** A first seed waits 30 s for the other seeds before it starts its cluster. */
    private static final long MIN_WAIT_AFTER_START_NS = TimeUnit.SECONDS.toNanos(35);

    private final Host host;
    private final NodeClient client;
    private final long maxBlockNs;
    private final Supplier<List<String>> findings;
    private volatile long startNs;

    /** Remains true if the engine restarts, because the node then reads its last replica until there is a new copy. */
    private volatile boolean isDone;

    /**
     * Creates an instance for a node that has not started.
     *
     * @param findings returns the node's health findings, which explain what it is waiting for.
     */
    public InitialCopy(
        final Host host, final NodeClient client, final long maxBlockNs, final Supplier<List<String>> findings)
    {
        this.host = host;
        this.client = client;
        this.maxBlockNs = maxBlockNs;
        this.findings = findings;
    }

    public void onStart()
    {
        startNs = host.nanoTime();
    }

    /** Returns true if the node has the copy. Its store can still run out of space, which each read checks. */
    boolean isDone()
    {
        return isDone || tryAwait(0);
    }

    /**
     * Waits for the copy.
     *
     * @throws NotSyncedException if the wait times out or is interrupted, or the caller is a direct callback.
     */
    void await(final String table)
    {
        if (isDone())
        {
            return;
        }

        final long nowNs = host.nanoTime();
        final long timeoutNs = Math.max(maxBlockNs, startNs + MIN_WAIT_AFTER_START_NS - nowNs);
        if (!tryAwait(DirectCall.isActive() ? 0 : timeoutNs))
        {
            client.requireNotClosed();
            throw new NotSyncedException("Cannot read table \"" + table + "\", because this node has not copied the " +
                "cluster's tables yet, so existing keys may be missing. " + explain(host.nanoTime() - nowNs));
        }
    }

    private boolean tryAwait(final long timeoutNs)
    {
        final ClientTable table = client.tables().open(TableLimits.RESERVED_PREFIX);
        if (table.awaitCopy(timeoutNs))
        {
            isDone = true;
        }

        return isDone;
    }

    private String explain(final long waitedNs)
    {
        if (DirectCall.isActive())
        {
            return DirectCall.explain("wait for the copy");
        }
        if (Thread.currentThread().isInterrupted())
        {
            return "The thread was interrupted while it was waiting.";
        }

        final List<String> causes = findings.get();
        final String waited = "The read has waited for " + TimeUnit.NANOSECONDS.toMillis(waitedNs) + " ms";
        if (causes.isEmpty())
        {
            return waited + ", and the copy is still in progress. Call awaitInitialSync before reading.";
        }
        return waited + ". " + String.join(" ", causes) + " To wait longer, call awaitInitialSync before reading.";
    }
}
