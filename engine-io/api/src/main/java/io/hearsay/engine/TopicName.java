package io.hearsay.engine;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;

import io.hearsay.Topic;
import io.hearsay.internal.core.wire.HeaderBlock;
import io.hearsay.internal.core.wire.TopicPrefix;
import io.hearsay.internal.shm.JvmFlags;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of a named topic, with which a {@link GossipClient} exchanges messages with a {@link Topic}. Immutable.
 * <p>
 * The topic number is a hash of the name, which different names can share. The payload therefore starts with a
 * <em>prefix</em>: the length of the name in one byte, followed by the name in UTF-8. Names use the topic numbers from
 * 2<sup>30</sup> to 2<sup>31</sup> - 1, so numbered topics should stay below that range.
 * <pre>{@code
 * TopicName prices = TopicName.of("prices");
 * int valueOffset = prices.putPrefix(buffer, 0);
 * buffer.putLong(valueOffset, price);
 * client.offer(buffer, 0, valueOffset + Long.BYTES, prices.number());
 * }</pre>
 */
public final class TopicName
{
    /** The maximum length of a name in UTF-8, in bytes. */
    public static final int MAX_LENGTH = TopicPrefix.MAX_NAME_LENGTH;

    private final String name;
    private final byte[] prefix;
    private final int number;

    /** The complete eight-byte words of the prefix, which are compared at once. */
    private final long[] words;

    private TopicName(final String name, final byte[] bytes)
    {
        this.name = name;
        prefix = new byte[1 + bytes.length];
        prefix[0] = (byte)bytes.length;
        System.arraycopy(bytes, 0, prefix, 1, bytes.length);
        final UnsafeBuffer buffer = new UnsafeBuffer(prefix);
        number = TopicPrefix.number(buffer, 1, bytes.length);
        words = new long[prefix.length / Long.BYTES];
        Arrays.setAll(words, i -> buffer.getLong(i * Long.BYTES));
    }

    /**
     * Encodes a name. This method allocates.
     *
     * @param name the name of a topic or endpoint.
     * @return the encoding.
     * @throws IllegalArgumentException if the name is empty, too long or not valid Unicode.
     */
    public static TopicName of(final String name)
    {
        Objects.requireNonNull(name, "name");
        JvmFlags.require();
        final byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        if (bytes.length == 0 || bytes.length > MAX_LENGTH)
        {
            throw new IllegalArgumentException("A topic or endpoint name must have 1 to " + MAX_LENGTH +
                " bytes in UTF-8, but has " + bytes.length + ".");
        }
        if (!name.equals(new String(bytes, StandardCharsets.UTF_8)))
        {
            throw new IllegalArgumentException("The name \"" + name + "\" contains an unpaired surrogate.");
        }
        return new TopicName(name, bytes);
    }

    /**
     * Reads the name from a message on any topic. This method allocates, unlike {@link #matches}.
     *
     * @param topic  the topic number of the message.
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes.
     * @return the name, or null if the message does not belong to a named topic.
     */
    public static @Nullable TopicName read(
        final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        Objects.requireNonNull(buffer, "buffer");
        final int nameLength = TopicPrefix.nameLength(topic, buffer, offset, length);
        if (nameLength == 0)
        {
            return null;
        }

        final byte[] bytes = new byte[nameLength];
        buffer.getBytes(offset + TopicPrefix.nameOffset(buffer, offset, length), bytes);
        final TopicName result = new TopicName(new String(bytes, StandardCharsets.UTF_8), bytes);
        return result.number == topic ? result : null;
    }

    /**
     * Returns the topic number under which messages are offered and filtered.
     *
     * @return the lower 30 bits of the name's CRC-32, plus 2<sup>30</sup>.
     */
    public int number()
    {
        return number;
    }

    /**
     * Returns the length of the prefix that {@link #putPrefix} writes. To read a message, use {@link #valueOffset}.
     *
     * @return the length in bytes.
     */
    public int prefixLength()
    {
        return prefix.length;
    }

    /**
     * Writes the prefix at the start of a payload.
     *
     * @param buffer the buffer for the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @return the offset at which the value starts.
     */
    public int putPrefix(final MutableDirectBuffer buffer, final int offset)
    {
        Objects.requireNonNull(buffer, "buffer");
        buffer.putBytes(offset, prefix);
        return offset + prefix.length;
    }

    /**
     * Checks whether a message belongs to this topic.
     *
     * @param topic  the topic number of the message.
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes.
     * @return true if both the number and the prefix match.
     */
    public boolean matches(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        Objects.requireNonNull(buffer, "buffer");
        final int skipped = TopicPrefix.nameOffset(buffer, offset, length) - 1;
        boolean isMatch = topic == number && length - skipped >= prefix.length;
        for (int i = 0; isMatch && i < words.length; i++)
        {
            isMatch = buffer.getLong(offset + skipped + i * Long.BYTES) == words[i];
        }
        for (int i = words.length * Long.BYTES; isMatch && i < prefix.length; i++)
        {
            isMatch = buffer.getByte(offset + skipped + i) == prefix[i];
        }
        return isMatch;
    }

    /**
     * Finds the value of a message that {@linkplain #matches matches} this topic. It follows the name and any headers.
     *
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes.
     * @return the offset of the value in the buffer, which extends to the end of the payload.
     */
    public int valueOffset(final DirectBuffer buffer, final int offset, final int length)
    {
        Objects.requireNonNull(buffer, "buffer");
        final int block = offset + 1 + prefix.length;
        return TopicPrefix.hasHeaders(buffer, offset, length) ?
            block + HeaderBlock.length(buffer, block, offset + length - block) : offset + prefix.length;
    }

    /**
     * Reads the headers of a message that {@linkplain #matches matches} this topic. This method allocates if there are
     * any.
     *
     * @param buffer the buffer that contains the payload.
     * @param offset the offset of the payload in the buffer, in bytes.
     * @param length the payload length in bytes.
     * @return the immutable headers.
     * @throws IllegalArgumentException if the headers are malformed.
     */
    public Map<String, String> headers(final DirectBuffer buffer, final int offset, final int length)
    {
        Objects.requireNonNull(buffer, "buffer");
        if (!TopicPrefix.hasHeaders(buffer, offset, length))
        {
            return Map.of();
        }

        final byte[] block = new byte[valueOffset(buffer, offset, length) - offset - 1 - prefix.length];
        buffer.getBytes(offset + 1 + prefix.length, block);
        return HeaderBlock.decode(block);
    }

    /**
     * Returns the name.
     *
     * @return the name from which this encoding was created.
     */
    @Override
    public boolean equals(final @Nullable Object other)
    {
        return other instanceof TopicName that && name.equals(that.name);
    }

    @Override
    public int hashCode()
    {
        return number;
    }

    @Override
    public String toString()
    {
        return name;
    }
}
