package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AcceptorTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final long PEER = 77;
    private static final int ADDRESS = 3;

    private final AgentFixture fixture = new AgentFixture(new Settings().set(EngineOption.LOG_LENGTH, 64 * 1024));

    @Test
    void shouldAcceptContiguousMessagesWhenReorderSpaceIsExhausted()
    {
        final long rejected = exhaustReorderSpace(3);

        push(PEER, 2);
        push(PEER, rejected + 1); // Filling the hole has freed the space.
        push(PEER, rejected);

        assertEquals(rejected + 1, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(1, fixture.count(CounterDescriptor.REJECTED_LOG_FULL));
    }

    @Test
    void shouldDisplaceOnlyTheLastHeldMessageForAnEarlierPulledOne()
    {
        final long lastHeld = exhaustReorderSpace(4) - 1;

        pull(lastHeld + 1);
        assertEquals(0, fixture.count(CounterDescriptor.MESSAGES_BY_PULL));
        pull(3);
        assertEquals(1, fixture.count(CounterDescriptor.MESSAGES_BY_PULL));
        assertEquals(1, fixture.count(CounterDescriptor.MESSAGES_DISCARDED));

        pull(2);
        pull(lastHeld - 1);
        assertEquals(1, fixture.count(CounterDescriptor.DUPLICATES_DROPPED));
        pull(lastHeld);
        assertEquals(3, fixture.count(CounterDescriptor.MESSAGES_BY_PULL));
    }

    @Test
    void shouldRejectMessagesUntilStreamHasStartPosition()
    {
        fixture.discover(ADDRESS);
        push(PEER, 2);
        push(9, 1); // A relayed first message may be an old one.
        assertEquals(2, fixture.count(CounterDescriptor.MESSAGES_REJECTED));

        push(PEER, 1);
        push(PEER, 2);
        assertEquals(2, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH));
    }

    /** Starts a stream, pushes messages after a hole, and returns the first rejected sequence number. */
    private long exhaustReorderSpace(final long firstHeld)
    {
        fixture.discover(ADDRESS);
        push(PEER, 1);
        long sequence = firstHeld;
        while (fixture.count(CounterDescriptor.REJECTED_LOG_FULL) == 0)
        {
            assertTrue(sequence < 100, "the space for reordered messages was never exhausted");
            push(PEER, sequence++);
        }
        return sequence - 1;
    }

    private void pull(final long sequence)
    {
        fixture.receive(
            ADDRESS, fixture.node.from(PEER, PacketFlyweight.PULL_RESPONSE).batch(PEER, sequence, 1, new byte[1_000]));
    }

    private void push(final long origin, final long sequence)
    {
        fixture.receive(ADDRESS, fixture.node.from(PEER, PUSH).batch(origin, sequence, 1, new byte[1_000]));
    }
}
