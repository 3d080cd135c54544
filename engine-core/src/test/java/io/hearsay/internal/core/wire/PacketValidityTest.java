package io.hearsay.internal.core.wire;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.testing.Seeded;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PacketValidityTest
{
    private static final int BODY = PacketFlyweight.BODY_OFFSET;

    @Test
    void shouldRejectTruncatedPackets()
    {
        truncate(of(PacketFlyweight.PUSH_MESSAGE).batch(1, 1, 0, new byte[40]));
        truncate(of(PacketFlyweight.PULL_RESPONSE).batch(1, 1, 0, new byte[4], new byte[40]));
        truncate(of(PacketFlyweight.PUSH_ACK).to(5).cumulativeAck(1, 65, 100, 1, 1));
        truncate(of(PacketFlyweight.PULL_SYNC).status(1, 1, 1));
        truncate(of(PacketFlyweight.PULL_REQUEST).to(5).range(1, 1, 1));
    }

    @Test
    void shouldAcceptTheMarkOfADeniedMessageOnlyInStoredBatches()
    {
        final UnsafeBuffer packet =
            new UnsafeBuffer(of(PacketFlyweight.PUSH_MESSAGE).batch(1, 1, 0, new byte[4]).bytes());
        final int end = PacketValidator.endOfBatch(packet, BODY, packet.capacity());
        BatchFlyweight.markDenied(packet, BODY + BatchFlyweight.HEADER_LENGTH);

        assertFalse(PacketValidator.isBodyValid(PacketFlyweight.PUSH_MESSAGE, packet, BODY, end - BODY));
        assertEquals(end, PacketValidator.endOfStoredBatch(packet, BODY, end, BatchFlyweight.MAX_PAYLOAD_LENGTH));
        BatchFlyweight.clearDenied(packet, BODY);
        assertTrue(PacketValidator.isBodyValid(PacketFlyweight.PUSH_MESSAGE, packet, BODY, end - BODY));
    }

    @Test
    void shouldNotOverrunOrThrowOnRandomBytes()
    {
        Seeded.run(20, (random) ->
        {
            int valid = 0;
            for (int i = 0; i < 4_000; i++)
            {
                valid += fuzz(random, random.nextInt(1 << random.nextInt(9))) ? 1 : 0;
            }
            assertTrue(valid > 0, "the test must generate some valid bodies");
        });
    }

    /** Validates a random body that is placed at the end of its buffer, so that reading too far throws. */
    private static boolean fuzz(final SplittableRandom random, final int length)
    {
        final int prefix = random.nextInt(8);
        final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(prefix + length));
        for (int i = 0; i < prefix + length; i++)
        {
            // Prefer small byte values, because random counts and lengths would almost never be valid.
            buffer.putByte(i, (byte)(random.nextInt(4) == 0 ? random.nextInt(256) : random.nextInt(2)));
        }

        final byte type = (byte)(1 + random.nextInt(5));
        final boolean isValid = PacketValidator.isBodyValid(type, buffer, prefix, length);
        PacketValidator.isHeaderValid(buffer, prefix, length);
        if (isValid && PacketFlyweight.hasBatches(type))
        {
            int at = prefix;
            while (at < prefix + length)
            {
                final int entriesEnd = BatchFlyweight.skipEntries(
                    buffer, at + BatchFlyweight.HEADER_LENGTH, BatchFlyweight.count(buffer, at));
                final int end = !BatchFlyweight.hasAuthenticator(buffer, at) ? entriesEnd :
                    entriesEnd + BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH +
                    BatchFlyweight.authenticatorLength(buffer, entriesEnd);
                assertEquals(end, PacketValidator.endOfBatch(buffer, at, prefix + length));
                at = end;
            }
            assertEquals(prefix + length, at);
        }

        return isValid;
    }

    private static void truncate(final PacketBuilder datagram)
    {
        final byte[] bytes = datagram.bytes();
        final int bodyLength = bytes.length - BODY - PassThroughProtection.TAG_LENGTH;
        // The only shorter valid body is a probe, a probe ACK, or a packet without records.
        final int validLength = switch (bytes[0])
        {
            case PacketFlyweight.PUSH_MESSAGE -> 0;
            case PacketFlyweight.PUSH_ACK -> AckFlyweight.PROBE_LENGTH;
            case PacketFlyweight.PULL_SYNC -> StatusFlyweight.DIGEST_COUNT_LENGTH;
            case PacketFlyweight.PULL_REQUEST -> RangeFlyweight.TO_LENGTH;
            default -> -1;
        };
        for (int length = 0; length < bodyLength; length++)
        {
            final UnsafeBuffer exact = new UnsafeBuffer(new byte[BODY + length]);
            exact.putBytes(0, bytes, 0, BODY + length);
            final boolean isWhole = length == validLength;
            assertEquals(isWhole, PacketValidator.isBodyValid(bytes[0], exact, BODY, length), "length " + length);
        }
    }

    private static PacketBuilder of(final byte type)
    {
        return PacketBuilder.of(type, 1, 2, 3);
    }
}
