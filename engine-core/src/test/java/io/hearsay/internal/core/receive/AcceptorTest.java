package io.hearsay.internal.core.receive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.junit.jupiter.api.Test;

class AcceptorTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final long PEER = 77;
    private static final int ADDRESS = 3;

    private final AgentFixture fixture = new AgentFixture(new Settings().set(EngineOption.MAX_ORIGINS, 4));

    @Test
    void shouldAcceptContiguousMessagesWhenHolePoolIsExhausted()
    {
        fixture.discover(ADDRESS);
        long sequence = 1;
        while (fixture.count(CounterDescriptor.REJECTED_HOLES_FULL) == 0)
        {
            assertTrue(sequence < 10_000, "the hole pool was never exhausted");
            push(9, sequence);
            sequence += 2;
        }
        final long last = sequence - 4;

        assertAccepted(0, 8, 5); // A new origin that starts above sequence 1 needs a hole.
        assertEquals(0, fixture.count(CounterDescriptor.BELOW_BASE), "the message is not a duplicate");
        assertAccepted(1, 8, 1); // The origin's first message needs no hole.
        assertAccepted(1, 8, 2);
        assertAccepted(0, 8, 4); // Skipping sequence 3 needs a hole.
        assertAccepted(1, 9, last + 1); // Extending the highest range needs no additional hole.
        assertAccepted(1, 9, 2); // This message fills a hole and returns it to the pool.
        assertAccepted(1, 8, 4); // The freed hole is now available for sequence 3.
        assertAccepted(1, 8, 5);
        assertAccepted(0, 8, 10);
        assertEquals(0, fixture.count(CounterDescriptor.DUPLICATES_DROPPED));
    }

    private void assertAccepted(final int expected, final long origin, final long sequence)
    {
        final long accepted = fixture.count(CounterDescriptor.MESSAGES_BY_PUSH);
        final long rejected = fixture.count(CounterDescriptor.REJECTED_HOLES_FULL);
        push(origin, sequence);
        assertEquals(accepted + expected, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH), "sequence " + sequence);
        assertEquals(
            rejected + 1 - expected, fixture.count(CounterDescriptor.REJECTED_HOLES_FULL), "sequence " + sequence);
    }

    private void push(final long origin, final long sequence)
    {
        fixture.receive(ADDRESS, fixture.node.from(PEER, PUSH).batch(origin, sequence, 1, new byte[1]));
    }
}
