package io.hearsay.internal.node.message;

import java.util.Objects;
import java.util.function.Supplier;

import io.hearsay.Codec;
import io.hearsay.CodecException;
import io.hearsay.internal.host.ErrorLogger;
import org.agrona.DirectBuffer;

/**
 * Applies an application's codec, and converts its failures to exceptions that name the affected topic or table.
 *
 * @param subject describes the values, such as <code>a message on topic "orders"</code>.
 */
public record Encoding<T>(Codec<T> codec, Supplier<String> subject)
{
    public Encoding
    {
        Objects.requireNonNull(codec, "codec");
    }

    public static byte[] copy(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }

    public byte[] encode(final T value)
    {
        Objects.requireNonNull(value, "value");
        try
        {
            return Objects.requireNonNull(codec.encode(value), "The codec returned null.");
        }
        catch (final Exception | StackOverflowError ex)
        {
            throw new CodecException("Cannot encode " + subject.get() + ": " + ErrorLogger.describe(ex), ex);
        }
    }

    /** Returns the bytes to decode if others need them too. An application's codec may keep or modify its argument. */
    public byte[] protect(final byte[] shared)
    {
        return codec == Codec.text() ? shared : shared.clone();
    }

    /**
     * Decodes a value.
     *
     * @param source identifies the value in an error message, such as its sender or its key.
     */
    public T decode(final byte[] bytes, final Object source)
    {
        try
        {
            return Objects.requireNonNull(codec.decode(bytes), "The codec returned null.");
        }
        catch (final Throwable ex) // Invalid nesting or lengths can exhaust the stack or the heap.
        {
            throw new CodecException("Cannot decode " + subject.get() + " (" + source + ", " + bytes.length +
                " bytes). Check that all nodes use the same codec. The codec threw " + ErrorLogger.describe(ex), ex);
        }
    }
}
