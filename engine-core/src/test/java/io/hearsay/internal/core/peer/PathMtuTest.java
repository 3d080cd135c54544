package io.hearsay.internal.core.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PathMtuTest
{
    private static final int INTERFACE_LENGTH = 1_472;

    private final PathMtu path = new PathMtu(INTERFACE_LENGTH, 0);
    private long packetNumber;
    private int probeCount;

    @Test
    void shouldConfirmInterfaceMtuWithOneProbe()
    {
        assertEquals(INTERFACE_LENGTH, path.length());
        assertEquals(1, search(INTERFACE_LENGTH));
        assertFalse(path.isReduced());
    }

    @ParameterizedTest
    @ValueSource(ints = {508, 509, 972, 1_152, 1_372, 1_470, 1_471})
    void shouldFindExactPathMtu(final int mtu)
    {
        final int probes = search(mtu);

        assertEquals(mtu, path.length());
        assertTrue(path.isReduced());
        final int baseProbes = mtu < 1_152 ? 32 : 0;
        assertTrue(probes <= 3 * 11 + baseProbes, "probes: " + probes);
        assertEquals((mtu == 508 ? 3 : 4) + baseProbes, search(mtu), "nothing changed");
    }

    @ParameterizedTest
    @ValueSource(ints = {INTERFACE_LENGTH, 600})
    void shouldNotBeBelowTheMinimumBecauseCongestionDropsAFewProbes(final int formerMtu)
    {
        search(formerMtu);
        search(INTERFACE_LENGTH);
        path.begin(0);
        while (!path.isReduced())
        {
            path.onProbed(path.next(), packetNumber++, 0);
            path.onControl(packetNumber);
            path.onAck(packetNumber++);
        }
        assertFalse(path.isBelowMinimum());

        search(600);
        assertTrue(path.isBelowMinimum());
    }

    @Test
    void shouldGrowAndShrinkWithThePath()
    {
        for (final int mtu : new int[]{1_372, 1_400, 1_200, INTERFACE_LENGTH, 600, 601, INTERFACE_LENGTH - 1, 508})
        {
            search(mtu);
            assertEquals(mtu, path.length());
        }
    }

    @Test
    void shouldNotReduceMtuAfterTwoLostProbes()
    {
        for (int i = 0; i < 2; i++)
        {
            assertEquals(INTERFACE_LENGTH, path.next());
            probe(10 * i);
            path.onAck(10 * i + 1);
        }
        assertEquals(INTERFACE_LENGTH, path.next());
        probe(100);
        path.onAck(101);
        path.onAck(100); // The probe's ACK arrives after the ACK of the control probe.

        assertEquals(PathMtu.FOUND, path.next());
        assertFalse(path.isReduced());
    }

    @Test
    void shouldKeepMtuWhenPeerIsUnresponsive()
    {
        for (int i = 0; i < 100; i++)
        {
            assertEquals(INTERFACE_LENGTH, path.next());
            probe(10 * i);
            path.onAck(10 * i - 10);
            assertFalse(path.isReady());
        }
        assertEquals(INTERFACE_LENGTH, path.length());
    }

    @Test
    void shouldReportMtuBelowMinimumOnce()
    {
        search(1_152);
        assertFalse(path.pollBelowMinimum());
        search(1_151);

        assertTrue(path.pollBelowMinimum());
        assertFalse(path.pollBelowMinimum());
    }

    private void probe(final long number)
    {
        path.onProbed(INTERFACE_LENGTH, number, 0);
        assertTrue(path.isControlDue());
        path.onControl(number + 1);
        assertFalse(path.isControlDue());
    }

    /** Completes an MTU search on a path with the given MTU, and returns the number of probes. */
    private int search(final int mtu)
    {
        path.begin(0);
        probeCount = 0;
        for (int length = path.next(); length != PathMtu.FOUND; length = path.next())
        {
            packetNumber += 2;
            probeCount++;
            path.onProbed(length, packetNumber, 0);
            path.onControl(packetNumber + 1);
            if (length <= mtu)
            {
                path.onAck(packetNumber);
            }
            path.onAck(packetNumber + 1);
        }

        return probeCount;
    }
}
