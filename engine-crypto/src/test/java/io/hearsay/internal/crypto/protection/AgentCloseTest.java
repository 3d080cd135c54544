package io.hearsay.internal.crypto.protection;

import java.util.SplittableRandom;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.agent.GossipContext;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.TestProtection;
import io.hearsay.internal.simnet.SimulatedClock;
import io.hearsay.internal.simnet.SimulatedNetwork;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/**
 * Verifies that closing the agent wipes its keys, even if another resource fails to close.
 */
class AgentCloseTest
{
    @Test
    void shouldWipeKeysWhenTransportCloseFails()
    {
        final FakeTransport transport = new FakeTransport();
        transport.closeFailure(new IllegalStateException("broken"));
        final Settings settings = new Settings().set(EngineOption.LOG_LENGTH, 1024 * 1024).conclude();
        final PacketProtection protection = TestProtection.build(Algorithm.AES_256_OCB, TestProtection.KEY, settings);
        final SimulatedClock clock = new SimulatedClock(new SimulatedNetwork(1), 1);
        final GossipAgent agent = new GossipAgent(new GossipContext(
            1, transport, protection, clock, clock, new SplittableRandom(1), settings, TestCounters.create(),
            ex -> {}), TestMembers.LOCAL);

        final Throwable failure = assertThrows(RuntimeException.class, agent::onClose);
        assertEquals("broken", failure.getMessage());

        agent.onClose();
        assertThrows(IllegalStateException.class, () -> TestProtection.seal(
            protection, PacketFlyweight.PUSH_MESSAGE, 1, 1, 1), "the keys were not wiped");
    }
}
