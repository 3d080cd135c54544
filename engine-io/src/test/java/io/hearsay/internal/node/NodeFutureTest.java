package io.hearsay.internal.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.internal.host.Host;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class NodeFutureTest
{
    private final NodeFuture<Integer> future = new NodeFuture<>(Host.REAL);
    private final List<Object> events = new ArrayList<>();

    @Test
    void shouldRunNeitherStagesNorCodecWhenStagesAreDeferred()
    {
        final AtomicInteger decodeCount = new AtomicInteger();
        final CompletableFuture<Integer> stage = future.copy();
        future.whenDone(failure -> events.add("done"));
        future.prepare(decodeCount::incrementAndGet, null);
        assertThrows(TimeoutException.class, () -> future.get(0, TimeUnit.SECONDS));

        future.completeWithoutStages();
        assertEquals(List.of("done"), events);
        assertEquals(0, decodeCount.get());
        assertEquals(1, future.resultNow());
        assertFalse(stage.isDone());

        future.completeWithStages();
        assertEquals(1, stage.getNow(0));
        assertEquals(List.of("done"), events);
    }

    @Test
    void shouldKeepDeferredFailure()
    {
        future.prepare(null, TimeoutException::new);
        future.completeWithoutStages();

        assertFalse(future.cancel(false));
        assertFalse(future.complete(1));
        assertFalse(future.completeExceptionally(new IllegalStateException()));
        final Throwable failure = assertThrows(CompletionException.class, () -> future.getNow(0)).getCause();
        future.whenDone(events::add);
        assertEquals(List.of(failure), events);

        future.completeWithStages();
        assertSame(failure, future.exceptionNow());
    }

    @Test
    void shouldStayCancelled()
    {
        future.prepare(() -> 1, null);
        assertTrue(future.cancel(false));

        future.completeWithoutStages();
        future.completeWithStages();

        assertThrows(CancellationException.class, future::join);
    }

    @Test
    void shouldWakeWaiterBeforeRunningLaterStage()
    {
        future.whenDone(failure -> events.add("waiter"));
        future.thenRun(() -> events.add("stage"));

        future.completeWithStages();

        assertEquals(List.of("waiter", "stage"), events);
    }
}
