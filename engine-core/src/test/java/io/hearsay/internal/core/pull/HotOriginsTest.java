package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class HotOriginsTest
{
    private static final int FANOUT = 3;
    private static final long PEER = 77;

    private final AgentFixture fixture = new AgentFixture(
        new Settings().set(EngineOption.EAGER_HOPS, 0).set(EngineOption.FANOUT, FANOUT));
    private long sequence;

    @Test
    void shouldAdvertiseImmediatelyAndThenEvery64Batches()
    {
        fixture.discover(3, 4, 5, 6, 7);
        for (int address = 4; address <= 7; address++)
        {
            fixture.receive(address, fixture.node.from(PEER + address, PacketFlyweight.PUSH_MESSAGE));
        }
        fixture.takeSent(PacketFlyweight.PULL_SYNC);

        assertEquals(FANOUT, syncsAfterBatches(1), "the first batch is advertised immediately");
        assertEquals(0, syncsAfterBatches(62));
        assertEquals(FANOUT, syncsAfterBatches(1), "64 batches trigger an early sync");
        assertEquals(0, syncsAfterBatches(63));
        assertEquals(FANOUT, syncsAfterBatches(1));
    }

    private int syncsAfterBatches(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            sequence++;
            fixture.node.transport.receive(
                3, fixture.node.from(PEER, PacketFlyweight.PUSH_MESSAGE).batch(PEER, sequence, 2, new byte[8]).bytes());
            fixture.agent.doWork();
        }

        fixture.agent.doWork(); // Run another duty cycle without advancing the clock.
        return fixture.takeSent(PacketFlyweight.PULL_SYNC).size();
    }
}
