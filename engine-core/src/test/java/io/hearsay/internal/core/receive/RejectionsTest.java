package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RejectionsTest
{
    private static final int ADDRESS = 3;
    private static final int OTHER_ADDRESS = 4;
    private static final int UNLISTED_ADDRESS = 5;

    private final AgentFixture fixture = new AgentFixture(new Settings());

    @Test
    void shouldLogOncePerAddressAndCause()
    {
        fixture.discover(ADDRESS, OTHER_ADDRESS);
        for (int i = 0; i < 10; i++)
        {
            receive(ADDRESS, PacketProtection.UNKNOWN_KEY);
            receive(ADDRESS, PacketProtection.STALE);
            receive(OTHER_ADDRESS, PacketProtection.UNKNOWN_KEY);
            receive(OTHER_ADDRESS, PacketProtection.REPLAYED);
        }

        assertEquals(3, fixture.node.errors.size(), fixture.node.errors::toString);
        assertTrue(message(0).contains(fixture.node.transport.describe(ADDRESS) + ": rejected with -1"), message(0));
        assertTrue(message(1).contains(fixture.node.transport.describe(ADDRESS) + ": rejected with -3"), message(1));
        assertTrue(message(2).contains(fixture.node.transport.describe(OTHER_ADDRESS)), message(2));
    }

    @Test
    void shouldLogOnceForAllUnlistedAddresses()
    {
        for (int i = 0; i < 100; i++)
        {
            receive(UNLISTED_ADDRESS + i, PacketProtection.UNKNOWN_KEY);
        }
        assertEquals(1, fixture.node.errors.size());
        assertTrue(message(0).contains("not listed by discovery"), message(0));
    }

    @Test
    void shouldLogUnsupportedProtocolVersion()
    {
        fixture.discover(ADDRESS);
        final byte[] packet = fixture.node.from(77, PacketFlyweight.PUSH_MESSAGE).bytes();
        packet[PacketFlyweight.VERSION_OFFSET] = 9;
        for (int i = 0; i < 3; i++)
        {
            assertEquals(0, fixture.node.errors.size());
            fixture.node.transport.receive(ADDRESS, packet);
            fixture.run(MS_NS);
        }
        assertTrue(message(0).contains("version 9"), message(0));
    }

    private void receive(final int address, final int result)
    {
        fixture.node.protection.openResult(result);
        final PacketBuilder packet = fixture.node.from(77, PacketFlyweight.PUSH_MESSAGE);
        fixture.receive(address, packet);
    }

    private String message(final int index)
    {
        return fixture.node.errors.get(index).getMessage();
    }
}
