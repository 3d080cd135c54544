package io.hearsay;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests of {@link Hearsay} nodes on real sockets and threads. The first node is the only seed. */
@Timeout(90)
abstract class HearsayFixture
{
    static final Duration LONG = Duration.ofSeconds(30);

    /** This duration exceeds the test timeout, so a request that uses it cannot complete by timing out. */
    static final Duration NEVER = Duration.ofDays(1);

    @TempDir
    Path parent;

    final List<Hearsay> nodes = new ArrayList<>();
    final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    final BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
    final CountDownLatch release = new CountDownLatch(1);
    final AtomicInteger blocked = new AtomicInteger();
    final AtomicInteger interrupted = new AtomicInteger();
    volatile boolean isFrozen;

    @AfterEach
    void closeNodes()
    {
        release.countDown();
        TestEngines.closeAll(nodes);
        TestEngines.assertNoLeaks(parent);
    }

    Hearsay join(final String name)
    {
        return join(name, context -> context);
    }

    Hearsay join(final String name, final UnaryOperator<GossipEngine.Context> options)
    {
        final GossipEngine.Context context =
            TestEngines.context(parent.resolve(name)).nodeName(name).errorHandler(errors::add);
        if (!nodes.isEmpty())
        {
            context.discovery(nodes.get(0).engine().localAddress());
        }
        final Hearsay node = Hearsay.join(options.apply(context));
        nodes.add(node);
        nodes.forEach(each -> assertTrue(each.awaitMembers(nodes.size(), LONG) && each.awaitInitialSync(LONG)));
        return node;
    }

    /** Makes the engine thread block once {@link #isFrozen} is set, until the {@link #release} latch opens. */
    GossipEngine.Context freezable(final GossipEngine.Context context)
    {
        return onEngineCycle(context, () ->
        {
            if (isFrozen)
            {
                block();
            }
        });
    }

    void freeze()
    {
        isFrozen = true;
        Await.until(() -> blocked.get() > 0, "the engine to freeze");
    }

    static GossipEngine.Context onEngineCycle(final GossipEngine.Context context, final Runnable action)
    {
        return context.transportDecorator(transport -> new ForwardingTransport(transport)
        {
            @Override
            void onPoll()
            {
                action.run();
            }
        });
    }

    static GossipEngine.Context smallQueue(final GossipEngine.Context context)
    {
        return context.option("hearsay.deliveryRingLength", "64k");
    }

    /** Blocks until the {@link #release} latch opens or the thread is interrupted. */
    String block()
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

    static <T> T get(final CompletionStage<T> stage)
    {
        return assertDoesNotThrow(() -> stage.toCompletableFuture().get());
    }

    static void assertFails(final String reason, final CompletionStage<?> stage)
    {
        final String failure = get(stage.handle((value, error) -> "failure: " + error));
        assertTrue(failure.contains(reason), failure);
    }

    static void awaitProblem(final Hearsay node, final String text)
    {
        Await.until(() -> node.health().problems().toString().contains(text), text);
    }

    static void awaitHealthy(final Hearsay node)
    {
        Await.until(() -> node.health().isHealthy(), "recovery");
    }

    void awaitError(final String text)
    {
        Await.until(() -> errors.toString().contains(text), text);
    }
}
