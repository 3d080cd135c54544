package io.hearsay;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that runs out of heap while it processes data must not continue as if it had lost nothing. */
@Tag("ci")
class HeapExhaustionTest extends HearsayFixture
{
    private final AtomicBoolean isHeapFull = new AtomicBoolean();

    @Test
    void shouldStopReportAndFailFuturesWhenConductorRunsOutOfMemory()
    {
        final Hearsay node = joinOnFailingHost();
        node.endpoint("x").serveSync(request -> block());
        final CompletableFuture<String> pending = request(node, "a", "x", "", NEVER);
        Await.until(() -> blocked.get() == 1, "the responder to block");

        isHeapFull.set(true);
        awaitProblem(node, "the engine has stopped");
        isHeapFull.set(false);

        assertFails("failed", pending);
        awaitError("The engine stopped");
        Await.until(GossipEngine.of(node)::isClosed, "the shutdown");
    }

    /** Injects the error through the clock, because a full heap does not fail a predictable thread. */
    private Hearsay joinOnFailingHost()
    {
        Host.CURRENT.set(new Host()
        {
            @Override
            public long nanoTime()
            {
                if ("hearsay-conductor".equals(Thread.currentThread().getName()) && isHeapFull.get())
                {
                    throw new OutOfMemoryError("injected");
                }
                return Host.REAL.nanoTime();
            }
        });
        try
        {
            return join("a");
        }
        finally
        {
            Host.CURRENT.set(Host.REAL);
        }
    }
}
