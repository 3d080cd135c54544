package io.hearsay.internal.cli.gateway;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.hearsay.Hearsay;
import org.jspecify.annotations.NullMarked;

/**
 * Admits reads only while the node has a replica that follows the cluster, and keeps the wait for it off the event
 * loops. An attached node would otherwise serve the replica of a dead engine, which an HTTP client cannot notice.
 */
@NullMarked
final class InitialSync
{
    /** Outlasts the two seconds that the first node of a cluster needs. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Hearsay node;

    /** A running node has synced, and has its engine. */
    private volatile boolean isRunning;

    InitialSync(final Hearsay node)
    {
        this.node = node;
        node.onState(state -> isRunning = state == Hearsay.State.RUNNING);
    }

    /** Runs a read on the event loop once the node has the tables, or fails the exchange. */
    void runAfter(final Exchange exchange, final Runnable read)
    {
        if (isRunning)
        {
            read.run();
            return;
        }

        exchange.await(Exchange.WORKERS, () -> CompletableFuture.completedFuture(node.awaitInitialSync(TIMEOUT)), ok ->
        {
            requireEngine();
            if (!ok)
            {
                throw new Problem(Problem.Type.NOT_SYNCED, "The gateway's node has not copied the cluster's tables " +
                    "yet. If this persists, check its discovery addresses and its key with 'hearsay stat'.");
            }
            read.run();
        });
    }

    /** Fails an exchange if the node has lost its engine, or loses it before the exchange ends. */
    void requireEngineDuring(final Exchange exchange)
    {
        requireEngine();
        final Future<?> check = exchange.channel().eventLoop()
            .scheduleWithFixedDelay(() -> exchange.guard(this::requireEngine), 1, 1, TimeUnit.SECONDS);
        exchange.onEnd(() -> check.cancel(false));
    }

    private void requireEngine()
    {
        if (!isRunning && node.members().isEmpty())
        {
            throw new Problem(Problem.Type.NOT_SYNCED, "The gateway has lost the engine to which it was attached.");
        }
    }
}
