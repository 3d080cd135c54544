package io.hearsay.internal.core.wire;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.hearsay.internal.core.testing.FuzzBytes;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.PassThroughProtection;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that {@link PacketValidator} accepts the same datagrams as {@link ReferenceValidator}, and that the flyweights
 * stay within a valid datagram. The input consists of the number of zeros to append (2 bytes), the buffer offset (1
 * byte), flags that correct the size and version fields (1 byte), and the datagram.
 */
class WireFuzzer
{
    private static final int MAX_PADDING = 9_000;
    private static final int REPAIR_SIZE = 1;
    private static final int REPAIR_VERSION = 2;

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldAcceptOnlyValidPackets(final byte[] input)
    {
        final FuzzBytes bytes = new FuzzBytes(input);
        final int padding = Math.min(bytes.nextShort(), MAX_PADDING);
        final int prefix = bytes.below(16);
        final int repairs = bytes.nextByte();
        final byte[] some = bytes.rest();
        final byte[] datagram = repaired(repairs, Arrays.copyOf(some, some.length + padding));

        // The buffer ends with the datagram, so reading too far throws.
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[prefix + datagram.length]);
        buffer.putBytes(prefix, datagram);
        final boolean isHeaderValid = PacketValidator.isHeaderValid(buffer, prefix, datagram.length);
        assertEquals(ReferenceValidator.isHeaderValid(datagram), isHeaderValid, "the header");
        if (datagram.length < PacketFlyweight.BODY_OFFSET)
        {
            return;
        }

