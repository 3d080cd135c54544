package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.KeyFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.DirectBuffer;

/** The authentic packet that is being handled, from its validation until its messages are accepted. Reused. */
final class Packet
{
    DirectBuffer buffer;
    int address;
    byte type;
    long sender;
    long number;
    long sentAtUs;
    boolean isLeaving;
    private byte flags;

    /** Offset of the body in the buffer. */
    int body;

    int bodyLength;

    /** The sender, or null if only a probe may be answered. */
    Peer peer;

    int runCount;
    int messageCount;

    /** Whether a run in it does not come from its origin. */
    boolean isForged;

    private final int[] runEnds = new int[PacketFlyweight.MAX_PACKET_LENGTH / BatchFlyweight.HEADER_LENGTH];

    /**
     * Wrap a packet whose header and tag are valid.
     *
     * @param paddedLength length of the body and its padding.
     */
    void wrap(final int fromAddress, final DirectBuffer datagram, final int offset, final int paddedLength)
    {
        buffer = datagram;
        address = fromAddress;
        type = PacketFlyweight.type(datagram, offset);
        sender = PacketFlyweight.sender(datagram, offset);
        number = PacketFlyweight.packetNumber(datagram, offset);
        sentAtUs = PacketFlyweight.sentAtUs(datagram, offset);
        flags = PacketFlyweight.flags(datagram, offset);
        isLeaving = PacketFlyweight.isLeaving(datagram, offset);
        body = offset + PacketFlyweight.BODY_OFFSET;
        bodyLength = paddedLength - PacketFlyweight.padding(datagram, offset);
        peer = null;
        runCount = 0;
        messageCount = 0;
        isForged = false;
    }

    /**
     * Validates flags and body. Keeps the ends of its runs, so that only this method has to visit every message.
     * Returns null if they are valid, else the counter of the violation.
     */
    CounterDescriptor check()
    {
        if (!PacketValidator.arePacketFlagsKnown(flags))
        {
            return CounterDescriptor.REJECTED_FLAGS;
        }
        if (bodyLength > 0 && PacketFlyweight.hasBatches(type))
        {
            return readRuns();
        }

        return bodyLength >= 0 && PacketValidator.isBodyValid(type, buffer, body, bodyLength) ?
            null : CounterDescriptor.MALFORMED_BODY;
    }

    /** Whether this is a message of a handshake, not checked otherwise. */
    boolean isHandshake()
    {
        return type == PacketFlyweight.KEY_EXCHANGE && bodyLength == KeyFlyweight.LENGTH &&
            KeyFlyweight.isHandshake(KeyFlyweight.kind(buffer, body));
    }

    /** Offset behind a run. */
    int runEnd(final int index)
    {
        return runEnds[index];
    }

    private CounterDescriptor readRuns()
    {
        final int end = body + bodyLength;
        int at = body;
        while (at < end)
        {
            final int runEnd = PacketValidator.endOfBatch(buffer, at, end);
            if (runEnd < 0)
            {
                return runEnd == PacketValidator.UNKNOWN_FLAG ?
                    CounterDescriptor.REJECTED_FLAGS : CounterDescriptor.MALFORMED_BODY;
            }
            messageCount += BatchFlyweight.count(buffer, at);
            runEnds[runCount++] = runEnd;
            at = runEnd;
        }

        return null;
    }
}
