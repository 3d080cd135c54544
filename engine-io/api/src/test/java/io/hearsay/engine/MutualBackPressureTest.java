package io.hearsay.engine;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.hearsay.GapCause;
import io.hearsay.internal.core.testing.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that mutual back pressure does not cause a deadlock. Two nodes with minimal buffers send each other reliable
 * broadcast and point-to-point messages, and poll only when they cannot send.
 */
@Tag("ci")
@Timeout(60)
class MutualBackPressureTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;
    private static final int COUNT = 4_000;
    private static final int LENGTH = 800;

    /** Every 25th broadcast and point-to-point message is large enough to be fragmented. */
    private static final int FRAGMENTED_INTERVAL = 25;
    private static final int FRAGMENTED_LENGTH = 20_000;

    @TempDir
    Path parent;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    private final class Node
    {
        private final List<GapCause> gaps = new ArrayList<>();
        private final GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("" + nodes.size()))
            .logLength(MIN_BUFFER_LENGTH).errorHandler(errors::add).discovery(() ->
                nodes.stream().map((node) -> node.engine.localAddress()).toList()));
        private final GossipClient client = GossipClient.attach(engine.directory(), new ClientContext()
            .publicationRingLength(MIN_BUFFER_LENGTH).deliveryRingLength(MIN_BUFFER_LENGTH)
            .gapHandler((origin, first, last, cause) -> gaps.add(cause)));
        private final UnsafeBuffer message = new UnsafeBuffer(new byte[FRAGMENTED_LENGTH]);
        private int offered;
        private int fullCount;
        /** The number of received broadcast messages at index 0, and point-to-point messages at index 1. */
        private final int[] received = {0, 0};

        private void step(final Node other)
        {
            while (offered < 2 * COUNT)
            {
                final int length = length(offered / 2);
                message.putInt(0, offered / 2);
                final long result = offered % 2 == 0 ? client.offer(message, 0, length) :
                    client.offerTo(other.engine.nodeId(), message, 0, length);
                if (result < 0)
                {
                    assertEquals(GossipClient.BACK_PRESSURED, result);
                    fullCount++;
                    break;
                }
                offered++;
            }

            client.poll((payload, offset, length, header) ->
            {
                received[header.isPointToPoint() ? 1 : 0]++;
                assertEquals(length(payload.getInt(offset)), length);
            }, 8);
        }

        private boolean isDone()
        {
            return received[0] == COUNT && received[1] == COUNT;
        }
    }

    private final List<Node> nodes = new ArrayList<>();

    private static int length(final int number)
    {
        return number % FRAGMENTED_INTERVAL == 0 ? FRAGMENTED_LENGTH : LENGTH;
    }

    @Test
    void shouldNotDeadlockUnderMutualBackPressure()
    {
        nodes.add(new Node());
        nodes.add(new Node());
        try
        {
            for (final Node node : nodes)
            {
                node.engine.discover();
                assertTrue(node.engine.awaitMembers(2, 30, TimeUnit.SECONDS));
            }
            Await.until(() ->
            {
                nodes.get(0).step(nodes.get(1));
                nodes.get(1).step(nodes.get(0));
                return nodes.stream().allMatch(Node::isDone);
            }, "all messages in both directions");

            nodes.forEach((node) -> assertEquals(List.of(), node.gaps));
            nodes.forEach((node) -> assertTrue(node.fullCount > 0, "the ring was never full"));
        }
        finally
        {
            nodes.forEach((node) -> node.client.close());
            nodes.forEach((node) -> node.engine.close());
        }
        // Each node reports the other one if the back pressure lasts for a second.
        assertEquals(List.of(), errors.stream()
            .filter((error) -> !String.valueOf(error.getMessage()).startsWith("Publishing is slowed down")).toList());
        TestEngines.assertNoLeaks(parent);
    }
}
