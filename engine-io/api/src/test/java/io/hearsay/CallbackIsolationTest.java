package io.hearsay;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

import io.hearsay.engine.ChildJvm;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.launch.EmbeddedEngine;
import org.agrona.IoUtil;
import org.agrona.LangUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that failing or blocked application callbacks cannot stop timeouts, futures or later deliveries.
 */
@Tag("ci")
class CallbackIsolationTest extends HearsayFixture
{
    @Test
    void shouldProtectEngineThreadFromWaitsAndInterruptsOfDirectListener() throws InterruptedException
    {
        final Hearsay a = join("a");
        final EmbeddedEngine engine = (EmbeddedEngine)GossipEngine.of(a);
        a.topic("orders").subscribe(message ->
        {
            final CompletableFuture<?> receipt = a.topic("other").publish("");
            for (final CompletableFuture<?> future : List.of(receipt, receipt.thenRun(() -> {}).copy()))
            {
                assertThrows(IllegalStateException.class, future::join);
                assertThrows(IllegalStateException.class, future::get);
                assertThrows(IllegalStateException.class, () -> future.get(1, TimeUnit.DAYS));
            }
            Thread.currentThread().interrupt();
            events.add("engine thread: " + engine.isEngineThread());
        }, Hearsay.directExecutor());

        for (int i = 0; i < 2; i++)
        {
            a.topic("orders").publish("");
            assertEquals("engine thread: true", events.take());
        }
    }

    @Test
    void shouldCloseWhileDirectListenerIsBlockedAndReleaseEngineLater()
    {
        final Hearsay a = join("a", context -> context.option("hearsay.closeTimeout", "0s"));
        a.topic("orders").subscribe(message -> block(), Hearsay.directExecutor());
        a.topic("orders").publish("");
        Await.until(() -> blocked.get() == 1, "the listener to block");
        a.close();

        assertEquals(0, interrupted.get());
        awaitError("topic \"orders\" is blocking the engine thread");
        release.countDown();
        Await.until(GossipEngine.of(a)::isClosed, "the engine to close");
    }

    @Test
    @Tag("long")
    void shouldNotWaitForDirectListenerThatExits() throws Exception
    {
        try (ChildJvm process = ChildJvm.start(ExitingProcess.class, parent.resolve("child").toString()))
        {
            Await.until(() -> !process.isAlive(), "the process to exit");
            assertTrue(Files.deleteIfExists(parent.resolve("child/closed")));
        }
        finally
        {
            IoUtil.delete(parent.resolve("child").toFile(), true);
        }
    }

    /** Exits in a direct listener, and creates a marker once its shutdown hook has closed the node. */
    public static final class ExitingProcess
    {
        public static void main(final String[] args) throws InterruptedException
        {
            final Hearsay node =
                TestEngines.builder(Path.of(args[0], "node")).closeTimeout(Duration.ofHours(1)).build().start();
            Runtime.getRuntime().addShutdownHook(new Thread(() ->
            {
                node.close();
                IoUtil.ensureDirectoryExists(Path.of(args[0], "closed").toFile(), "marker");
            }));
            node.topic("exit").subscribe(message -> System.exit(0), Hearsay.directExecutor());
            node.topic("exit").publish("");
            Thread.currentThread().join();
        }
    }

    @Test
    void shouldContinueAfterCheckedExceptionErrorAndInterrupt() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        b.topic("orders").subscribe(message -> LangUtil.rethrowUnchecked(new IOException("checked")));
        b.topic("orders").subscribe(message -> LangUtil.rethrowUnchecked(new StackOverflowError()));
        b.topic("orders").subscribe(message -> Thread.currentThread().interrupt());
        b.topic("orders").subscribe(
            message -> events.add(message.value() + " " + Thread.currentThread().isInterrupted()));

        a.topic("orders").publish("1").cancel(true);
        get(a.topic("orders").publish("2"));

        assertEquals(List.of("1 false", "2 false"), List.of(events.take(), events.take()));
        awaitError("checked");
        awaitError("StackOverflowError");
        get(b.topic("other").publish(""));
    }

    @Test
    void shouldContinueWhileEveryKindOfCallbackIsBlocked() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> onEngineCycle(context.errorHandler(error -> block()), () ->
        {
            if (isFrozen)
            {
                isFrozen = false;
                throw new IllegalStateException("an error on the engine thread");
            }
        }));
        freeze();
        b.onMember((event, member) -> block());
        b.table("limits").watch(change -> block());
        b.endpoint("limit").serveSync(request -> block());
        b.topic("later").subscribe(message -> events.add("later"));

        get(a.table("limits").put("key", "value"));
        request(b, "b", "limit", "", NEVER);
        Await.until(() -> blocked.get() == 4, "all callbacks to block");
        assertFails(TimeoutException.class, request(b, "b", "limit", "", Duration.ofMillis(50)));
        get(b.topic("later").publish(""));

        assertEquals("later", events.take());
        b.close();
        assertEquals(4, interrupted.get());
    }

    @Test
    void shouldCompleteFuturesWhileManyDependentStagesAreBlocked()
    {
        final int count = Seeded.count(10, 200);
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final CompletableFuture<String> response = new CompletableFuture<>();
        a.endpoint("limit").serveSync(request -> get(response));
        IntStream.range(0, count).forEach(i -> request(b, "a", "limit", "", NEVER).thenRun(this::block));

        response.complete("");

        Await.until(() -> blocked.get() == count, "all stages to block");
        get(b.topic("other").publish(""));
        b.close();
        Await.until(() -> interrupted.get() == count, "all stages to be interrupted");
    }
}
