package io.hearsay.system.callback;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Hearsay;
import io.hearsay.HearsayFixture;
import io.hearsay.Message;
import io.hearsay.NodeClosedException;
import io.hearsay.cache.NearCache;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests a node on which many dependent stages are blocked. */
@Tag("ci")
@ResourceLock("the threads of real nodes")
class BlockedStagesTest extends HearsayFixture
{
    private static final int STAGE_COUNT = 20;

    private final List<CompletableFuture<Void>> stages = new ArrayList<>();
    private Hearsay node;

    @BeforeEach
    void blockStages() throws Exception
    {
        node = join("a");
        final Hearsay server = join("b");
        final CompletableFuture<String> response = new CompletableFuture<>();
        get(server.endpoint("delayed").serve(request -> response).ready());
        get(server.endpoint("silent").serve(request -> new CompletableFuture<>()).ready());
        get(server.endpoint("echo").serveSync(Message::value).ready());

        final List<CompletableFuture<String>> requests = new ArrayList<>();
        for (int i = 0; i < STAGE_COUNT; i++)
        {
            requests.add(request(node, "b", "delayed", "", NEVER));
            stages.add(requests.get(i).thenRun(this::block));
        }
        response.complete("response");
        for (final CompletableFuture<String> request : requests)
        {
            Await.until(request::isDone, "the completion of a request");
            assertEquals("response", request.get());
        }
    }

    @Test
    void shouldCompleteEveryKindOfFutureWhileStagesAreBlocked() throws Exception
    {
        assertEquals(2, node.topic("orders").publish("order").get().memberCount());
        assertEquals(2, node.table("limits").putAll(Map.of("a", "1", "b", "2")).get().memberCount());
        assertEquals("any", node.endpoint("echo").requestAny("any", LONG).get());
        assertNull(node.endpoint("local").serveSync(Message::value).ready().get());
        assertNull(NearCache.create(node, "cache", Caffeine.newBuilder()).invalidate("key").get());
        assertCause(TimeoutException.class, request(node, "b", "silent", "", Duration.ofMillis(1)));

        release.countDown();

        stages.forEach(HearsayFixture::get);
        assertEquals(STAGE_COUNT, blocked.get());
        awaitHealthy(node);
    }

    @Test
    void shouldCompleteFuturesOnCloseWhileStagesAreBlocked()
    {
        final List<CompletableFuture<String>> requests =
            List.of(request(node, "b", "silent", "", NEVER), node.endpoint("silent").requestAny("", NEVER));

        node.close();

        for (final CompletableFuture<String> request : requests)
        {
            assertTrue(request.isDone());
            assertCause(NodeClosedException.class, request);
        }
    }

    private static void assertCause(final Class<? extends Throwable> type, final CompletableFuture<?> future)
    {
        assertInstanceOf(type, assertThrows(ExecutionException.class, future::get).getCause());
    }
}
