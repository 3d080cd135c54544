package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;

import static io.hearsay.internal.core.wire.PacketFlyweight.MAX_PACKET_LENGTH;

/**
 * Validates the format of received datagrams (PROTOCOL.md, section 2). The flyweights perform no checks, so a datagram
 * must be validated before it is read.
 */
public final class PacketValidator
{
    /** Result of {@link #endOfBatch}: the batch has an unknown flag that receivers are not allowed to ignore. */
    public static final int UNKNOWN_FLAG = -2;

    private static final int MALFORMED = -1;

    /**
     * Mask of the critical flags. A receiver rejects data with an unknown critical flag and ignores other unknown
     * flags.
     */
    private static final int CRITICAL_FLAGS = 0xF0;

    private PacketValidator()
    {
    }

    /** Returns true if a datagram's length matches its header, so that the other header fields can be read. */
    public static boolean isLengthValid(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= PacketFlyweight.BODY_OFFSET && length <= MAX_PACKET_LENGTH &&
            PacketFlyweight.size(buffer, offset) == length - PacketFlyweight.LABEL_LENGTH;
    }

    /** Validates a datagram's length, protocol version and type before authentication. */
    public static boolean isHeaderValid(final DirectBuffer buffer, final int offset, final int length)
    {
        return isLengthValid(buffer, offset, length) &&
            PacketFlyweight.version(buffer, offset) == PacketFlyweight.VERSION &&
            PacketFlyweight.type(buffer, offset) >= PacketFlyweight.PUSH_MESSAGE &&
            PacketFlyweight.type(buffer, offset) <= PacketFlyweight.CREDENTIALS;
    }

    /** Returns true if none of the critical (must-understand) flags is set. */
    public static boolean areFlagsKnown(final byte flags)
    {
        return (flags & CRITICAL_FLAGS) == 0;
    }

    /** Returns true if this release supports every critical (must-understand) flag that is set in a packet. */
    public static boolean arePacketFlagsKnown(final byte flags)
    {
        return (flags & CRITICAL_FLAGS & ~PacketFlyweight.ROUTED) == 0;
    }

    /** Returns true if this release supports every critical (must-understand) flag that is set in a batch. */
    public static boolean areBatchFlagsKnown(final byte flags)
    {
        return (flags & CRITICAL_FLAGS & ~BatchFlyweight.HAS_AUTHENTICATOR) == 0;
    }

    /** Validates the plaintext body of an authenticated packet. */
    public static boolean isBodyValid(final byte type, final DirectBuffer buffer, final int offset, final int length)
    {
        switch (type)
        {
            case PacketFlyweight.PUSH_MESSAGE:
                return areBatchesValid(buffer, offset, length);

            case PacketFlyweight.PUSH_ACK:
                return length == AckFlyweight.PROBE_LENGTH || length >= AckFlyweight.LENGTH && length % Long.BYTES == 0;

            case PacketFlyweight.PULL_SYNC:
                return isSyncValid(buffer, offset, length);

            case PacketFlyweight.PULL_REQUEST:
                return length >= RangeFlyweight.TO_LENGTH &&
                    areRangesValid(buffer, offset + RangeFlyweight.TO_LENGTH, length - RangeFlyweight.TO_LENGTH);

            case PacketFlyweight.PULL_RESPONSE:
                return length > 0 && areBatchesValid(buffer, offset, length);

            case PacketFlyweight.KEY_EXCHANGE:
            case PacketFlyweight.CREDENTIALS:
                return ControlFlyweight.isValid(type, buffer, offset, length);

            default:
                return false;
        }
    }

    /** Returns the offset after a batch, or a negative value if the batch is invalid or extends beyond {@code end}. */
    public static int endOfBatch(final DirectBuffer buffer, final int offset, final int end)
    {
        return endOfBatch(buffer, offset, end, BatchFlyweight.MAX_PAYLOAD_LENGTH, false);
    }

    /** Validates a batch from the log or the journal, whose entries may be marked as denied. */
    public static int endOfStoredBatch(
        final DirectBuffer buffer, final int offset, final int end, final int maxPayloadLength)
    {
        return endOfBatch(buffer, offset, end, maxPayloadLength, true);
    }

