package io.hearsay.internal.host;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class LogQueueTest
{
    @Test
    void shouldReportDropsInOrderAndEndItsThread()
    {
        final List<String> log = new CopyOnWriteArrayList<>();
        final LogQueue queue = new LogQueue(count -> log.add("dropped " + count));
        final CompletableFuture<Thread> blocked = new CompletableFuture<>();
        final CompletableFuture<Void> released = new CompletableFuture<>();
        queue.submit(() ->
        {
            blocked.complete(Thread.currentThread());
            released.join();
        });
        final Thread thread = blocked.join();
        queue.submit(() -> queue.submit(() -> log.add("later")));
        for (int i = 1; i < LogQueue.CAPACITY + 7; i++)
        {
            queue.submit(() -> log.add("record"));
        }
        queue.flush(1);
        assertEquals(List.of(), log);

        released.complete(null);
        Thread.currentThread().interrupt();
        queue.flush(60_000);

        assertTrue(Thread.interrupted());
        assertEquals(List.of("record", "dropped 7", "later"), log.subList(LogQueue.CAPACITY - 2, log.size()));
        Await.until(() -> !thread.isAlive(), "the thread to end");
    }
}
