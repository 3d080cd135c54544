package io.hearsay.internal.keys;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.protection.KeyringEntry;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The response to a keyring command: either the resulting entries, or a non-null error if the command was rejected. It
 * is sent through the broadcast buffer of <code>engine.dat</code> in native byte order. Receivers treat it as untrusted
 * input.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                 correlation ID of the command                 |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |             number of entries; -1 = command was rejected      |
 *  +---------------------------------------------------------------+
 *  |                          reserved                             |
 *  +---------------------------------------------------------------+
 *  |   entries; or the reason in UTF-8, to the end of the record  ...
 *  +---------------------------------------------------------------+
 *
 *  an entry:
 *  +---------------------------------------------------------------+
 *  |                            key ID                             |
 *  +---------------------------------------------------------------+
 *  |   algorithm   |  1 = sending  |           reserved            |
 *  +---------------------------------------------------------------+
 *  |            packets accepted since the entry was created       |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |     last packet, µs since the epoch; Long.MIN_VALUE if never  |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 * </pre>
 */
public record KeyringResponse(List<KeyringEntry> entries, String error)
{
    public static final int TYPE_ID = 1;
    public static final int CORRELATION_ID_OFFSET = 0;
    public static final int COUNT_OFFSET = CORRELATION_ID_OFFSET + Long.BYTES;
    public static final int BODY_OFFSET = COUNT_OFFSET + Long.BYTES;

    /** The sentinel value that a response contains in place of its entry count if the engine rejected the command. */
    public static final int REJECTED = -1;
    public static final int MAX_LENGTH = 4_096;
    static final int ENTRY_KEY_ID_OFFSET = 0;
    static final int ENTRY_ALGORITHM_OFFSET = ENTRY_KEY_ID_OFFSET + Integer.BYTES;
    static final int ENTRY_SENDING_OFFSET = ENTRY_ALGORITHM_OFFSET + Byte.BYTES;
    static final int ENTRY_PACKETS_OFFSET = ENTRY_KEY_ID_OFFSET + Long.BYTES;
    static final int ENTRY_LAST_OFFSET = ENTRY_PACKETS_OFFSET + Long.BYTES;
    static final int ENTRY_LENGTH = ENTRY_LAST_OFFSET + Long.BYTES;

    private static final int MAX_REASON_LENGTH = 1_024;

    /** Encodes the response to a successful keyring command, and returns the encoded length in bytes. */
    static int encode(final MutableDirectBuffer buffer, final long correlationId, final List<KeyringEntry> entries)
    {
        buffer.putLong(CORRELATION_ID_OFFSET, correlationId);
        buffer.putInt(COUNT_OFFSET, entries.size());
        int offset = BODY_OFFSET;
        for (final KeyringEntry entry : entries)
        {
            buffer.setMemory(offset, ENTRY_LENGTH, (byte)0);
            buffer.putInt(offset + ENTRY_KEY_ID_OFFSET, entry.keyId());
            buffer.putByte(offset + ENTRY_ALGORITHM_OFFSET, entry.algorithm().number());
            buffer.putByte(offset + ENTRY_SENDING_OFFSET, (byte)(entry.isSending() ? 1 : 0));
            buffer.putLong(offset + ENTRY_PACKETS_OFFSET, entry.packetsOpened());
            buffer.putLong(offset + ENTRY_LAST_OFFSET, entry.lastOpenedUs());
            offset += ENTRY_LENGTH;
        }

        return offset;
    }

    /** Encodes an error response, truncating a long reason, and returns its length in bytes. */
    static int encode(final MutableDirectBuffer buffer, final long correlationId, final String reason)
    {
        final byte[] bytes = reason.getBytes(UTF_8);
        final int length = Math.min(bytes.length, MAX_REASON_LENGTH);
        buffer.putLong(CORRELATION_ID_OFFSET, correlationId);
        buffer.putInt(COUNT_OFFSET, REJECTED);
        buffer.putBytes(BODY_OFFSET, bytes, 0, length);
        return BODY_OFFSET + length;
    }

    /** Decodes the response to a keyring command. Returns null if the response is malformed. */
    public static KeyringResponse decode(final DirectBuffer buffer, final int offset, final int length)
    {
        final int count = length < BODY_OFFSET || length > MAX_LENGTH ? 0 : buffer.getInt(offset + COUNT_OFFSET);
        if (count == REJECTED)
        {
            final byte[] reason = new byte[length - BODY_OFFSET];
            buffer.getBytes(offset + BODY_OFFSET, reason);
            return new KeyringResponse(List.of(), new String(reason, UTF_8));
        }
        if (count <= 0 || length != BODY_OFFSET + (long)count * ENTRY_LENGTH)
        {
            return null;
        }

        final List<KeyringEntry> entries = new ArrayList<>();
        for (int at = offset + BODY_OFFSET; at < offset + length; at += ENTRY_LENGTH)
        {
            final Algorithm algorithm = numbered(buffer.getByte(at + ENTRY_ALGORITHM_OFFSET));
            if (algorithm == null)
            {
                return null;
            }
            entries.add(new KeyringEntry(
                buffer.getInt(at + ENTRY_KEY_ID_OFFSET),
                algorithm,
                buffer.getByte(at + ENTRY_SENDING_OFFSET) != 0,
                buffer.getLong(at + ENTRY_PACKETS_OFFSET),
                buffer.getLong(at + ENTRY_LAST_OFFSET)));
        }

        return new KeyringResponse(List.copyOf(entries), null);
    }

    private static Algorithm numbered(final byte number)
    {
        for (final Algorithm algorithm : Algorithm.values())
        {
            if (algorithm.number() == number)
            {
                return algorithm;
            }
        }

        return null;
    }
}
