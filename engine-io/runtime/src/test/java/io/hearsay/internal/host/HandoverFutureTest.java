package io.hearsay.internal.host;

import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class HandoverFutureTest
{
    private final HandoverFuture<String> future = new HandoverFuture<>();
    private final Runnable completion = () -> future.complete(Thread.currentThread().getName());
    private volatile boolean isStageRunning;

    @ParameterizedTest
    @ValueSource(strings = {"join", "get", "timed get"})
    void shouldRunTheCompletionOnTheWaitingThread(final String method) throws Exception
    {
        final FutureTask<String> waiter = startWaiter(() -> switch (method)
        {
            case "join" -> future.join();
            case "get" -> future.get();
            default -> future.get(1, TimeUnit.MINUTES);
        });

        assertTrue(future.tryHandOver(completion));
        assertEquals("waiter", waiter.get());
    }

    @Test
    void shouldEndTheWaitWhenTheApplicationCancels()
    {
        final FutureTask<String> waiter = startWaiter(future::join);

        future.cancel(false);

        assertInstanceOf(CancellationException.class, assertThrows(ExecutionException.class, waiter::get).getCause());
        assertFalse(future.tryHandOver(completion));
    }

    @Test
    void shouldRefuseTheCompletionAfterTheWaiterHasGivenUp()
    {
        assertFalse(future.tryHandOver(completion));
        assertThrows(TimeoutException.class, () -> future.get(0, TimeUnit.SECONDS));

        assertFalse(future.hasWaiter());
        assertFalse(future.tryHandOver(completion));
    }

    @Test
    void shouldRefuseTheCompletionAfterTheWaiterWasInterrupted()
    {
        Thread.currentThread().interrupt();
        assertThrows(InterruptedException.class, future::get);

        assertFalse(future.tryHandOver(completion));
    }

    @Test
    void shouldNotOfferAWaiterThatWouldHaveToRunAStage() throws Exception
    {
        final FutureTask<String> waiter = startWaiter(future::join);

        future.thenRun(() -> {});

        assertFalse(future.hasWaiter());
        future.complete("other");
        assertEquals("other", waiter.get());
    }

    @Test
    void shouldReturnTheResultAtTheTimeoutIfASlowStageDelaysTheNotification() throws Exception
    {
        final FutureTask<String> waiter = startWaiter(() ->
        {
            try
            {
                return future.get(500, TimeUnit.MILLISECONDS);
            }
            catch (final TimeoutException ignore)
            {
                return isStageRunning ? "timeout" : "result"; // The timeout is correct if this test was delayed.
            }
        });
        future.thenRun(() ->
        {
            isStageRunning = true;
            Await.until(waiter::isDone, "the waiter");
        });

        future.complete("result");

        assertEquals("result", waiter.get());
    }

    private FutureTask<String> startWaiter(final Callable<String> wait)
    {
        final FutureTask<String> task = new FutureTask<>(wait);
        new Thread(task, "waiter").start();
        Await.until(future::hasWaiter, "the waiter");
        return task;
    }
}
