package io.hearsay.internal.core.replication;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PeerClocksTest
{
    private static final long PUBLISHER = 77;
    private static final long SECOND_US = 1_000_000;

    private final NodeFixture fixture = new NodeFixture();
    private final NodeComponents node = new NodeComponents(fixture.context(new Settings(), null));
    private final PeerClocks clocks = new PeerClocks(node.clock, node.peers);
    private final UnsafeBuffer batch = new UnsafeBuffer(new byte[BatchFlyweight.HEADER_LENGTH]);

    @BeforeEach
    void setUp()
    {
        node.onCycle(fixture.nowNs, fixture.nowUs);
    }

    @Test
    void shouldAssumeSameClockForRecentBatchOfStranger()
    {
        publishAt(fixture.nowUs - SECOND_US);

        assertFalse(clocks.isUnknown(PUBLISHER, batch, 0));
        assertEquals(fixture.nowUs, clocks.nowUs(PUBLISHER, batch, 0));
    }

    @Test
    void shouldNotAssumeSameClockForOldBatchOfStranger()
    {
        publishAt(fixture.nowUs - 2 * SECOND_US);

        assertTrue(clocks.isUnknown(PUBLISHER, batch, 0));
    }

    @Test
    void shouldRememberClockOfRemovedPeer()
    {
        final long publisherUs = fixture.nowUs - 60 * SECOND_US;
        node.peers.onPacket(3, PUBLISHER, 100, fixture.nowNs).onTimestamp(publisherUs, fixture.nowNs);
        publishAt(publisherUs - 2 * SECOND_US);

        node.peers.removeIf(id -> id == PUBLISHER);

        assertNull(node.peers.find(PUBLISHER));
        assertFalse(clocks.isUnknown(PUBLISHER, batch, 0));
        assertEquals(publisherUs, clocks.nowUs(PUBLISHER, batch, 0));
    }

    private void publishAt(final long timeUs)
    {
        BatchFlyweight.publishedMs(batch, 0, timeUs / 1_000);
    }
}
