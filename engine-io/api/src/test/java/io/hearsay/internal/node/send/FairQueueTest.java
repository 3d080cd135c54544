package io.hearsay.internal.node.send;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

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
    private long producerPosition;
    private long consumerPosition;
    private final Host host = new Host()
    {
        @Override
        public long nanoTime()
        {
            return 0;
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
        return queue.offer(flow, length, deadlineNs, false, new FairQueue.Outgoing()
        {
            @Override
            public long offer()
            {
                written.add(flow);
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
