package io.hearsay.internal.core.agent;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.AgentMemory;
import io.hearsay.internal.core.testing.MeasuredNode;
import io.hearsay.internal.core.testing.Sweep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Enforces upper bounds on the memory used per retained message. The bounds include the worst case,
 * immediately after a table has doubled in size.
 */
class AgentMemoryTest
{
    private static final double MAX_BATCHED_OVERHEAD = 16;

    /**
     * The overhead limit for an unbatched message, which cannot share its record and batch headers with other messages.
     */
    private static final double MAX_UNBATCHED_OVERHEAD = 64;

    private static final int GAP_MS = (int)(ProtocolParameters.GAP_TIMEOUT_NS / 1_000_000) + 1_000;

    @ParameterizedTest
    @Sweep(value = "8", whenLong = {"20", "113"})
    void shouldAddAtMost16BytesPerBatchedMessage(final int batchSize)
    {
        final double maxOverhead = AgentMemory.ofRetainedMessages(batchSize).worstCase();
        assertTrue(maxOverhead >= 4, "The measured size is implausibly small: " + maxOverhead);
        assertTrue(
            maxOverhead <= MAX_BATCHED_OVERHEAD,
            maxOverhead + " bytes of overhead per message in batches of " + batchSize);
    }

    @Tag("long")
    @Test
    void shouldAddLittleMoreThanHeadersPerUnbatchedMessage()
    {
        final double maxOverhead = AgentMemory.ofRetainedMessages(1).worstCase();
        assertTrue(maxOverhead <= MAX_UNBATCHED_OVERHEAD, maxOverhead + " bytes beyond the payload");
    }

    @Test
    void shouldCreateThePeersOriginsAndMessagesBeingMeasured()
    {
        final MeasuredNode node = new MeasuredNode(new Settings().set(EngineOption.LOG_LENGTH, 1 << 20));
        node.addPeers(100);
        assertEquals(100, node.count(CounterDescriptor.PEERS_LIVE));
        assertEquals(100, node.count(CounterDescriptor.PACKETS_RECEIVED));
        for (int i = 0; i < 100; i++)
        {
            final long origin = node.newOrigin();
            node.push(origin, 1, 2, 64);
            node.push(origin, 4, 1, 64);
        }
        node.run(2);
        assertEquals(101, node.count(CounterDescriptor.ORIGINS));
        assertEquals(300, node.count(CounterDescriptor.MESSAGES_BY_PUSH));
        assertTrue(node.retainedLength() > 300 * 64);
        assertEquals(node.retainedLength(), node.count(CounterDescriptor.LOG_USED));
        assertEquals(0, node.count(CounterDescriptor.GAPS_DECLARED));
        node.run(GAP_MS);
        assertEquals(
            100, node.count(CounterDescriptor.GAPS_DECLARED), "Each origin should have exactly one missing message");
    }
}
