package io.hearsay.internal.node.message;

import java.util.Map;

import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.wire.HeaderBlock;
import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The payload of an outgoing message, whose two parts are joined only in the publication ring. The value is borrowed
 * from its codec, which may reuse the array, so a payload that outlives the sending call must be
 * {@linkplain #retain() retained}. Not thread-safe.
 */
@NullMarked
public class Payload
{
    private final DirectBuffer prefix;
    private byte[] value;
    private boolean isRetained;

    /**
     * Creates a payload without copying its parts.
     *
     * @param prefix the immutable bytes that precede the value.
     */
    public Payload(final DirectBuffer prefix, final byte[] value)
    {
        this.prefix = prefix;
        this.value = value;
    }

    /** Encodes the prefix of a message on a named topic or endpoint. */
    public static DirectBuffer prefixOf(final TopicName name, final Map<String, String> headers)
    {
        if (headers.isEmpty())
        {
            final UnsafeBuffer prefix = new UnsafeBuffer(new byte[name.prefixLength()]);
            name.putPrefix(prefix, 0);
            return prefix;
        }

        final byte[] block = HeaderBlock.encode(headers);
        final UnsafeBuffer prefix = new UnsafeBuffer(new byte[1 + name.prefixLength() + block.length]);
        prefix.putByte(0, TopicPrefix.HEADERS_MARKER);
        prefix.putBytes(name.putPrefix(prefix, 1), block);
        return prefix;
    }

    public final DirectBuffer prefix()
    {
        return prefix;
    }

    public final byte[] value()
    {
        return value;
    }

    public final int length()
    {
        return prefix.capacity() + value.length;
    }

    /** Replaces the borrowed value with a copy, unless that has already been done. */
    public final void retain()
    {
        if (!isRetained)
        {
            value = value.clone();
            isRetained = true;
        }
    }
}
