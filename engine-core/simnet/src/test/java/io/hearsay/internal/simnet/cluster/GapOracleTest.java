package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * In each test, a node with several live peers receives sequences 1 and 4 of an origin.
 */
class GapOracleTest
{
    private static final long ORIGIN = 0xABC;
    private static final long LIVE = 10;
    private static final long GRACE_NS = EngineOption.PROBE_INTERVAL.defaultValue();

    private final SimulatedCluster cluster = new SimulatedCluster(1).start(2).awaitMembers();
    private final long peer = cluster.node(1).nodeId();
    private final GapOracle oracle = new GapOracle(cluster.node(0), 11);
    private final UnsafeBuffer packet = new UnsafeBuffer(new byte[1_024]);
    private long packetNumber;

    @BeforeEach
    void createHole()
    {
        push(1);
        push(4);
    }

    @Test
    void shouldAcceptUnavailableMessagesOnlyAfterGracePeriod()
    {
        sync(ORIGIN, 4, 4);
        cluster.run(GRACE_NS / 2 - MS_NS);
        assertViolation("other peers had only", 2, 3);
        cluster.run(MS_NS);
        assertDoesNotThrow(() -> declare(2, 3));
    }

    @Test
    void shouldAcceptUnavailableStatusImmediatelyFromOnlyPeer()
    {
        sync(ORIGIN, 4, 4);
        oracle.onCycle(2, 1);
        assertDoesNotThrow(() -> oracle.check(gap(2, 3), true));
    }

    @Test
    void shouldAlwaysAcceptGapAfterTimeout()
    {
        sync(peer, 1, 4);
        cluster.run(ProtocolParameters.GAP_TIMEOUT_NS - MS_NS);
        assertViolation("the publisher did not report", 2, 3);
        cluster.run(MS_NS);
        assertDoesNotThrow(() -> declare(2, 3));
    }

    @Test
    void shouldRejectGapForMessageThatIsNotKnownToExist()
    {
        sync(ORIGIN, 5, 4);
        cluster.run(GRACE_NS);
        assertViolation("no later message was received", 2, 5);
    }

    @Test
    void shouldRejectGapWhileLivePeerAdvertisesMessage()
    {
        sync(ORIGIN, 4, 4);
        cluster.run(GRACE_NS);
        sync(peer, 3, 4);
        assertDoesNotThrow(() -> declare(2, 2));
        assertViolation("1 live peers still advertise the message", 2, 3);
        sync(peer, 4, 4);
        assertDoesNotThrow(() -> declare(2, 3));
    }

    @Test
    void shouldIgnoreAdvertisementOfDepartedPeer()
    {
        sync(ORIGIN, 4, 4);
        cluster.run(GRACE_NS);
        sync(peer, 1, 4);
        assertViolation("1 live peers still advertise the message", 2, 3);
        cluster.stop(1);
        cluster.run(MS_NS);
        assertDoesNotThrow(() -> declare(2, 3));
    }

    @Test
    void shouldIgnoreCorruptStatusAndStatusOfOtherPeer()
    {
        sync(peer, 4, 4);
        final byte[] broken = sealed(PacketFlyweight.PULL_SYNC, ORIGIN, status(4, 4));
        broken[broken.length - 1]++;
        oracle.onPacket(broken);
        cluster.run(GRACE_NS);
        assertViolation("the publisher did not report", 2, 3);
    }

    @Test
    void shouldRejectUndeclaredGap()
    {
        sync(ORIGIN, 4, 4);
        cluster.run(GRACE_NS);
        final AssertionError error = assertThrows(AssertionError.class, () -> oracle.check(gap(2, 3), true));
        assertTrue(error.getMessage().contains("never counted a loss"), error.getMessage());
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

    private void sync(final long sender, final long first, final long highest)
    {
        oracle.onPacket(sealed(PacketFlyweight.PULL_SYNC, sender, status(first, highest)));
    }

    private int status(final long first, final long highest)
    {
        packet.putByte(PacketFlyweight.BODY_OFFSET, (byte)0);
        final int at = StatusFlyweight.firstStatus(packet, PacketFlyweight.BODY_OFFSET);
        StatusFlyweight.put(packet, at, ORIGIN, first, highest, StatusFlyweight.NO_START);
        return StatusFlyweight.DIGEST_COUNT_LENGTH + StatusFlyweight.LENGTH;
    }

    private byte[] sealed(final byte type, final long sender, final int bodyLength)
    {
        PacketFlyweight.putHeader(packet, 0, type, sender, packetNumber++, 0);
        final byte[] result = new byte[new ClearProtection(1, 1).seal(packet, 0, bodyLength)];
        packet.getBytes(0, result);
        return result;
    }
}
