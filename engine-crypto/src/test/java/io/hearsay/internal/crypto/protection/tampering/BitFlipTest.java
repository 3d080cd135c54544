package io.hearsay.internal.crypto.protection.tampering;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import io.hearsay.internal.crypto.testing.TestPacket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.hearsay.internal.core.spi.PacketProtection.MALFORMED;
import static io.hearsay.internal.core.spi.PacketProtection.NOT_AUTHENTIC;
import static io.hearsay.internal.core.spi.PacketProtection.REPLAYED;
import static io.hearsay.internal.core.wire.PacketFlyweight.BODY_OFFSET;
import static io.hearsay.internal.core.wire.PacketFlyweight.MAX_PACKET_LENGTH;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that every algorithm rejects datagrams that were modified in transit. Without encryption, only changes to
 * the algorithm, size and key ID can be detected.
 */
class BitFlipTest
{
    private static final long NOW_US = TestPacket.NOW_US;
    private static final long SENDER = TestPacket.SENDER;
    private static final int BODY_LENGTH = 43;

    private PacketProtection sender;
    private PacketProtection receiver;

    @ParameterizedTest
    @EnumSource
    void shouldRejectEveryFlippedBitOfUnknownSender(final Algorithm algorithm)
    {
        launch(algorithm);
        final TestPacket packet = TestPacket.sealed(sender, SENDER, 77, NOW_US);
        assertRejectedWithAnyBitFlipped(algorithm, packet);
        assertEquals(BODY_LENGTH, packet.open(receiver, true));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectEveryFlippedBitOfKnownSender(final Algorithm algorithm)
    {
        launch(algorithm);
        final TestPacket first = TestPacket.sealed(sender, SENDER, 77, NOW_US);
        final TestPacket second = TestPacket.sealed(sender, SENDER, 78, NOW_US);
        assertEquals(BODY_LENGTH, first.open(receiver, true));

        assertRejectedWithAnyBitFlipped(algorithm, second);

        assertEquals(BODY_LENGTH, second.open(receiver, true));
        assertEquals(REPLAYED, first.open(receiver, true));
        assertEquals(REPLAYED, second.open(receiver, true));
        assertEquals(BODY_LENGTH, TestPacket.sealed(sender, SENDER, 0, NOW_US).open(receiver, true));
    }

    /** Covers both an unknown sender (the first iteration) and a known sender. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void shouldAcceptGenuinePacketRightAfterItsForgeries(final Algorithm algorithm)
    {
        launch(algorithm);
        for (long number = 0; number < 5; number++)
        {
            final TestPacket packet = TestPacket.sealed(sender, SENDER, number, NOW_US);
            for (int i = 0; i < 5; i++)
            {
                assertEquals(NOT_AUTHENTIC, packet.flipped(8 * BODY_OFFSET + i).open(receiver, true));
            }
            final TestPacket received = packet.copy();
            assertEquals(BODY_LENGTH, received.openInPlace(receiver, true));
            assertArrayEquals(TestPacket.body(BODY_LENGTH), received.bytes(BODY_OFFSET, BODY_LENGTH));
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void shouldRejectTruncatedAndLengthenedDatagrams(final Algorithm algorithm)
    {
        launch(algorithm);
        final TestPacket packet = TestPacket.sealed(sender, SENDER, 77, NOW_US);
        for (int length = 0; length <= MAX_PACKET_LENGTH + 1; length += length < 300 ? 1 : 37)
        {
            receiver.onCycle(0, NOW_US);
            if (length != packet.length)
            {
                final boolean isPossible =
                    length <= MAX_PACKET_LENGTH && algorithm.isSealedLength(length - BODY_OFFSET);
                final TestPacket resized = packet.resized(length);
                final byte[] before = resized.bytes();
                final int expected = isPossible ? NOT_AUTHENTIC : MALFORMED;
                assertEquals(expected, resized.openInPlace(receiver, true), "length " + length);
                assertArrayEquals(before, resized.bytes(), "length " + length);
            }
        }

        assertEquals(BODY_LENGTH, packet.open(receiver, true));
    }

    private void launch(final Algorithm algorithm)
    {
        try (ClusterKey key = TestPacket.key(0))
        {
            final ClusterProtection cluster = new ClusterProtection().algorithm(algorithm).key(key);
            sender = cluster.build();
            receiver = cluster.build();
            receiver.onCycle(0, NOW_US);
        }
    }

    private void assertRejectedWithAnyBitFlipped(final Algorithm algorithm, final TestPacket packet)
    {
        final int keyIdEnd = PacketFlyweight.KEY_ID_OFFSET + Integer.BYTES;
        for (int bit = 0; bit < 8 * packet.length; bit++)
        {
            final int at = bit / 8;
            final boolean isChecked = at >= PacketFlyweight.ALGORITHM_OFFSET && at < PacketFlyweight.LABEL_LENGTH ||
                at >= PacketFlyweight.KEY_ID_OFFSET && at < keyIdEnd;
            if (algorithm.isKeyed() || isChecked)
            {
                receiver.onCycle(0, NOW_US);
                final TestPacket flipped = packet.flipped(bit);
                final byte[] before = flipped.bytes();
                assertTrue(flipped.openInPlace(receiver, true) < 0, "bit " + bit);
                assertArrayEquals(before, flipped.bytes(), "bit " + bit);
            }
        }
    }
}
