package io.hearsay.internal.crypto.protection.tampering;

import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Reads every field of a decrypted packet body, as the engine does. An out-of-bounds read throws an exception.
 */
final class BodyReader
{
    private BodyReader()
    {
    }

    /** Reads a body that {@link PacketValidator} accepted and returns the offset after its last record. */
    static int read(final byte type, final DirectBuffer body)
    {
        switch (type)
        {
            case PacketFlyweight.PUSH_ACK:
                return readAck(body);

            case PacketFlyweight.PULL_SYNC:
                return readSync(body);

            case PacketFlyweight.PULL_REQUEST:
                body.getLong(0);
                return readRanges(body, RangeFlyweight.TO_LENGTH, body.capacity());

            default:
                return readBatches(body);
        }
    }

    static boolean isValid(final byte type, final byte[] bytes)
    {
        return PacketValidator.isBodyValid(type, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private static int readBatches(final DirectBuffer body)
    {
        int at = 0;
        while (at < body.capacity())
        {
            final int count = BatchFlyweight.count(body, at);
            final long first = BatchFlyweight.firstSequence(body, at);
            assertTrue(count >= 1 && first >= 1 && first + count - 1 >= first);
            BatchFlyweight.origin(body, at);
            BatchFlyweight.topic(body, at);
            BatchFlyweight.hops(body, at);
            at += BatchFlyweight.HEADER_LENGTH;
            for (int i = 0; i < count; i++)
            {
                final int length = BatchFlyweight.entryLength(body, at);
                assertTrue(length <= BatchFlyweight.MAX_PAYLOAD_LENGTH);
                body.boundsCheck(at + BatchFlyweight.ENTRY_HEADER_LENGTH, length);
                at += BatchFlyweight.ENTRY_HEADER_LENGTH + length;
            }
        }
        return at;
    }

    private static int readAck(final DirectBuffer body)
    {
        AckFlyweight.to(body, 0);
        AckFlyweight.packetNumber(body, 0);
        if (body.capacity() == AckFlyweight.PROBE_LENGTH)
        {
            return AckFlyweight.PROBE_LENGTH;
        }
        AckFlyweight.received(body, 0);
        AckFlyweight.delayUs(body, 0);
        AckFlyweight.receiveWindow(body, 0);
        AckFlyweight.pushWindow(body, 0);
        for (final int stream : new int[]{AckFlyweight.BROADCAST_OFFSET, AckFlyweight.POINT_TO_POINT_OFFSET})
        {
            AckFlyweight.contiguous(body, stream);
            AckFlyweight.highestSkipped(body, stream);
        }
        int end = AckFlyweight.LENGTH;
        for (; end < body.capacity(); end += Long.BYTES)
        {
            body.getLong(end); // An optional field.
        }
        return end;
    }

    private static int readSync(final DirectBuffer body)
    {
        int at = readRanges(body, StatusFlyweight.DIGEST_COUNT_LENGTH, StatusFlyweight.firstStatus(body, 0));
        while (at < body.capacity())
        {
            final long first = StatusFlyweight.first(body, at);
            final long highest = StatusFlyweight.highest(body, at);
            final long start = StatusFlyweight.start(body, at);
            assertTrue(first >= 1 && first - 1 <= highest && start >= StatusFlyweight.NO_START && start <= highest);
            StatusFlyweight.origin(body, at);
            StatusFlyweight.streamAgeNs(body, at);
            StatusFlyweight.messageAgeNs(body, at);
            at += StatusFlyweight.LENGTH;
        }
        return at;
    }

    private static int readRanges(final DirectBuffer body, final int from, final int end)
    {
        int at = from;
        while (at < end)
        {
            RangeFlyweight.origin(body, at);
            final long first = RangeFlyweight.first(body, at);
            assertTrue(first >= 1 && first <= RangeFlyweight.last(body, at));
            at += RangeFlyweight.LENGTH;
        }
        return at;
    }
}
