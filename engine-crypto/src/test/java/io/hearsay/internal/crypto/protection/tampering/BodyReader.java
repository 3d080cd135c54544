package io.hearsay.internal.crypto.protection.tampering;

import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RangeFlyweight;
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
                return readAcks(body);

            case PacketFlyweight.PULL_SYNC:
                return readRanges(body, 0);

            case PacketFlyweight.PULL_REQUEST:
                body.getLong(0);
                return readRanges(body, RangeFlyweight.TO_LENGTH);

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

    private static int readAcks(final DirectBuffer body)
    {
        body.getLong(0);
        int at = AckFlyweight.TO_LENGTH;
        while (at < body.capacity())
        {
            AckFlyweight.packetNumber(body, at);
            AckFlyweight.newCount(body, at);
            at += AckFlyweight.LENGTH;
        }
        return at;
    }

    private static int readRanges(final DirectBuffer body, final int from)
    {
        int at = from;
        while (at < body.capacity())
        {
            RangeFlyweight.origin(body, at);
            final long first = RangeFlyweight.first(body, at);
            assertTrue(first >= 1 && first <= RangeFlyweight.last(body, at));
            at += RangeFlyweight.LENGTH;
        }
        return at;
    }
}
