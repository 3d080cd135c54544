package io.hearsay.internal.core.peer;

import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OpenProbesTest
{
    private final OpenProbes probes = new OpenProbes();

    @Test
    void shouldTrackTheLatest256Probes()
    {
        for (int i = 0; i < 300; i++)
        {
            probes.add(i % 7, i, SECOND_NS + i);
        }
        assertEquals(PeerTable.NO_PROBE, probes.remove(43 % 7, 43), "evicted by 256 newer probes");
        for (int i = 299; i >= 44; i--)
        {
            assertEquals(PeerTable.NO_PROBE, probes.remove((i + 1) % 7, i), "wrong address");
            assertEquals(SECOND_NS + i, probes.remove(i % 7, i));
            assertEquals(PeerTable.NO_PROBE, probes.remove(i % 7, i), "already acknowledged");
        }
    }

    @Test
    void shouldRemoveAllProbesToAnAddress()
    {
        for (int i = 0; i < 20; i++)
        {
            probes.add(i % 2, i, SECOND_NS);
        }
        probes.removeAll(1);
        for (int i = 0; i < 20; i++)
        {
            assertEquals(i % 2 == 0 ? SECOND_NS : PeerTable.NO_PROBE, probes.remove(i % 2, i));
        }
    }

    @Test
    void shouldReportLateAckWhenNewerProbeIsPending()
    {
        probes.add(1, 0, SECOND_NS);
        probes.add(1, 1, SECOND_NS); // An address verification probe is sent at the same time.
        probes.add(2, 2, 2 * SECOND_NS);
        assertEquals(SECOND_NS, probes.remove(1, 0));
        assertFalse(probes.isOpenSince(1, SECOND_NS));

        probes.add(1, 3, 2 * SECOND_NS);
        assertEquals(SECOND_NS, probes.remove(1, 1));
        assertTrue(probes.isOpenSince(1, SECOND_NS));
    }
}
