package io.hearsay;

import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the startup, gap reporting, reattachment, health and shutdown of a {@link Hearsay} node.
 */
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
    }

    @Test
    void shouldJoinThroughOneSeedAndStayConnectedWithoutIt() throws InterruptedException
    {
        final Hearsay seed = join("seed");
        final Hearsay b = join("b");
        join("c").subscribe("x", message -> events.add(message.text()));
        join("d").onRequest("name", request -> "d");

        seed.close();
        b.publish("x", get(b.request("d", "name", "", LONG)));

        assertEquals("d", events.take());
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
    void shouldReportGapBeforeLaterMessagesAfterOutage() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> freezable(context).option("hearsay.gapTimeout", "1s"));
        join("c");
        b.subscribe("invalidate", message -> events.add(message.text()));
        b.onGap(gap ->
        {
            if (gap.nodeId() == a.engine().nodeId() && gap.count() > 0)
            {
                events.add("gap");
            }
        });

        freeze();
        awaitProblem(b, "stuck");
        Await.until(() -> !a.awaitMembers(3, Duration.ZERO), "b to fail");
        a.publish("invalidate", "lost");
        IntStream.range(0, 40).forEach(i -> get(a.publish("prices", "x".repeat(500_000))));
        release.countDown();

        assertEquals("gap", events.take());
        do
        {
            a.publish("invalidate", "later"); // Retry, because this message can also be lost while the log is full.
        }
        while (!"later".equals(events.take()));
        awaitError("Delivery gap");
        awaitHealthy(b);
    }

    @Test
    void shouldReattachAndReconcileAfterPause() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> context.option("hearsay.clientLivenessTimeout", "2s"));
        final Hearsay c = join("c");
        a.onRequest("limit", request -> block());
        a.table("limits").put("kept", "1");
        a.table("limits").put("removed", "1");
        b.table("limits").onChange((key, value) -> events.add(key + "=" + value));
        b.onMember((event, member) -> events.add(event + " " + member.name()));
        b.onGap(gap -> events.add(gap.cause().name()));
        b.subscribe("later", message -> events.add("later"));
        Await.until(() -> events.size() == 5, "the initial events");
        events.clear();
        final CompletionStage<String> request = b.request("a", "limit", "", NEVER);

        // Holding this lock blocks the node's polling thread at its next health update, which stops its heartbeats.
        synchronized (b.engine().counters)
        {
            Await.until(() -> b.engine().counter("client-timeouts") == 1, "the disconnection");
            awaitProblem(b, "HEARTBEAT_TIMEOUT");
            c.close();
            nodes.remove(c);
            Await.until(() -> !b.awaitMembers(3, Duration.ZERO), "c to leave");
            join("d");
            get(a.table("limits").remove("removed"));
        }

        assertFails("DISCONNECTED", request);
        get(b.publish("later", ""));
        final List<String> received = new ArrayList<>();
        for (String event = events.take(); !"later".equals(event); event = events.take())
        {
            received.add(event);
        }
        assertEquals(
            List.of("DISCONNECTED", "JOINED d", "LEFT c", "removed=null"), received.stream().sorted().toList());
        awaitHealthy(b);
    }

    @Test
    void shouldExpireFuturesWhileEngineIsStuck()
    {
        final Hearsay a = join("a", context ->
            freezable(context).option("hearsay.deliveryTimeout", "500ms").option("hearsay.gapTimeout", "500ms"));
        freeze();

        assertFails("TIMED_OUT", a.request("a", "x", "", Duration.ofMillis(10)));
        assertFails("not confirmed within 11000 ms", a.publish("x", ""));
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
        final CompletionStage<Receipt> receipt = a.publish("x", "");
        final CompletionStage<String> request = a.request("a", "x", "", NEVER);

        release.countDown();

        assertFails("not confirmed", receipt);
        assertFails("DISCONNECTED", request);
        assertEquals(List.of("the engine has stopped"), a.health().problems());
        awaitError("fatal");
    }

    @Test
    void shouldSendRequestsToAMemberThatRestartedUnderItsNameAtANewAddress()
    {
        final Hearsay a = join("a");
        join("pricing", this::freezable);
        freeze();
        final Hearsay restarted = Hearsay.join(
            TestEngines.context(parent.resolve("restarted")).nodeName("pricing").discovery(a.engine().localAddress()));
        nodes.add(restarted);
        restarted.onRequest("price", request -> "1.08");
        Await.until(
            () -> a.members().stream().anyMatch(member ->
            member.nodeId() == restarted.engine().nodeId() && member.state() == Member.State.ALIVE),
            "the new member");

        assertEquals("1.08", get(a.request("pricing", "price", "EURUSD", LONG)));
    }

    @Test
    void shouldBeUnhealthyIfDirectoryIsDeleted()
    {
        final Hearsay a = join("a");

        IoUtil.delete(a.engine().directory().toFile(), false);

        awaitProblem(a, "directory");
    }

    @Test
    void shouldResolveReceiptsThatAreAddedOutOfOrder()
    {
        final Hearsay a = join("a");
        final GossipClient client = a.engine().newClient();
        final FutureCompleter completer = new FutureCompleter(new Workers(Host.REAL), 0);
        final Operations operations = new Operations(Host.REAL, client, completer, new Settings());
        final long position = client.offer(Message.encode("x"), 0, 1);
        assertTrue(client.awaitConfirmed(position, LONG.toNanos()));

        final CompletionStage<Receipt> later = operations.publish(() -> position + 1);
        final CompletionStage<Receipt> earlier = operations.publish(() -> position);
        operations.close();
        completer.doWork(0);
        completer.close();

        get(earlier);
        assertFails("closed", later);
    }

    @Test
    void shouldCompleteFuturesCreatedBeforeDuringAndAfterClose() throws InterruptedException
    {
        join("a").onRequest("x", request -> block());
        final Hearsay b = join("b");
        final BlockingQueue<CompletionStage<?>> stages = new LinkedBlockingQueue<>();
        final List<Thread> publishers = Stream.generate(() -> new Thread(() ->
        {
            while (!b.engine().isClosed())
            {
                stages.add(b.publish("x", ""));
                stages.add(b.request("a", "x", "", NEVER));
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
        assertTrue(stages.stream().allMatch(stage -> stage.toCompletableFuture().isDone()));
        assertFails("closed", b.table("limits").put("key", "value"));
        assertFails("closed", b.request("a", "x", "", NEVER));
    }

    @Test
    void shouldCloseFromListenerStageAndErrorHandler() throws InterruptedException
    {
        final Consumer<Hearsay> close = node ->
        {
            node.close();
            events.add("closed " + node.engine().isClosed());
        };
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Hearsay c = join("c", context -> context.errorHandler(error -> close.accept(nodes.get(2))));

        a.onRequest("x", request -> block());
        b.request("a", "x", "", NEVER).thenRun(() -> close.accept(b));
        release.countDown();
        assertEquals("closed true", events.take());

        c.subscribe("c", message -> Integer.parseInt(message.text()));
        c.publish("c", "");
        assertEquals("closed true", events.take());

        a.subscribe("a", message -> close.accept(a));
        a.publish("a", "");
        assertEquals("closed true", events.take());
        TestEngines.assertNoLeaks(parent);
    }

    @Test
    void shouldLeaveNoThreadOrReferenceAfterClose()
    {
        final WeakReference<GossipEngine> engine = new WeakReference<>(join("a").engine());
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
        awaitCollected(joinAndCloseInSeparateLoader());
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
            final Object context = loader.loadClass(TestEngines.class.getName())
                .getMethod("context", Path.class).invoke(null, parent.resolve("a"));
            final Class<?> type = loader.loadClass(Hearsay.class.getName());
            ((AutoCloseable)type.getMethod("join", context.getClass()).invoke(null, context)).close();
            return new WeakReference<>(loader);
        }
    }

    private WeakReference<Object> subscribeBlockingListener(final Hearsay node)
    {
        final Consumer<Message> listener = message -> block();
        node.subscribe("x", listener);
        node.publish("x", "running");
        node.publish("x", "queued");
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
