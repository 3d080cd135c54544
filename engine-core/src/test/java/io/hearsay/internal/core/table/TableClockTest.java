package io.hearsay.internal.core.table;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.options.Settings;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TableClockTest
{
    /** Entries that were written during the pause would otherwise appear to be dated in the future. */
    @Test
    void shouldAdvanceWhenProcessIsPausedWithinDutyCycle()
    {
        final NodeFixture fixture = new NodeFixture();
        final NodeComponents node = new NodeComponents(fixture.context(new Settings(), null));
        node.onCycle(node.clock.readNs(), 1_000_000);

        fixture.advance(5_000 * CycleClock.MS_NS);
        node.clock.onDatagram(100);

        assertEquals(6_000_000, node.table.clock().wallUs());
    }
}
