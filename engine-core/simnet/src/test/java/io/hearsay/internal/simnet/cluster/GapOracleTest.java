package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * In each test, a node with ten live peers receives sequences 1 and 4 of an origin. Before the gap timeout, the node
 * may declare sequences 2 and 3 lost only if ⌈ln 11⌉ + 3 = 6 peers report them as unavailable.
 */
class GapOracleTest
{
    private static final long ORIGIN = 0xABC;
    private static final long LIVE = 10;
    private static final int NEEDED = 6;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final GapOracle oracle = new GapOracle(cluster.add(), 11);
    private final UnsafeBuffer packet = new UnsafeBuffer(new byte[1_024]);
    private byte flags;
    private long packetNumber;

    @Test
    void shouldAcceptGapWhenEnoughPeersReportUnavailable()
    {
        createHole();
        reportUnavailable(NEEDED);
        cluster.network().advance(301 * MS_NS);
        assertDoesNotThrow(() -> declare(2, 3));
    }

    @Test
    void shouldAcceptGapEarlyWhenOriginReportsUnavailable()
    {
        createHole();
        reportUnavailable(NEEDED - 1);
        sync(ORIGIN, 1, 1, 4, 4, 6, 6); // This PullSync carries no information about sequences 2 and 3.
        cluster.network().advance(MS_NS);
        assertViolation("5 of 6 live peers", 2, 3);
        sync(ORIGIN, 4, 4);
        assertDoesNotThrow(() -> declare(2, 3));
    }

    @Test
    void shouldAlwaysAcceptGapAfterTimeout()
    {
        createHole();
        sync(77, 1, 4);
        cluster.network().advance(9_374 * MS_NS);
        assertViolation("0 of 6", 2, 3);
        cluster.network().advance(MS_NS);
        assertDoesNotThrow(() -> declare(2, 3));
    }

    @Test
    void shouldRejectGapForMessageThatWasNeverMissing()
    {
        createHole();
        reportUnavailable(NEEDED);
        cluster.network().advance(301 * MS_NS);
        assertViolation("no later message was received", 2, 4);
    }

    @Test
    void shouldRejectPrematureGap()
    {
        createHole();
        reportUnavailable(NEEDED);
        cluster.network().advance(299 * MS_NS);
        assertViolation("missing for only 299000000 ns", 2, 3);
    }

    @Test
    void shouldRejectGapWhileLivePeerAdvertisesMessage()
    {
        createHole();
        reportUnavailable(NEEDED);
        cluster.network().advance(301 * MS_NS);
        sync(77, 1, 1, 3, 4);
        assertDoesNotThrow(() -> declare(2, 2));
        assertViolation("1 live peers still advertise the message", 2, 3);
        sync(77, 4, 4);
        assertDoesNotThrow(() -> declare(2, 3));
    }

    @Test
    void shouldIgnoreAdvertisementOfDepartedPeer()
    {
        createHole();
        reportUnavailable(NEEDED);
        sync(77, 1, 4);
        cluster.network().advance(301 * MS_NS);
        assertViolation("1 live peers still advertise the message", 2, 3);
        flags = PacketFlyweight.LEAVING;
        oracle.onPacket(sealed(PacketFlyweight.PUSH_MESSAGE, 77, 0));
        assertDoesNotThrow(() -> declare(2, 3));
    }

    @Test
    void shouldIgnoreDuplicateAndCorruptReports()
    {
        createHole();
        reportUnavailable(NEEDED - 1);
        sync(1, 4, 4);
        final byte[] broken = sealed(PacketFlyweight.PULL_SYNC, 99, ranges(4, 4));
        broken[broken.length - 1]++;
        oracle.onPacket(broken);
        cluster.network().advance(301 * MS_NS);
        assertViolation("5 of 6", 2, 3);
    }

    @Test
    void shouldRejectUndeclaredGap()
    {
        createHole();
        reportUnavailable(NEEDED);
        cluster.network().advance(301 * MS_NS);
        final AssertionError error = assertThrows(AssertionError.class, () -> oracle.check(gap(2, 3), true));
        assertTrue(error.getMessage().contains("never counted a loss"), error.getMessage());
    }

    private void createHole()
    {
        push(1);
        push(4);
    }

    /** Makes peers advertise only later sequences, which implies that they do not have sequences 2 and 3. */
    private void reportUnavailable(final int count)
    {
        for (int peer = 1; peer <= count; peer++)
        {
            if (peer % 2 == 0)
            {
                sync(peer, 4, 4);
            }
            else
            {
                sync(peer, 9, 9);
            }
        }
    }

    private void declare(final long first, final long last)
    {
        oracle.onCycle(packetNumber++, LIVE);
        oracle.check(gap(first, last), true);
    }

    private void assertViolation(final String expectedText, final long first, final long last)
    {
        final AssertionError error = assertThrows(AssertionError.class, () -> declare(first, last));
        assertTrue(error.getMessage().contains(expectedText), error.getMessage());
    }

    private ReceivedGap gap(final long first, final long last)
    {
        return new ReceivedGap(ORIGIN, first, last, DeliveryDescriptor.GAP_CAUSE_LOST, cluster.network().nowNs());
    }

    private void push(final long sequence)
    {
        final int at = PacketFlyweight.BODY_OFFSET;
        BatchFlyweight.putHeader(packet, at, ORIGIN, sequence, 0, 1, 1);
        BatchFlyweight.entryLength(packet, at + BatchFlyweight.HEADER_LENGTH, 0);
        oracle.onPacket(sealed(
            PacketFlyweight.PUSH_MESSAGE, 1, BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH));
    }

    private void sync(final long sender, final long... firstsAndLasts)
    {
        oracle.onPacket(sealed(PacketFlyweight.PULL_SYNC, sender, ranges(firstsAndLasts)));
    }

    private int ranges(final long... firstsAndLasts)
    {
        int at = PacketFlyweight.BODY_OFFSET;
        for (int i = 0; i < firstsAndLasts.length; i += 2)
        {
            RangeFlyweight.put(packet, at, ORIGIN, firstsAndLasts[i], firstsAndLasts[i + 1]);
            at += RangeFlyweight.LENGTH;
        }

        return at - PacketFlyweight.BODY_OFFSET;
    }

    private byte[] sealed(final byte type, final long sender, final int bodyLength)
    {
        PacketFlyweight.putHeader(packet, 0, type, sender, packetNumber++, 0);
        PacketFlyweight.flags(packet, 0, flags);
        final byte[] result = new byte[new ClearProtection(1, 1).seal(packet, 0, bodyLength)];
        packet.getBytes(0, result);
        return result;
    }
}
