package io.hearsay;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

import io.hearsay.internal.codec.JsonMapping;

/**
 * Converts the values of a topic, table or endpoint to and from bytes. All nodes must use compatible codecs for the
 * same name. Implementations must be thread-safe, and must treat the bytes that they decode as untrusted input.
 *
 * @param <T> the type of the values.
 */
public interface Codec<T>
{
    /**
     * Returns the codec for UTF-8 text. Malformed bytes are decoded as the Unicode replacement character.
     *
     * @return the text codec.
     */
    static Codec<String> text()
    {
        return of(text -> text.getBytes(StandardCharsets.UTF_8), bytes -> new String(bytes, StandardCharsets.UTF_8));
    }

    /**
     * Returns the codec that passes bytes through unchanged.
     *
     * @return the byte array codec.
     */
    static Codec<byte[]> bytes()
    {
        return of(bytes -> bytes, bytes -> bytes);
    }

    /**
     * Returns a codec for JSON, which needs the <code>jackson-databind</code> artifact of Jackson 2 or 3. Unknown
     * properties are ignored, so that a rolling upgrade can add fields. To use another mapper, pass its methods to
     * {@link #of}.
     *
     * @param <T>  the type of the values.
     * @param type the class of the values, such as a record.
     * @return the JSON codec.
     * @throws IllegalStateException if Jackson is not on the class path.
     */
    static <T> Codec<T> json(final Class<T> type)
    {
        final JsonMapping<T> mapping = JsonMapping.of(type);
        return of(mapping::encode, mapping::decode);
    }

    /**
     * Combines two functions into a codec.
     * <pre>{@code
     * Codec<Order> codec = Codec.of(Order::toByteArray, Order::parseFrom);
     * }</pre>
     *
     * @param <T>     the type of the values.
     * @param encoder implements {@link #encode}.
     * @param decoder implements {@link #decode}.
     * @return the codec.
     */
    static <T> Codec<T> of(final Conversion<? super T, byte[]> encoder, final Conversion<byte[], ? extends T> decoder)
    {
        Objects.requireNonNull(encoder, "encoder");
        Objects.requireNonNull(decoder, "decoder");
        return new Codec<>()
        {
            @Override
            public byte[] encode(final T value) throws Exception
            {
                return encoder.apply(value);
            }

            @Override
            public T decode(final byte[] bytes) throws Exception
            {
                return decoder.apply(bytes);
            }
        };
    }

    /**
     * Encodes a value.
     *
     * @param value the value.
     * @return the bytes, which Hearsay does not modify.
     * @throws Exception if the value cannot be encoded. Hearsay wraps the exception in a {@link CodecException}.
     */
    byte[] encode(T value) throws Exception;

    /**
     * Decodes a value.
     *
     * @param bytes the bytes, which the codec may keep or modify.
     * @return the value, which must not be null.
     * @throws Exception if the bytes are invalid. Hearsay wraps the exception in a {@link CodecException}.
     */
    T decode(byte[] bytes) throws Exception;

    /**
     * A function that may throw a checked exception.
     *
     * @param <A> the type of the argument.
     * @param <B> the type of the result.
     */
    @FunctionalInterface
    interface Conversion<A, B>
    {
        /**
         * Converts the argument.
         *
         * @param argument the input.
         * @return the result.
         * @throws Exception if the argument cannot be converted.
         */
        B apply(A argument) throws Exception;
    }
}
