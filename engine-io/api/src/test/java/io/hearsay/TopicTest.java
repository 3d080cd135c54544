package io.hearsay;

import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests topics on a real thread pool and heap. The test kit tests their other behavior in virtual time. */
class TopicTest extends HearsayFixture
{
    private final ExecutorService pool = Executors.newFixedThreadPool(4);

    record Order(String symbol, long quantity)
    {
    }

    @AfterEach
    void stopPool()
    {
        pool.shutdownNow();
    }

    @Tag("long")
    @Test
    void shouldRetainNothingForAMillionTopicNames() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Consumer<Message<String>> stray = message -> events.add("stray");
        a.topic("last").subscribe(message -> events.add("last"));
        final long before = usedHeap();

        for (int i = 0; i < 1_000_000; i++)
        {
            final Topic<String> topic = a.topic("user." + i);
            topic.subscribe(stray).close();
            if (!topic.tryPublish(""))
            {
                get(topic.publish(""));
            }
        }
        a.topic("last").publish("");

        assertEquals("last", events.take());
        assertEquals(0, GossipEngine.of(a).counter("table-used"));
        assertTrue(usedHeap() - before < 8_000_000);
    }

    private static long usedHeap()
    {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Tag("ci")
    @Test
    void shouldKeepOrderOnAThreadPoolAndApplyBackPressure()
    {
        final Hearsay a = join("a");
        final AtomicInteger next = new AtomicInteger();
        join("b", HearsayFixture::smallQueue).topic("x").subscribe(
            message ->
            {
                if (Integer.parseInt(message.value().trim()) != next.get() ||
                    !Thread.currentThread().getName().startsWith("pool"))
                {
                    events.add(message.value());
                }
                next.incrementAndGet();
            },
            pool);

        IntStream.range(0, 20_000).forEach(i -> a.topic("x").publish(i + " ".repeat(200)));

        Await.until(() -> next.get() == 20_000, "all messages");
        assertEquals(List.of(), List.copyOf(events));
    }
}
