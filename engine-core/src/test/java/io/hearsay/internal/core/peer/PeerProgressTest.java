package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.wire.AckFlyweight;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PeerProgressTest
{
    private final PeerProgress progress = new PeerProgress();

    @Test
    void shouldKeepFirstStartPositionUntilReset()
    {
        progress.onLive(10, 1);
        progress.onLive(20, 2);
        assertEquals(10, progress.position());
        assertEquals(2, progress.waitingSinceNs());

        progress.onAck(15, 12, 3);
        progress.reset();
        progress.onLive(0, 4);
        assertEquals(-1, progress.acked());
        assertEquals(0, progress.position());
        assertEquals(0, progress.highestSkipped());
    }

    @Test
    void shouldPreferReportedPositionToStartPosition()
    {
        progress.onLive(10, 1);

        assertTrue(progress.onAck(0, 0, 2));

        assertEquals(0, progress.position());
    }

    @Test
    void shouldNeedStartPositionUnlessLatestAckReportedPosition()
    {
        assertTrue(progress.needsStart());

        progress.onAck(10, 0, 1);
        assertFalse(progress.needsStart());

        progress.onAck(AckFlyweight.NONE, 0, 2);
        assertTrue(progress.needsStart());
    }

    @Test
    void shouldIgnoreAcksThatDoNotAdvance()
    {
        assertFalse(progress.onAck(AckFlyweight.NONE, 0, 1));
        progress.onAck(10, 3, 2);

        assertFalse(progress.onAck(10, 9, 3));
        assertFalse(progress.onAck(9, 9, 4));

        assertEquals(10, progress.acked());
        assertEquals(3, progress.highestSkipped());
        assertEquals(2, progress.waitingSinceNs());
    }

    @Test
    void shouldKeepHighestSkippedMonotonicAndWithinAck()
    {
        progress.onAck(10, 99, 1);
        progress.onAck(20, 0, 2);

        assertEquals(10, progress.highestSkipped());
    }
}
