package io.hearsay;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Base class for tests of {@link Hearsay} nodes that need real sockets or threads. The first node is the only seed.
 * Other tests of the API run in virtual time in the test kit.
 */
@Timeout(90)
public abstract class HearsayFixture
{
    protected static final Duration LONG = Duration.ofSeconds(30);

    /** This duration exceeds the test timeout, so a request that uses it cannot complete by timing out. */
    protected static final Duration NEVER = Duration.ofDays(1);

    @TempDir
    protected Path parent;

    protected final List<Hearsay> nodes = new ArrayList<>();
    protected final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    protected final BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
    protected final CountDownLatch release = new CountDownLatch(1);
    protected final AtomicInteger blocked = new AtomicInteger();
    protected final AtomicInteger interrupted = new AtomicInteger();
    protected volatile boolean isFrozen;

    @AfterEach
    protected void closeNodes()
    {
        release.countDown();
        TestEngines.closeAll(nodes);
        TestEngines.assertNoLeaks(parent);
    }

    protected Hearsay join(final String name)
    {
        return join(name, context -> context);
    }

    protected Hearsay join(final String name, final UnaryOperator<GossipEngine.Context> options)
    {
        final Hearsay node = build(name, options).start();
        nodes.forEach(each -> assertTrue(each.awaitMembers(nodes.size(), LONG) && each.awaitInitialSync(LONG)));
        return node;
    }

    /** Creates a node that is closed after the test, without starting it. */
    protected Hearsay build(final String name, final UnaryOperator<GossipEngine.Context> options)
    {
        final HearsayBuilder builder = TestEngines.builder(parent.resolve(name)).nodeName(name);
        GossipEngine.configure(builder, context -> options.apply(context.errorHandler(errors::add)));
        if (nodes.isEmpty())
        {
            // The first node of a cluster waits for two probe intervals before its initial sync is complete.
            builder.option("hearsay.probeInterval", "20ms");
        }
        else
        {
            builder.discovery(GossipEngine.of(nodes.get(0)).localAddress());
        }
        final Hearsay node = builder.build();
        nodes.add(node);
        return node;
    }

    protected static CompletableFuture<String> request(
        final Hearsay node, final String member, final String endpoint, final String text, final Duration timeout)
    {
        return node.endpoint(endpoint).request(node.member(member).orElseThrow(), text, timeout);
    }

    /** Makes the engine thread block once {@link #isFrozen} is set, until the {@link #release} latch opens. */
    protected GossipEngine.Context freezable(final GossipEngine.Context context)
    {
        return onEngineCycle(context, () ->
        {
            if (isFrozen)
            {
                block();
            }
        });
    }

    protected void freeze()
    {
        isFrozen = true;
        Await.until(() -> blocked.get() > 0, "the engine to freeze");
    }

    protected static GossipEngine.Context onEngineCycle(final GossipEngine.Context context, final Runnable action)
    {
        return TestEngines.onEngineCycle(context, action);
    }

    protected static GossipEngine.Context smallQueue(final GossipEngine.Context context)
    {
        return context.option("hearsay.deliveryRingLength", "64k");
    }

    /** Blocks until the {@link #release} latch opens or the thread is interrupted. */
    protected String block()
    {
        blocked.incrementAndGet();
        try
        {
            release.await();
        }
        catch (final InterruptedException ignore)
        {
            interrupted.incrementAndGet();
        }
        return "released";
    }

    protected static <T> T get(final CompletionStage<T> stage)
    {
        return assertDoesNotThrow(() -> stage.toCompletableFuture().get());
    }

    protected static void assertFails(final String reason, final CompletionStage<?> stage)
    {
        final String failure = get(stage.handle((value, error) -> "failure: " + error));
        assertTrue(failure.contains(reason), failure);
    }

    protected static <E extends Throwable> E assertFails(final Class<E> type, final CompletionStage<?> stage)
    {
        return assertInstanceOf(type, get(stage.handle((value, error) -> error)));
    }

    protected static void awaitProblem(final Hearsay node, final String text)
    {
        Await.until(() -> node.health().problems().toString().contains(text), text);
    }

    protected static void awaitHealthy(final Hearsay node)
    {
        Await.until(() -> node.health().isHealthy(), "recovery");
    }

    protected void awaitError(final String text)
    {
        Await.until(() -> errors.toString().contains(text), text);
    }
}
