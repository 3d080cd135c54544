package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Accessors for a batch: consecutive messages that share an origin, hop count and publication time. The same
 * big-endian encoding is used on the wire, in the message log and in delivery rings.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                           origin (8)                          |
 *  +---------------------------------------------------------------+
 *  |                       first sequence (8)                      |
 *  +---------------------------------------------------------------+
 *  |     hops      |     flags     |   published at, milliseconds  |
 *  +---------------+---------------+                               |
 *  |                        since 1970 (6)                         |
 *  +---------------------------------------------------------------+
 *  |                             topic                             |
 *  +-------------------------------+-+-+---------------------------+
 *  |             count             |F|T|          length           |
 *  +-------------------------------+-+-+---------------------------+
 *  |                            payload                           ...
 *  +-+-+---------------------------+-------------------------------+
 *  |F|T|          length           |            payload           ...
 *  +-+-+---------------------------+-------------------------------+
 *  |authenticator length (optional)|   authenticator (optional)   ...
 * </pre>
 * Each length field and its payload form an <em>entry</em>. Bit F is set if the payload is a {@link FragmentFlyweight}.
 * Bit T is set if the payload starts with the message's topic, which then replaces the topic in the header. Fragments
 * and the engine's internal topics never use bit T.
 * <p>
 * The highest bit of the length is 0 on the wire. A receiver sets it in its log and its journal if the publisher was
 * not authorized to send the message. Readers skip such an entry, and peers receive it without the mark.
 */
public final class BatchFlyweight
{
    public static final int ORIGIN_OFFSET = 0;
    public static final int FIRST_SEQUENCE_OFFSET = ORIGIN_OFFSET + Long.BYTES;
    public static final int HOPS_OFFSET = FIRST_SEQUENCE_OFFSET + Long.BYTES;
    public static final int FLAGS_OFFSET = HOPS_OFFSET + Byte.BYTES;
    public static final int PUBLISHED_OFFSET = FLAGS_OFFSET + Byte.BYTES;
    public static final int TOPIC_OFFSET = HOPS_OFFSET + Long.BYTES;
    public static final int COUNT_OFFSET = TOPIC_OFFSET + Integer.BYTES;
    public static final int HEADER_LENGTH = COUNT_OFFSET + Short.BYTES;
    public static final int ENTRY_HEADER_LENGTH = Short.BYTES;
    public static final int TOPIC_LENGTH = Integer.BYTES;
    public static final int AUTHENTICATOR_HEADER_LENGTH = Short.BYTES;

    /**
     * The maximum payload length that can be sent without splitting a message into fragments. With any cipher, the
     * resulting packet is at most {@link PacketFlyweight#BASE_PACKET_LENGTH} bytes long, which every supported network
     * path can carry.
     */
    public static final int MAX_PAYLOAD_LENGTH = PacketFlyweight.BASE_PACKET_LENGTH - PacketFlyweight.BODY_OFFSET -
        PacketFlyweight.MAX_OVERHEAD_LENGTH - HEADER_LENGTH - ENTRY_HEADER_LENGTH;

    public static final int MAX_COUNT = 0xFFFF;

    /**
     * The highest sequence number of a broadcast message. Point-to-point messages use higher sequence numbers. In a
     * batch of point-to-point messages, the header's origin field contains the destination's node ID instead of the
     * publisher's node ID.
     */
    public static final long MAX_BROADCAST_SEQUENCE = 1L << 62;

    /** The topics of point-to-point requests and their responses, which clients exchange. */
    public static final int REQUEST_TOPIC = Integer.MIN_VALUE;
    public static final int RESPONSE_TOPIC = Integer.MIN_VALUE + 1;

    /** Topic reserved for replicating table entries. Messages on this topic are not delivered to clients. */
    public static final int TABLE_TOPIC = Integer.MIN_VALUE + 2;

    /** The topic of {@linkplain MemberRecordFlyweight member records}. Only the engine may publish on it. */
    public static final int MEMBER_TOPIC = Integer.MIN_VALUE + 3;

    /** The topic of {@linkplain TableSyncFlyweight table sync sessions}. Only the engine may publish on it. */
    public static final int TABLE_SYNC_TOPIC = Integer.MIN_VALUE + 4;

    /** The flag that indicates that a message batch ends with its publisher's signature. */
    static final byte HAS_AUTHENTICATOR = 0x10;

    private static final int FRAGMENT = 0x8000;
    private static final int HAS_TOPIC = 0x4000;
    private static final int DENIED = 0x2000;
    private static final long PUBLISHED_MASK = (1L << 48) - 1;

    private BatchFlyweight()
    {
    }

