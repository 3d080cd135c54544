package io.hearsay.internal.node.send;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.hearsay.engine.GossipClient;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.Mailbox;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FairQueueTest
{
    private static final int BUDGET = 1 << 20;
    private static final long NEVER_NS = Long.MAX_VALUE / 4;

    private final List<String> written = new ArrayList<>();
    private final List<String> dropped = new ArrayList<>();
    private final Set<Object> congested = new HashSet<>();
    private final Set<String> unready = new HashSet<>();
    private boolean mayAwaitRing;
    private long nowNs;
    private long reserve;
    private long producerPosition;
    private long consumerPosition;
    private final Host host = new Host()
    {
        @Override
        public long nanoTime()
        {
            return nowNs;
        }
    };
    private final FairQueue queue = new FairQueue(host, new FairQueue.Ring()
    {
        @Override
        public long budget()
        {
            return BUDGET;
        }

        @Override
        public long reserve()
        {
            return reserve;
        }

        @Override
        public boolean isConnected()
        {
            return true;
        }

        @Override
        public long consumerPosition()
        {
            return consumerPosition;
        }

        @Override
        public boolean isCongested(final Object flow)
        {
            return congested.contains(flow);
        }
    }, () -> {});

    @Test
    void shouldLetASmallFlowOvertakeABacklog()
    {
        IntStream.range(0, 20).forEach(i -> offer("bulk", 10_000, NEVER_NS));
        offer("small", 100, NEVER_NS);

        drain();

        assertEquals(1, written.indexOf("small"));
        assertEquals(21, written.size());
    }

    @Test
    void shouldMakeOnlyASaturatedFlowWaitForTheRing()
    {
        saturate("bulk");

        assertEquals(FairQueue.AWAIT_RING, fill("bulk"));
        assertFalse(queue.hasBacklog());
        assertEquals(FairQueue.QUEUED, offer("small", 100, NEVER_NS));
        assertEquals(FairQueue.AWAIT_RING, offer("bulk", 10_000, NEVER_NS));

        mayAwaitRing = false;
        assertEquals(FairQueue.QUEUED, offer("bulk", 10_000, NEVER_NS));
    }

    @Test
    void shouldQueueASaturatedFlowAgainWhenAnotherFlowCompetes()
    {
        saturate("bulk");
        fill("bulk");

        IntStream.range(0, 2).forEach(i -> offer("other", 10_000, NEVER_NS));

        assertEquals(FairQueue.QUEUED, offer("bulk", 10_000, NEVER_NS));
    }

    @Test
    void shouldQueueASaturatedFlowAgainWhenTheEngineStalls()
    {
        saturate("bulk");
        for (int i = 0; i < 2; i++)
        {
            fill("bulk");
            nowNs += 30_000_000;
        }

        assertEquals(GossipClient.BACK_PRESSURED, fill("bulk"));
    }

    @Test
    void shouldShareBytesRatherThanMessages()
    {
        IntStream.range(0, 10).forEach(i -> offer("large", 20_000, NEVER_NS));
        IntStream.range(0, 100).forEach(i -> offer("small", 2_000, NEVER_NS));

        drain();

        assertEquals(5, written.subList(0, 50).stream().filter("large"::equals).count(), 1);
    }

    @Test
    void shouldRejectOnlyTheFullFlowAndSkipItWhileItIsCongested()
    {
        congested.add("slow");
        final long accepted = IntStream.range(0, 100).filter(i -> offer("slow", 10_000, NEVER_NS) >= 0).count();

        assertEquals(BUDGET / 4 / 10_000, accepted, 1);
        assertTrue(offer("other", 100, NEVER_NS) > 0);
        assertEquals(List.of("other"), written);

        congested.clear();
        drain();
        assertEquals(accepted + 1, written.size());
    }

    @Test
    void shouldBoundTheMemoryOfAMillionFlows()
    {
        final long accepted = IntStream.range(0, 1_000_000).filter(i -> offer("" + i, 100, NEVER_NS) == 0).count();

        assertEquals(BUDGET / (100 + Mailbox.CALL_OVERHEAD), accepted, 1);
        drain();
        assertFalse(queue.hasBacklog());
    }

    @Test
    void shouldExpireQueuedMessagesAndDropTheRestAtClose()
    {
        congested.add("slow");
        offer("slow", 100, NEVER_NS);
        offer("slow", 100, 1_000);

        assertEquals(1_000, queue.idleNs(0));
        queue.doWork(1_000);
        queue.close();

        assertEquals(List.of("expired", "dropped"), dropped);
        assertEquals(GossipClient.CLOSED, offer("other", 100, NEVER_NS));
    }

    @Test
    void shouldShareTheBytesOfAFlowAmongItsLanesAndKeepEachLaneInOrder()
    {
        congested.add("member");
        IntStream.range(0, 4).forEach(i -> offer("member", 1, "large-" + i, 50_000, NEVER_NS));
        IntStream.range(0, 20).forEach(i -> offer("member", 2, "small-" + i, 100, NEVER_NS));
        congested.clear();

        drain();

        assertEquals(
            Stream.concat(
                IntStream.range(0, 20).mapToObj(i -> "small-" + i), IntStream.range(0, 4).mapToObj(i -> "large-" + i))
                .toList(),
            written);
    }

    @Test
    void shouldNotFavorAFlowWithManyLanes()
    {
        congested.addAll(List.of("many", "one"));
        IntStream.range(0, 50).forEach(i -> offer("many", i, "many", 1_800, NEVER_NS));
        IntStream.range(0, 50).forEach(i -> offer("one", 1_800, NEVER_NS));
        congested.clear();

        drain();

        assertEquals(25, written.subList(0, 50).stream().filter("one"::equals).count(), 3);
    }

    @Test
    void shouldAcceptOnlyShortLanesOfAFullFlowWithinTheReserve()
    {
        reserve = BUDGET / 8;
        congested.addAll(List.of("slow", "other"));
        IntStream.range(0, 100).forEach(i -> offer("slow", 1, "large", 10_000, NEVER_NS));

        assertEquals(GossipClient.BACK_PRESSURED, offer("slow", 1, "same lane", 1, NEVER_NS));
        assertEquals(GossipClient.BACK_PRESSURED, offer("slow", 2, "too long", 10_000, NEVER_NS));
        final long accepted = IntStream.range(2, 10_000).filter(i -> offer("slow", i, "", 100, NEVER_NS) == 0).count();
        assertEquals(reserve / 4 / (100 + Mailbox.CALL_OVERHEAD), accepted, 1);

        IntStream.range(0, 100).forEach(i -> offer("other", 1, "large", 10_000, NEVER_NS));
        assertEquals(FairQueue.QUEUED, offer("other", 2, "small", 100, NEVER_NS));
    }

    @Test
    void shouldHoldOnlyTheMessagesFromTheFirstThatIsNotReady()
    {
        congested.add("earlier");
        unready.addAll(List.of("first", "second"));
        List.of("earlier", "first", "second", "ready").forEach(flow -> assertEquals(0, offer(flow, 100, NEVER_NS)));
        congested.clear();
        drain();
        assertEquals(List.of("earlier"), written);

        unready.remove("first");
        drain();
        assertEquals(List.of("earlier", "first"), written);

        unready.clear();
        drain();
        assertEquals(List.of("earlier", "first", "second", "ready"), written);
        assertFalse(queue.hasBacklog());
    }

    @Test
    void shouldLimitExpireAndDropHeldMessages()
    {
        unready.add("held");
        offer("held", 100, 1_000);
        final long accepted = IntStream.range(0, 100).filter(i -> offer("held", 10_000, NEVER_NS) >= 0).count();
        assertEquals(BUDGET / 4 / 10_000, accepted, 1);

        queue.doWork(1_000);

        assertEquals(List.of("expired"), dropped);
        assertEquals(accepted, queue.close());
        assertEquals(accepted + 1, dropped.size());
    }

    @Test
    void shouldHoldALimitedNumberOfMessagesDuringAFlush()
    {
        unready.add("held");
        queue.flush(true);
        assertEquals(1_024, IntStream.range(0, 2_000).filter(i -> offer("held", 1, NEVER_NS) == 0).count());

        unready.clear();
        assertTrue(offer("held", 1, NEVER_NS) > 0);
        assertFalse(queue.hasBacklog());
    }

    /** Lets a fast engine empty a queue that has blocked its caller. */
    private void saturate(final String flow)
    {
        mayAwaitRing = true;
        fill(flow);
        drain();
        assertEquals(GossipClient.BACK_PRESSURED, fill(flow));
        drain();
    }

    /** Offers messages until one is not accepted, and returns the result for that message. */
    private long fill(final String flow)
    {
        return LongStream.generate(() -> offer(flow, 10_000, NEVER_NS)).filter(result -> result < 0).findFirst()
            .orElseThrow();
    }

    private void drain()
    {
        do
        {
            consumerPosition = producerPosition;
        }
        while (queue.doWork(0) > 0);
    }

    private long offer(final String flow, final int length, final long deadlineNs)
    {
        return offer(flow, FairQueue.DEFAULT_LANE, flow, length, deadlineNs);
    }

    private long offer(final String flow, final int lane, final String text, final int length, final long deadlineNs)
    {
        return queue.offer(flow, lane, length, deadlineNs, false, new FairQueue.Outgoing()
        {
            @Override
            public boolean mayAwaitRing()
            {
                return mayAwaitRing;
            }

            @Override
            public boolean isReady()
            {
                return !unready.contains(text);
            }

            @Override
            public long offer()
            {
                written.add(text);
                producerPosition += length;
                return producerPosition;
            }

            @Override
            public void onDropped(final long result)
            {
                dropped.add("dropped");
            }

            @Override
            public boolean onExpired()
            {
                dropped.add("expired");
                return false;
            }
        });
    }
}
