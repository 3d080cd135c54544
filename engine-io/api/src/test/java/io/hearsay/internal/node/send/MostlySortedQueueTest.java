package io.hearsay.internal.node.send;

import java.util.PriorityQueue;
import java.util.Random;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MostlySortedQueueTest
{
    @Test
    void shouldBehaveLikePriorityQueue()
    {
        final Random random = new Random(1);
        final MostlySortedQueue<Long> queue = new MostlySortedQueue<>(Long::longValue);
        final PriorityQueue<Long> model = new PriorityQueue<>();
        for (long i = 0; i < 20_000; i++)
        {
            if (model.isEmpty() || random.nextBoolean())
            {
                final long element = i - random.nextInt(20);
                queue.add(element);
                model.add(element);
            }
            else
            {
                assertEquals(model.remove(), queue.remove());
            }
            assertEquals(model.peek(), queue.peek());
            assertEquals(model.isEmpty(), queue.isEmpty());
        }
    }
}