    /** Returns true if the engine consumes the messages of a topic, so that they are never delivered to clients. */
    public static boolean isInternalTopic(final int topic)
    {
        return topic >= TABLE_TOPIC && topic <= TABLE_SYNC_TOPIC;
    }

    /** Returns true if a topic is one of the two that point-to-point streams reserve for requests and responses. */
    public static boolean isRequestOrResponse(final int topic)
    {
        return topic < TABLE_TOPIC;
    }

    /** Writes a batch header with the flags and the publication time set to 0. */
    public static void putHeader(
        final MutableDirectBuffer buffer,
        final int offset,
        final long origin,
        final long firstSequence,
        final int topic,
        final int hops,
        final int count)
    {
        Unchecked.putLongBigEndian(buffer, offset + ORIGIN_OFFSET, origin);
        Unchecked.putLongBigEndian(buffer, offset + FIRST_SEQUENCE_OFFSET, firstSequence);
        Unchecked.putLongBigEndian(buffer, offset + HOPS_OFFSET, (long)hops << 56);
        Unchecked.putIntBigEndian(buffer, offset + TOPIC_OFFSET, topic);
        count(buffer, offset, count);
    }

    /** Writes a batch header that copies the hop count, flags, publication time and topic from another batch. */
    public static void copyHeader(
        final MutableDirectBuffer buffer,
        final int offset,
        final DirectBuffer source,
        final int batch,
        final long origin,
        final long firstSequence,
        final int count)
    {
        Unchecked.putLongBigEndian(buffer, offset + ORIGIN_OFFSET, origin);
        Unchecked.putLongBigEndian(buffer, offset + FIRST_SEQUENCE_OFFSET, firstSequence);
        // Copy the hop count, the flags and the publication time together, because they share one 64-bit word.
        Unchecked.putLong(buffer, offset + HOPS_OFFSET, Unchecked.getLong(source, batch + HOPS_OFFSET));
        Unchecked.putInt(buffer, offset + TOPIC_OFFSET, Unchecked.getInt(source, batch + TOPIC_OFFSET));
        count(buffer, offset, count);
    }

    public static long origin(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getLongBigEndian(buffer, offset + ORIGIN_OFFSET);
    }

    public static long firstSequence(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getLongBigEndian(buffer, offset + FIRST_SEQUENCE_OFFSET);
    }

    public static long lastSequence(final DirectBuffer buffer, final int offset)
    {
        return firstSequence(buffer, offset) + count(buffer, offset) - 1;
    }

    public static boolean isPointToPoint(final DirectBuffer buffer, final int offset)
    {
        return isPointToPoint(firstSequence(buffer, offset));
    }

    public static boolean isPointToPoint(final long sequence)
    {
        return sequence > MAX_BROADCAST_SEQUENCE;
    }

    public static int topic(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getIntBigEndian(buffer, offset + TOPIC_OFFSET);
    }

    public static int hops(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getByte(buffer, offset + HOPS_OFFSET) & 0xFF;
    }

    public static void hops(final MutableDirectBuffer buffer, final int offset, final int hops)
    {
        Unchecked.putByte(buffer, offset + HOPS_OFFSET, (byte)hops);
    }

    public static byte flags(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getByte(buffer, offset + FLAGS_OFFSET);
    }

    public static boolean hasAuthenticator(final DirectBuffer buffer, final int offset)
    {
        return (flags(buffer, offset) & HAS_AUTHENTICATOR) != 0;
    }

    public static void hasAuthenticator(
        final MutableDirectBuffer buffer, final int offset, final boolean hasAuthenticator)
    {
        final int others = flags(buffer, offset) & ~HAS_AUTHENTICATOR;
        Unchecked.putByte(
            buffer, offset + FLAGS_OFFSET, (byte)(hasAuthenticator ? others | HAS_AUTHENTICATOR : others));
    }

    /** Returns the 48-bit publication time in epoch milliseconds, according to the publisher's clock. */
    public static long publishedMs(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getLongBigEndian(buffer, offset + HOPS_OFFSET) & PUBLISHED_MASK;
    }

    public static void publishedMs(final MutableDirectBuffer buffer, final int offset, final long timeMs)
    {
        Unchecked.putShortBigEndian(buffer, offset + PUBLISHED_OFFSET, (short)(timeMs >>> Integer.SIZE));
        Unchecked.putIntBigEndian(buffer, offset + PUBLISHED_OFFSET + Short.BYTES, (int)timeMs);
    }

    public static int count(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getShortBigEndian(buffer, offset + COUNT_OFFSET) & 0xFFFF;
    }

    public static void count(final MutableDirectBuffer buffer, final int offset, final int count)
    {
        Unchecked.putShortBigEndian(buffer, offset + COUNT_OFFSET, (short)count);
    }

