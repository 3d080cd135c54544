package io.hearsay.internal.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Layout of a keyring command in the command ring buffer of <code>engine.dat</code>, in native byte order. The text
 * argument extends to the end of the record. The engine treats commands as untrusted input.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |               correlation ID, from the ring's counter         |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |              operation, see {@link KeyringOperation}          |
 *  +---------------------------------------------------------------+
 *  |              text in UTF-8, 0 … 4,096 bytes                  ...
 *  +---------------------------------------------------------------+
 * </pre>
 */
public final class KeyringCommandDescriptor
{
    public static final int CORRELATION_ID_OFFSET = 0;
    public static final int OPERATION_OFFSET = CORRELATION_ID_OFFSET + Long.BYTES;
    public static final int TEXT_OFFSET = OPERATION_OFFSET + Integer.BYTES;
    public static final int MAX_TEXT_LENGTH = 4_096;

    private KeyringCommandDescriptor()
    {
    }

    /** Encodes a command and returns its length in bytes. The buffer must fit a command of the maximum length. */
    public static int encode(
        final MutableDirectBuffer buffer, final long correlationId, final KeyringOperation operation, final String text)
    {
        final byte[] bytes = text.getBytes(UTF_8);
        requireLength(bytes.length);
        buffer.putLong(CORRELATION_ID_OFFSET, correlationId);
        buffer.putInt(OPERATION_OFFSET, operation.number());
        buffer.putBytes(TEXT_OFFSET, bytes);
        return TEXT_OFFSET + bytes.length;
    }

    /** Decodes the text argument of a keyring command. The command must have at least {@link #TEXT_OFFSET} bytes. */
    static String text(final DirectBuffer buffer, final int offset, final int length)
    {
        requireLength(length - TEXT_OFFSET);
        final byte[] bytes = new byte[length - TEXT_OFFSET];
        buffer.getBytes(offset + TEXT_OFFSET, bytes);
        try
        {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        }
        catch (final CharacterCodingException ignore)
        {
            throw new IllegalArgumentException("The keyring command's argument is not valid UTF-8.");
        }
    }

    private static void requireLength(final int length)
    {
        if (length > MAX_TEXT_LENGTH)
        {
            throw new IllegalArgumentException(
                "The keyring command's argument has " + length + " bytes, but the limit is " + MAX_TEXT_LENGTH + ".");
        }
    }
}