    private static int endOfBatch(
        final DirectBuffer buffer, final int offset, final int end, final int maxPayloadLength, final boolean isStored)
    {
        if (end - offset < BatchFlyweight.HEADER_LENGTH)
        {
            return MALFORMED;
        }
        if (!areBatchFlagsKnown(BatchFlyweight.flags(buffer, offset)))
        {
            return UNKNOWN_FLAG;
        }

        final int count = BatchFlyweight.count(buffer, offset);
        final long first = BatchFlyweight.firstSequence(buffer, offset);
        if (count < 1 || first < 1 || first + count - 1 < first)
        {
            return MALFORMED;
        }

        int at = offset + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            if (end - at < BatchFlyweight.ENTRY_HEADER_LENGTH)
            {
                return MALFORMED;
            }
            final int length = BatchFlyweight.entryLength(buffer, at);
            final int payload = at + BatchFlyweight.ENTRY_HEADER_LENGTH;
            if (payload + length > end || length > maxPayloadLength)
            {
                return MALFORMED;
            }
            if (BatchFlyweight.isDenied(buffer, at) && !isStored)
            {
                return MALFORMED;
            }
            if (BatchFlyweight.isFragment(buffer, at) && !FragmentFlyweight.isValid(buffer, payload, length, first + i))
            {
                return MALFORMED;
            }
            if (BatchFlyweight.hasTopic(buffer, at) && !isTopicValid(buffer, offset, at, length))
            {
                return MALFORMED;
            }
            at = payload + length;
        }

        return BatchFlyweight.hasAuthenticator(buffer, offset) ? endOfAuthenticator(buffer, at, end) : at;
    }

    private static boolean isTopicValid(final DirectBuffer buffer, final int batch, final int entry, final int length)
    {
        return length >= BatchFlyweight.TOPIC_LENGTH && !BatchFlyweight.isFragment(buffer, entry) &&
            !BatchFlyweight.isInternalTopic(BatchFlyweight.topic(buffer, batch)) &&
            !BatchFlyweight.isInternalTopic(BatchFlyweight.ownTopic(buffer, entry));
    }

    private static int endOfAuthenticator(final DirectBuffer buffer, final int at, final int end)
    {
        final int authenticator = at + BatchFlyweight.AUTHENTICATOR_HEADER_LENGTH;
        return authenticator <= end && BatchFlyweight.authenticatorLength(buffer, at) <= end - authenticator ?
            authenticator + BatchFlyweight.authenticatorLength(buffer, at) : MALFORMED;
    }

    private static boolean areBatchesValid(final DirectBuffer buffer, final int offset, final int length)
    {
        final int end = offset + length;
        int at = offset;
        while (at < end)
        {
            at = endOfBatch(buffer, at, end);
            if (at < 0)
            {
                return false;
            }
        }

        return true;
    }

    private static boolean isSyncValid(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < StatusFlyweight.DIGEST_COUNT_LENGTH)
        {
            return false;
        }
        final int digests = offset + StatusFlyweight.DIGEST_COUNT_LENGTH;
        final int statuses = StatusFlyweight.firstStatus(buffer, offset);
        final int end = offset + length;
        if (statuses > end || (end - statuses) % StatusFlyweight.LENGTH != 0)
        {
            return false;
        }
        for (int at = statuses; at < end; at += StatusFlyweight.LENGTH)
        {
            final long first = StatusFlyweight.first(buffer, at);
            final long highest = StatusFlyweight.highest(buffer, at);
            final long start = StatusFlyweight.start(buffer, at);
            if (first < 1 || first - 1 > highest || start < StatusFlyweight.NO_START || start > highest)
            {
                return false;
            }
        }
        return areRangesValid(buffer, digests, statuses - digests);
    }

    private static boolean areRangesValid(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length % RangeFlyweight.LENGTH != 0)
        {
            return false;
        }

        for (int at = offset; at < offset + length; at += RangeFlyweight.LENGTH)
        {
            final long first = RangeFlyweight.first(buffer, at);
            if (first < 1 || RangeFlyweight.last(buffer, at) < first)
            {
                return false;
            }
        }

        return true;
    }
}