    public static int entryLength(final DirectBuffer buffer, final int entryOffset)
    {
        return buffer.getShort(entryOffset, BIG_ENDIAN) & DENIED - 1;
    }

    public static void entryLength(final MutableDirectBuffer buffer, final int entryOffset, final int length)
    {
        buffer.putShort(entryOffset, (short)length, BIG_ENDIAN);
    }

    /**
     * Returns true if the batch entry at the given offset holds a fragment of a larger message
     * ({@link FragmentFlyweight}).
     */
    public static boolean isFragment(final DirectBuffer buffer, final int entryOffset)
    {
        return buffer.getShort(entryOffset, BIG_ENDIAN) < 0;
    }

    /**
     * Flags an entry of a message batch as a fragment of a larger message. {@link FragmentFlyweight} defines the format
     * of a fragment.
     */
    public static void markFragment(final MutableDirectBuffer buffer, final int entryOffset)
    {
        buffer.putShort(entryOffset, (short)(FRAGMENT | entryLength(buffer, entryOffset)), BIG_ENDIAN);
    }

    /** Returns true if the publisher was not authorized to send an entry, which readers must therefore skip. */
    public static boolean isDenied(final DirectBuffer buffer, final int entryOffset)
    {
        return (buffer.getShort(entryOffset, BIG_ENDIAN) & DENIED) != 0;
    }

    public static void markDenied(final MutableDirectBuffer buffer, final int entryOffset)
    {
        buffer.putShort(entryOffset, (short)(buffer.getShort(entryOffset, BIG_ENDIAN) | DENIED), BIG_ENDIAN);
    }

    /** Restores the entries of a stored batch to the form in which their publisher has sent them. */
    public static void clearDenied(final MutableDirectBuffer buffer, final int batch)
    {
        for (int i = count(buffer, batch), at = batch + HEADER_LENGTH; i > 0; i--, at = skipEntries(buffer, at, 1))
        {
            buffer.putShort(at, (short)(buffer.getShort(at, BIG_ENDIAN) & ~DENIED), BIG_ENDIAN);
        }
    }

    /** Returns true if an entry's payload starts with its topic. The entry's length includes that field. */
    public static boolean hasTopic(final DirectBuffer buffer, final int entryOffset)
    {
        return (buffer.getShort(entryOffset, BIG_ENDIAN) & HAS_TOPIC) != 0;
    }

    /** Returns the topic of an entry in a valid batch. */
    public static int entryTopic(final DirectBuffer buffer, final int batch, final int entryOffset)
    {
        return hasTopic(buffer, entryOffset) ? ownTopic(buffer, entryOffset) : topic(buffer, batch);
    }

    /** Returns the topic of an entry that {@linkplain #hasTopic has one}. */
    public static int ownTopic(final DirectBuffer buffer, final int entryOffset)
    {
        return buffer.getInt(entryOffset + ENTRY_HEADER_LENGTH, BIG_ENDIAN);
    }

    /** Writes the length field and the topic of an entry whose topic differs from the topic of its batch. */
    public static void putEntryWithTopic(
        final MutableDirectBuffer buffer, final int entryOffset, final int topic, final int messageLength)
    {
        buffer.putShort(entryOffset, (short)(HAS_TOPIC | TOPIC_LENGTH + messageLength), BIG_ENDIAN);
        buffer.putInt(entryOffset + ENTRY_HEADER_LENGTH, topic, BIG_ENDIAN);
    }

    public static int authenticatorLength(final DirectBuffer buffer, final int lengthOffset)
    {
        return buffer.getShort(lengthOffset, BIG_ENDIAN) & 0xFFFF;
    }

    public static void authenticatorLength(final MutableDirectBuffer buffer, final int lengthOffset, final int length)
    {
        buffer.putShort(lengthOffset, (short)length, BIG_ENDIAN);
    }

    /** Returns true if every entry of a batch is a whole message on the batch's topic. */
    public static boolean isUniform(final DirectBuffer buffer, final int batch)
    {
        int flags = 0;
        for (int i = count(buffer, batch), at = batch + HEADER_LENGTH; i > 0 && flags == 0; i--)
        {
            final int header = buffer.getShort(at, BIG_ENDIAN);
            flags = header & (FRAGMENT | HAS_TOPIC);
            at += ENTRY_HEADER_LENGTH + (header & DENIED - 1);
        }
        return flags == 0;
    }

    /** Skips {@code count} length-prefixed messages in a batch and returns the offset after them. */
    public static int skipEntries(final DirectBuffer buffer, final int entryOffset, final int count)
    {
        int at = entryOffset;
        for (int i = 0; i < count; i++)
        {
            at += ENTRY_HEADER_LENGTH + entryLength(buffer, at);
        }

        return at;
    }
}