        final byte type = datagram[0];
        final int body = prefix + PacketFlyweight.BODY_OFFSET;
        final int length = datagram.length - PacketFlyweight.BODY_OFFSET;
        final boolean isBodyValid = PacketValidator.isBodyValid(type, buffer, body, length);
        assertEquals(
            ReferenceValidator.isBodyValid(
                type, Arrays.copyOfRange(datagram, PacketFlyweight.BODY_OFFSET, datagram.length)),
            isBodyValid, "the body");
        if (isBodyValid)
        {
            assertEquals(body + length, walk(type, buffer, body, body + length), "where the records end");
        }
    }

    private static byte[] repaired(final int repairs, final byte[] datagram)
    {
        if ((repairs & REPAIR_SIZE) != 0 && datagram.length >= PacketFlyweight.LABEL_LENGTH)
        {
            ByteBuffer.wrap(datagram).putInt(
                PacketFlyweight.SIZE_OFFSET, datagram.length - PacketFlyweight.LABEL_LENGTH);
        }
        if ((repairs & REPAIR_VERSION) != 0 && datagram.length > PacketFlyweight.VERSION_OFFSET)
        {
            datagram[PacketFlyweight.VERSION_OFFSET] = PacketFlyweight.VERSION;
        }
        return datagram;
    }

    private static int walk(final byte type, final DirectBuffer buffer, final int body, final int end)
    {
        int at = body;
        switch (type)
        {
            case PacketFlyweight.PUSH_ACK:
                at += end - body == AckFlyweight.PROBE_LENGTH ? AckFlyweight.PROBE_LENGTH :
                    Math.max(AckFlyweight.LENGTH, end - body & -Long.BYTES);
                break;

            case PacketFlyweight.PULL_SYNC:
                for (at = StatusFlyweight.firstStatus(buffer, body); at < end; at += StatusFlyweight.LENGTH)
                {
                    assertTrue(StatusFlyweight.first(buffer, at) - 1 <= StatusFlyweight.highest(buffer, at));
                    assertTrue(StatusFlyweight.messageAgeNs(buffer, at) >= 0);
                }
                break;

            case PacketFlyweight.PULL_REQUEST:
                at += RangeFlyweight.TO_LENGTH;
                for (; at < end; at += RangeFlyweight.LENGTH)
                {
                    assertTrue(RangeFlyweight.first(buffer, at) >= 1);
                    assertTrue(RangeFlyweight.first(buffer, at) <= RangeFlyweight.last(buffer, at));
                    RangeFlyweight.origin(buffer, at);
                }
                break;

            case PacketFlyweight.KEY_EXCHANGE:
            case PacketFlyweight.CREDENTIALS:
                at += ControlFlyweight.HEADER_LENGTH + ControlFlyweight.dataLength(
                    ControlFlyweight.messageLength(buffer, body), ControlFlyweight.index(buffer, body));
                break;

            default:
                while (at < end)
                {
                    at = checkBatch(buffer, at, end);
                }
                break;
        }

        return at;
    }

    /** Checks that re-encoding a batch field by field produces the same bytes. */
    private static int checkBatch(final DirectBuffer buffer, final int offset, final int end)
    {
        final int count = BatchFlyweight.count(buffer, offset);
        final int authenticator = BatchFlyweight.skipEntries(buffer, offset + BatchFlyweight.HEADER_LENGTH, count);
        final int next = !BatchFlyweight.hasAuthenticator(buffer, offset) ? authenticator :
            authenticator + BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH +
            BatchFlyweight.authenticatorLength(buffer, authenticator);
        assertEquals(next, PacketValidator.endOfBatch(buffer, offset, end));
        final long first = BatchFlyweight.firstSequence(buffer, offset);
        assertTrue(first >= 1 && first + count - 1 >= first);

        final UnsafeBuffer copy = new UnsafeBuffer(new byte[next - offset]);
        BatchFlyweight.putHeader(
            copy, 0, BatchFlyweight.origin(buffer, offset), first, BatchFlyweight.topic(buffer, offset),
            BatchFlyweight.hops(buffer, offset), count);
        copy.putByte(BatchFlyweight.FLAGS_OFFSET, BatchFlyweight.flags(buffer, offset));
        BatchFlyweight.publishedMs(copy, 0, BatchFlyweight.publishedMs(buffer, offset));
        int at = BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            final int length = BatchFlyweight.entryLength(buffer, offset + at);
            assertTrue(length <= BatchFlyweight.MAX_PAYLOAD_LENGTH);
            BatchFlyweight.entryLength(copy, at, length);
            if (BatchFlyweight.isFragment(buffer, offset + at))
            {
                BatchFlyweight.markFragment(copy, at);
            }
            else if (BatchFlyweight.hasTopic(buffer, offset + at))
            {
                BatchFlyweight.putEntryWithTopic(
                    copy, at, BatchFlyweight.ownTopic(buffer, offset + at), length - BatchFlyweight.TOPIC_LENGTH);
            }
            at += BatchFlyweight.ENTRY_HEADER_LENGTH;
            copy.putBytes(at, buffer, offset + at, length);
            at += length;
        }
        copy.putBytes(at, buffer, authenticator, next - authenticator);
        assertEquals(new UnsafeBuffer(buffer, offset, next - offset), copy);
        return next;
    }

    static List<byte[]> seeds()
    {
        final List<byte[]> seeds = new ArrayList<>();
        seeds.add(new byte[0]);
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, 1, 2, 3)));
        seeds.add(
            seed(0, PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, 1, 2, 3).batch(7, 1, 0, new byte[5], new byte[0])
            .batch(8, Long.MAX_VALUE, 255, new byte[3])));
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PUSH_ACK, 1, 2, 3).to(9).ack(5)));
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PUSH_ACK, 1, 2, 3).to(9).cumulativeAck(4, 5, 6, 7, -1)));
        seeds.add(seed(8, PacketBuilder.of(PacketFlyweight.PUSH_ACK, 1, 2, 3).to(9).cumulativeAck(4, 5, 6, 7, -1)));
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PULL_SYNC, 1, 2, 3)
            .raw((byte)1).range(7, 1, 5).status(7, 6, 5, 5, 0, 0).status(8, 2, Long.MAX_VALUE)));
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PULL_SYNC, 1, 2, 3).status(7, 7, 5)));
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PULL_SYNC, 1, 2, 3).status(7, 1, 5, 6, 0, 0)));
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PULL_SYNC, 1, 2, 3).raw((byte)0xFF).range(7, 1, 5)));
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PULL_REQUEST, 1, 2, 3).to(9).range(7, 1, 5)));
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PULL_RESPONSE, 1, 2, 3).batch(7, 1, 3, new byte[5])));
        // These seeds are the second fragment of a 1,026-byte handshake request, and an empty CRL status.
        seeds.add(seed(2, PacketBuilder.of(PacketFlyweight.KEY_EXCHANGE, 1, 2, 3)
            .raw(new byte[10]).raw(new byte[]{4, 2, 0, 1, 1})));
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.CREDENTIALS, 1, 2, 3).raw(new byte[14]).raw((byte)5)));
        // These payloads are at the maximum length and one byte above it.
        seeds.add(seed(1_050, PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, 1, 2, 3)
            .raw(new byte[15]).raw((byte)1).raw(new byte[13]).raw((byte)1, (byte)0x04, (byte)0x1A)));
        seeds.add(seed(1_051, PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, 1, 2, 3)
            .raw(new byte[15]).raw((byte)1).raw(new byte[13]).raw((byte)1, (byte)0x04, (byte)0x1B)));
        // These batches have the highest ignorable flag and the lowest critical flag.
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, 1, 2, 3)
            .raw(new byte[15]).raw((byte)1, (byte)1, (byte)0x08).raw(new byte[11]).raw((byte)1, (byte)0, (byte)0)));
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, 1, 2, 3)
            .raw(new byte[15]).raw((byte)1, (byte)1, (byte)0x10).raw(new byte[11]).raw((byte)1, (byte)0, (byte)0)));
        // These seeds are a fragment, a datagram of the maximum length, and a datagram that is one byte too long.
        seeds.add(seed(0, PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, 1, 2, 3)
            .raw(new byte[15]).raw((byte)3).raw(new byte[13]).raw((byte)1, (byte)0x80, (byte)0x0D)
            .raw(new byte[]{0, 0, 0, 2, 0, 0, 2, (byte)0x80, 0, 0, 2, (byte)0x81, 'x'})));
        seeds.add(seed(8_192 - PacketFlyweight.BODY_OFFSET - 8,
            PacketBuilder.of(PacketFlyweight.PUSH_ACK, 1, 2, 3).to(9)));
        seeds.add(seed(8_193 - PacketFlyweight.BODY_OFFSET - 8,
            PacketBuilder.of(PacketFlyweight.PUSH_ACK, 1, 2, 3).to(9)));
        // These messages have a topic field. Only the first two are valid.
        seeds.add(topicSeed(7, 0x4004, 8));
        seeds.add(topicSeed(7, 0x4000 | 1_050, 8));
        seeds.add(topicSeed(7, 0x4000 | 1_051, 8));
        seeds.add(topicSeed(7, 0x4003, 8));
        seeds.add(topicSeed(7, 0x4004, BatchFlyweight.TABLE_TOPIC));
        seeds.add(topicSeed(BatchFlyweight.TABLE_SYNC_TOPIC, 0x4004, 8));
        return seeds;
    }

    private static byte[] topicSeed(final int batchTopic, final int lengthField, final int messageTopic)
    {
        final byte[] payload = Arrays.copyOf(ByteBuffer.allocate(4).putInt(messageTopic).array(), lengthField & 0x3FFF);
        final ByteBuffer header = ByteBuffer.allocate(32)
            .putLong(7).putLong(1).putLong(0).putInt(batchTopic).putShort((short)1).putShort((short)lengthField);
        return seed(0, PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, 1, 2, 3).raw(header.array()).raw(payload));
    }

    private static byte[] seed(final int padding, final PacketBuilder datagram)
    {
        final byte[] sealed = datagram.bytes();
        final byte[] whole = Arrays.copyOf(sealed, sealed.length - PassThroughProtection.TAG_LENGTH);
        return ByteBuffer.allocate(4 + whole.length)
            .putShort((short)padding).put((byte)3).put((byte)(REPAIR_SIZE | REPAIR_VERSION)).put(whole).array();
    }
}
