package io.hearsay.internal.core.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Encodes the headers of a message or response. Lengths are big-endian, and texts are in UTF-8.
 * <pre>
 *  +------------------------+-----------------+------+------------------+-------+-----+
 *  | length of the rest (2) | name length (2) | name | value length (2) | value | ... |
 *  +------------------------+-----------------+------+------------------+-------+-----+
 * </pre>
 */
public final class HeaderBlock
{
    /** The maximum number of bytes after the block's length field. */
    public static final int MAX_LENGTH = 4_096;

    private HeaderBlock()
    {
    }

    /** Encodes headers, or throws an {@link IllegalArgumentException} if they are too long. */
    public static byte[] encode(final Map<String, String> headers)
    {
        final List<byte[]> texts = headers.entrySet().stream()
            .flatMap(header -> Stream.of(
                Objects.requireNonNull(header.getKey(), "The name of a header is null."),
                Objects.requireNonNull(header.getValue(), () -> "The header " + header.getKey() + " is null.")))
            .map(text -> text.getBytes(UTF_8)).toList();
        final long length = texts.stream().mapToLong(text -> Short.BYTES + text.length).sum();
        if (length > MAX_LENGTH)
        {
            throw new IllegalArgumentException("The headers have " + length + " bytes, including 4 for each header, " +
                "but the limit is " + MAX_LENGTH + ". Move large data into the value.");
        }

        final ByteBuffer block = ByteBuffer.allocate(Short.BYTES + (int)length).putShort((short)length);
        texts.forEach(text -> block.putShort((short)text.length).put(text));
        return block.array();
    }

    /** Returns the length of the block at an offset including its length field, but at most the available length. */
    public static int length(final DirectBuffer buffer, final int offset, final int available)
    {
        return available < Short.BYTES ?
            available : Math.min(available, Short.BYTES + (buffer.getShort(offset, BIG_ENDIAN) & 0xFFFF));
    }

    /** Returns the immutable headers of a block, or throws an {@link IllegalArgumentException} if it is malformed. */
    public static Map<String, String> decode(final byte[] block)
    {
        final ByteBuffer buffer = ByteBuffer.wrap(block);
        final Map<String, String> headers = new LinkedHashMap<>();
        try
        {
            if (buffer.getChar() == buffer.remaining() && buffer.remaining() <= MAX_LENGTH)
            {
                while (buffer.hasRemaining())
                {
                    headers.put(readText(buffer), readText(buffer));
                }
                return Collections.unmodifiableMap(headers);
            }
        }
        catch (final BufferUnderflowException ignore)
        {
            // A length exceeds the block.
        }
        throw new IllegalArgumentException("The headers are malformed.");
    }

    private static String readText(final ByteBuffer buffer)
    {
        final byte[] text = new byte[buffer.getChar()];
        buffer.get(text);
        return new String(text, UTF_8);
    }
}
