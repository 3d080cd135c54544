package io.hearsay;

import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.counters.NodeState;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.HealthLine;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the startup, reattachment, failure and shutdown of a {@link Hearsay} node on real threads.
 */
@Tag("ci")
class HearsayLifecycleTest extends HearsayFixture
{
    @Test
    void shouldReportEngineThatStopsWithoutClose()
    {
        final List<Thread> threads = new ArrayList<>();
        final Hearsay node = join("a", context -> context.threadFactory(task ->
        {
            threads.add(new Thread(task));
            return threads.get(0);
        }));

        threads.get(0).interrupt();

        awaitError("The engine stopped");
        awaitProblem(node, "the engine has stopped");
        assertEquals(Hearsay.State.FAILED, node.state());
    }

    @Test
    void shouldLeaveNothingBehindIfJoinFails()
    {
        assertThrows(IllegalArgumentException.class, () -> join("a", context -> context.externalAgent(true)));
        assertThrows(ArithmeticException.class, () -> join("a", context -> context.threadFactory(task ->
        {
            throw new ArithmeticException();
        })));
    }

    @Test
    void shouldFailFuturesAndHealthWhenEngineDies()
    {
        final Hearsay a = join("a", context -> onEngineCycle(context, () ->
        {
            if (isFrozen)
            {
                block();
                throw new InternalError("fatal");
            }
        }));
        freeze();
        final CompletableFuture<Receipt> receipt = a.topic("x").publish("");
        final CompletableFuture<String> request = request(a, "a", "x", "", NEVER);

        release.countDown();

        assertFails("not confirmed", receipt);
        assertFails(NodeClosedException.class, request);
        assertEquals(List.of("the engine has stopped"), a.health().problems());
        awaitError("fatal");
    }

    @Test
    void shouldKeepWorkingIfDirectoryIsDeleted() throws IOException
    {
        final Hearsay a = join("a");
        final GossipEngine engine = GossipEngine.of(a);

        IoUtil.delete(engine.directory().toFile(), false);

        Await.until(() -> a.health().notices().toString().contains("directory"), "the notice");
        IntStream.range(0, 400).forEach(i -> get(a.table("t").put("k" + i, "x".repeat(10_000))));
        try (GossipClient client = engine.newClient(); EngineStatus status = EngineStatus.open(engine.directory()))
        {
            assertEquals(400, client.table("t").size());
            assertEquals(Hearsay.State.RUNNING, a.state());
            assertEquals(NodeState.RUNNING, HealthLine.state(status));
        }
    }

    @Test
    void shouldCompleteFuturesCreatedBeforeDuringAndAfterClose() throws InterruptedException
    {
        join("a").endpoint("x").serveSync(request -> block());
        final Hearsay b = join("b");
        final Member a = b.member("a").orElseThrow();
        final BlockingQueue<CompletableFuture<?>> stages = new LinkedBlockingQueue<>();
        final List<Thread> publishers = Stream.generate(() -> new Thread(() ->
        {
            while (!GossipEngine.of(b).isClosed())
            {
                stages.add(b.topic("x").publish(""));
                stages.add(b.endpoint("x").request(a, "", NEVER));
                stages.add(b.endpoint("x").requestAny("", NEVER));
            }
        })).limit(3).toList();
        publishers.forEach(Thread::start);
        Await.until(() -> stages.size() > 500, "pending futures");

        Thread.currentThread().interrupt();
        b.close();
        assertTrue(Thread.interrupted());

        for (final Thread publisher : publishers)
        {
            publisher.join();
        }
        assertTrue(stages.stream().allMatch(stage -> stage.isDone()));
        assertFails("closed", b.table("limits").put("key", "value"));
        assertFails(NodeClosedException.class, b.endpoint("x").request(a, "", NEVER));
        assertThrows(NodeClosedException.class, () -> b.table("limits").get("key"));
        assertThrows(NodeClosedException.class, () -> b.topic("x").subscribe(message -> {}));
    }

    @Test
    void shouldCloseFromListenerStageAndErrorHandler() throws InterruptedException
    {
        final Consumer<Hearsay> close = node ->
        {
            node.close();
            events.add("closed " + GossipEngine.of(node).isClosed());
        };
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Hearsay c = join("c", context -> context.errorHandler(error -> close.accept(nodes.get(2))));

        a.endpoint("x").serveSync(request -> block());
        request(b, "a", "x", "", NEVER).thenRun(() -> close.accept(b));
        release.countDown();
        assertEquals("closed true", events.take());

        c.topic("c").subscribe(message -> Integer.parseInt(message.value()));
        c.topic("c").publish("");
        assertEquals("closed true", events.take());

        a.topic("a").subscribe(message -> close.accept(a));
        a.topic("a").publish("");
        assertEquals("closed true", events.take());
        TestEngines.assertNoLeaks(parent);
    }

    @Test
    void shouldLeaveNoThreadOrReferenceAfterClose()
    {
        final WeakReference<GossipEngine> engine = new WeakReference<>(GossipEngine.of(join("a")));
        final WeakReference<Object> listener = subscribeBlockingListener(nodes.get(0));

        nodes.get(0).close();

        assertEquals(1, interrupted.get());
        TestEngines.assertNoLeaks(parent);
        awaitCollected(listener);
        nodes.clear();
        awaitCollected(engine);
    }

    @Test
    void shouldNotPinClassLoaderThroughCallingThread() throws Exception
    {
        final WeakReference<Object> loader = joinAndCloseInSeparateLoader();
        Await.until(() -> !TestEngines.hasThreads(), "the last thread to end");

        // JDK 17 retains the record whose generated methods were linked last, until those of another one are linked.
        record Successor(String name)
        {
        }
        final Successor successor = new Successor("");
        Objects.hash(successor, successor.toString(), successor.equals(loader));

        awaitCollected(loader);
    }

    private WeakReference<Object> joinAndCloseInSeparateLoader() throws Exception
    {
        final List<URL> urls = new ArrayList<>();
        for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator))
        {
            urls.add(Path.of(entry).toUri().toURL());
        }
        try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()))
        {
            final Object builder = loader.loadClass(TestEngines.class.getName())
                .getMethod("builder", Path.class).invoke(null, parent.resolve("a"));
            final Object node = builder.getClass().getMethod("build").invoke(builder);
            ((AutoCloseable)node.getClass().getMethod("start").invoke(node)).close();
            return new WeakReference<>(loader);
        }
    }

    private WeakReference<Object> subscribeBlockingListener(final Hearsay node)
    {
        final Consumer<Message<String>> listener = message -> block();
        node.topic("x").subscribe(listener);
        node.topic("x").publish("running");
        node.topic("x").publish("queued");
        Await.until(() -> blocked.get() == 1, "the listener to block");
        return new WeakReference<>(listener);
    }

    private static void awaitCollected(final WeakReference<?> reference)
    {
        Await.until(
            () ->
            {
                System.gc();
                return reference.refersTo(null);
            },
            "garbage collection");
    }
}
