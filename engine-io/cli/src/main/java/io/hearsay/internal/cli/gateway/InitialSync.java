package io.hearsay.internal.cli.gateway;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Hearsay;
import org.jspecify.annotations.NullMarked;

/** Keeps the reads of a node that has not copied the tables off the event loops, where they would block. */
@NullMarked
final class InitialSync
{
    /** Outlasts the two seconds that the first node of a cluster needs. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Hearsay node;

    /** Remains true if the engine of an attached node restarts, because reads then use the last replica. */
    private volatile boolean isDone;

    InitialSync(final Hearsay node)
    {
        this.node = node;
    }

    /** Runs a read on the event loop once the node has the tables, or fails the exchange. */
    void runAfter(final Exchange exchange, final Runnable read)
    {
        if (isDone)
        {
            read.run();
            return;
        }

        exchange.await(Exchange.WORKERS, () -> CompletableFuture.completedFuture(node.awaitInitialSync(TIMEOUT)), ok ->
        {
            if (!ok)
            {
                throw new Problem(Problem.Type.NOT_SYNCED, "The gateway's node has not copied the cluster's tables " +
                    "yet. If this persists, check its discovery addresses and its key with 'hearsay stat'.");
            }
            isDone = true;
            read.run();
        });
    }
}
