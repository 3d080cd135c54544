package io.hearsay.internal.core.receive;

import java.util.Arrays;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.core.wire.RouteFlyweight;
import org.agrona.DirectBuffer;

/**
 * Describes the received packet that is being processed: its decoded header fields and the offsets of its message
 * batches. The packet has already been authenticated. One instance is reused for all packets.
 */
final class Packet
{
    /** The result of {@link Packet#check()}. */
    enum Validity
    {
        VALID, MALFORMED, UNKNOWN_FLAG
    }

    DirectBuffer buffer;
    int address;
    byte type;
    long sender;
    long number;
    long sentAtUs;
    boolean isLeaving;
    boolean isOverloaded;
    private byte flags;

    /** Offset of the packet body in the buffer. */
    int body;

    int bodyLength;

    /**
     * The peer that sent the packet. Null if the sender is new and could not be added, because the peer table is full
     * or another live peer is registered at the source address.
     */
    Peer peer;

    int batchCount;
    int messageCount;

    private final int[] batchEnds = new int[PacketFlyweight.MAX_PACKET_LENGTH / BatchFlyweight.HEADER_LENGTH];
    private final CounterDescriptor[] rejections = new CounterDescriptor[batchEnds.length];
    private final boolean[] isAuthentic = new boolean[batchEnds.length];

    /**
     * Decodes the header of a packet that has been authenticated and decrypted.
     *
     * @param paddedLength the length of the body including its padding.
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
        isOverloaded = (PacketFlyweight.flags(datagram, offset) & PacketFlyweight.OVERLOADED) != 0;
        body = offset + PacketFlyweight.BODY_OFFSET;
        bodyLength = paddedLength - PacketFlyweight.padding(datagram, offset);
        peer = null;
        batchCount = 0;
        messageCount = 0;
    }

    /**
     * Validates the packet's flags and body. Also records where each batch of messages ends, so that later processing
     * need not parse the body again.
     */
    Validity check()
    {
        if (!PacketValidator.arePacketFlagsKnown(flags))
        {
            return Validity.UNKNOWN_FLAG;
        }
        if (isRouted())
        {
            return readRouted();
        }
        if (bodyLength > 0 && PacketFlyweight.hasBatches(type))
        {
            return readBatches();
        }

        return bodyLength >= 0 && PacketValidator.isBodyValid(type, buffer, body, bodyLength) ?
            Validity.VALID : Validity.MALFORMED;
    }

    boolean requestsAck()
    {
        return (flags & PacketFlyweight.ACK_NOW) != 0;
    }

    boolean isResumed()
    {
        return (flags & PacketFlyweight.RESUMED) != 0;
    }

    boolean isRouted()
    {
        return (flags & PacketFlyweight.ROUTED) != 0;
    }

    /** Returns true if the packet is routed and this node must relay it. */
    boolean hasArc()
    {
        return isRouted() && RouteFlyweight.fanout(buffer, body) > 0;
    }

    int firstBatch()
    {
        return isRouted() ? body + RouteFlyweight.LENGTH : body;
    }

    /** Returns the publisher of the first batch, which must exist. */
    long publisher()
    {
        return BatchFlyweight.isPointToPoint(buffer, firstBatch()) ?
            sender : BatchFlyweight.origin(buffer, firstBatch());
    }

    boolean isProbe()
    {
        final boolean isEmptyPush = type == PacketFlyweight.PUSH_MESSAGE && bodyLength == 0;
        final boolean isDepartureProbe = type == PacketFlyweight.PULL_SYNC && isLeaving && requestsAck();
        return isEmptyPush || isDepartureProbe;
    }

    /** Returns the exclusive end offset of the batch with the given index. */
    int batchEnd(final int index)
    {
        return batchEnds[index];
    }

    /** Marks a batch as rejected. */
    void reject(final int index, final CounterDescriptor cause)
    {
        rejections[index] = cause;
    }

    /** Returns the cause for which a batch was rejected, or null. */
    CounterDescriptor rejection(final int index)
    {
        return rejections[index];
    }

    /** Records that a batch is proven to come from its publisher. No other batch may be stored or relayed. */
    void onAuthenticated(final int index)
    {
        isAuthentic[index] = true;
    }

    /** Authenticates all batches, because the cluster does not sign broadcasts and trusts every member. */
    void trustSender()
    {
        Arrays.fill(isAuthentic, 0, batchCount, true);
    }

    boolean isAuthentic(final int index)
    {
        return isAuthentic[index];
    }

    /** Returns true if all batches are authentic, and none has been rejected. */
    boolean isRelayable()
    {
        for (int i = 0; i < batchCount; i++)
        {
            if (!isAuthentic[i] || rejections[i] != null)
            {
                return false;
            }
        }
        return true;
    }

    private Validity readBatches()
    {
        final int end = body + bodyLength;
        int at = firstBatch();
        while (at < end)
        {
            final int batchEnd = PacketValidator.endOfBatch(buffer, at, end);
            if (batchEnd < 0)
            {
                return batchEnd == PacketValidator.UNKNOWN_FLAG ? Validity.UNKNOWN_FLAG : Validity.MALFORMED;
            }
            messageCount += BatchFlyweight.count(buffer, at);
            rejections[batchCount] = null;
            isAuthentic[batchCount] = false;
            batchEnds[batchCount++] = batchEnd;
            at = batchEnd;
        }

        return Validity.VALID;
    }

    /** Validates a routed packet, which carries the broadcasts of exactly one publisher. */
    private Validity readRouted()
    {
        if (type != PacketFlyweight.PUSH_MESSAGE || bodyLength <= RouteFlyweight.LENGTH ||
            RouteFlyweight.first(buffer, body) > RouteFlyweight.last(buffer, body))
        {
            return Validity.MALFORMED;
        }

        final Validity validity = readBatches();
        for (int i = 0; validity == Validity.VALID && i < batchCount; i++)
        {
            final int batch = i == 0 ? firstBatch() : batchEnds[i - 1];
            if (BatchFlyweight.isPointToPoint(buffer, batch) || BatchFlyweight.origin(buffer, batch) != publisher())
            {
                return Validity.MALFORMED;
            }
        }

        return validity;
    }
}
