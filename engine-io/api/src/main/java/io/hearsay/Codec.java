package io.hearsay;

import java.nio.charset.StandardCharsets;
import java.util.Objects;

import io.hearsay.internal.codec.DefaultCodecs;
import io.hearsay.internal.codec.JsonCodecs;

/**
 * Converts the values of a topic, table or endpoint to and from bytes. All nodes must use compatible codecs for the
 * same name. Implementations must be thread-safe, and must treat the bytes that they decode as untrusted input.
 * <p>
 * Each caller and listener receives a separate value, which it may modify, unless the codec declares that its values
 * are {@linkplain #hasImmutableValues() immutable}.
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
        /** Is a singleton, because a table shares its decoded values among the users of one codec instance. */
        enum Text implements Codec<String>
        {
            INSTANCE;

            @Override
            public byte[] encode(final String value)
            {
                return Objects.requireNonNull(value, "value").getBytes(StandardCharsets.UTF_8);
            }

            @Override
            public String decode(final byte[] bytes)
            {
                return new String(Objects.requireNonNull(bytes, "bytes"), StandardCharsets.UTF_8);
            }

            @Override
            public boolean hasImmutableValues()
            {
                return true;
            }
        }

        return Text.INSTANCE;
    }

    /**
     * Returns the codec that passes bytes through unchanged.
     *
     * @return the byte array codec.
     */
    static Codec<byte[]> bytes()
    {
        /** Is a singleton, so that a node can recognize it as a codec that never blocks. */
        enum Bytes implements Codec<byte[]>
        {
            INSTANCE;

            @Override
            public byte[] encode(final byte[] value)
            {
                return Objects.requireNonNull(value, "value");
            }

            @Override
            public byte[] decode(final byte[] bytes)
            {
                return Objects.requireNonNull(bytes, "bytes");
            }
        }
        return Bytes.INSTANCE;
    }

    /**
     * Returns a codec for JSON, which needs the <code>jackson-databind</code> artifact of Jackson 2 or 3. The codec
     * uses the Jackson modules that are on the class path. For a list or another generic type, use
     * {@link #json(GenericType)}.
     * <p>
     * A value is read back equal, or encoding it throws an exception that names the field. For example, the codec
     * refuses a value whose private field Jackson would skip, a subclass without a type ID, and a record in a position
     * of the type <code>Object</code>. Transient fields, and fields that an annotation ignores, are exempt. A value
     * must not be modified while it is encoded. If a constructor or setter might change its argument, the codec decodes
     * and compares each value of that class, which takes several times as long as encoding an ordinary record or bean.
     * <p>
     * A rolling upgrade can add and remove fields at any depth. Unknown properties are ignored. A missing property is
     * null, zero or false in a record, and keeps its initial value in a bean. Decoding fails if an object has only
     * unknown properties, or if a number would be truncated.
     * <p>
     * The values count as {@linkplain #hasImmutableValues() immutable} if the type is a string, a primitive or its
     * wrapper, an enum, a value of <code>java.time</code>, <code>UUID</code>, <code>URI</code>, <code>Locale</code>,
     * <code>Currency</code>, <code>BigDecimal</code>, <code>BigInteger</code>, or a record of only such types.
     *
     * @param <T>  the type of the values.
     * @param type the class of the values, such as a record.
     * @return the JSON codec.
     * @throws IllegalArgumentException if Jackson cannot create the type or the type of a field, such as an interface
     *     without <code>&#64;JsonTypeInfo</code>.
     * @throws IllegalStateException if Jackson is not on the class path, or if the type is or contains a Kotlin class
     *     and <code>jackson-module-kotlin</code> is not on the class path.
     */
    static <T> Codec<T> json(final Class<T> type)
    {
        Objects.requireNonNull(type, "type");
        return DefaultCodecs.get(type, () -> JsonCodecs.create(type));
    }

    /**
     * Works like {@link #json(Class)}, but uses the modules and settings of an application's mapper. The codec accepts
     * added and removed fields even if the mapper does not. It does not check that the type can be read, or that values
     * are read back equal. Create the codec once and reuse it.
     *
     * @param <T>    the type of the values.
     * @param type   the class of the values, such as a record.
     * @param mapper an <code>ObjectMapper</code> of Jackson 2 or 3, which is not modified. The parameter has the type
     *     <code>Object</code>, because both versions are optional.
     * @return the JSON codec.
     * @throws IllegalArgumentException if the mapper is not an <code>ObjectMapper</code>.
     * @throws IllegalStateException if the type is or contains a Kotlin class, and the mapper has no Kotlin module.
     */
    static <T> Codec<T> json(final Class<T> type, final Object mapper)
    {
        Objects.requireNonNull(type, "type");
        return JsonCodecs.create(type, mapper);
    }

    /**
     * Works like {@link #json(Class)} for a type with type arguments, whose values count as mutable.
     * <pre>{@code
     * Codec<List<Flag>> codec = Codec.json(new GenericType<List<Flag>>() {});
     * }</pre>
     *
     * @param <T>  the type of the values.
     * @param type captures the type of the values.
     * @return the JSON codec.
     * @throws IllegalArgumentException if Jackson cannot create the type, a type argument or the type of a field.
     * @throws IllegalStateException if Jackson, or the Kotlin module that the type needs, is not on the class path.
     */
    static <T> Codec<T> json(final GenericType<T> type)
    {
        Objects.requireNonNull(type, "type");
        return DefaultCodecs.get(type.getClass(), () -> JsonCodecs.create(type.type()));
    }

    /**
     * Works like {@link #json(Class, Object)} for a type with type arguments, whose values count as mutable.
     *
     * @param <T>    the type of the values.
     * @param type   captures the type of the values.
     * @param mapper an <code>ObjectMapper</code> of Jackson 2 or 3, which is not modified.
     * @return the JSON codec.
     * @throws IllegalArgumentException if the mapper is not an <code>ObjectMapper</code>.
     * @throws IllegalStateException if the type contains a Kotlin class, and the mapper has no Kotlin module.
     */
    static <T> Codec<T> json(final GenericType<T> type, final Object mapper)
    {
        Objects.requireNonNull(type, "type");
        return JsonCodecs.create(type.type(), mapper);
    }

    /**
     * Combines two functions into a codec whose values may be mutable.
     * <pre>{@code
     * Codec<BitSet> codec = Codec.of(BitSet::toByteArray, BitSet::valueOf);
     * }</pre>
     *
     * @param <T>     the type of the values.
     * @param encoder implements {@link #encode}.
     * @param decoder implements {@link #decode}.
     * @return the codec.
     */
    static <T> Codec<T> of(final Conversion<? super T, byte[]> encoder, final Conversion<byte[], ? extends T> decoder)
    {
        return of(encoder, decoder, false);
    }

    /**
     * Combines two functions into a codec whose values are {@linkplain #hasImmutableValues() immutable}.
     * <pre>{@code
     * Codec<Order> codec = Codec.ofImmutable(Order::toByteArray, Order::parseFrom);
     * }</pre>
     *
     * @param <T>     the type of the values.
     * @param encoder implements {@link #encode}.
     * @param decoder implements {@link #decode}.
     * @return the codec.
     */
    static <T> Codec<T> ofImmutable(
        final Conversion<? super T, byte[]> encoder, final Conversion<byte[], ? extends T> decoder)
    {
        return of(encoder, decoder, true);
    }

    private static <T> Codec<T> of(
        final Conversion<? super T, byte[]> encoder,
        final Conversion<byte[], ? extends T> decoder,
        final boolean isImmutable)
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

            @Override
            public boolean hasImmutableValues()
            {
                return isImmutable;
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
     * Declares whether decoded values, including all objects that they reference, are immutable. A table caches
     * immutable values and returns the same object to all threads. It decodes other values for each read.
     *
     * @return true if decoded values can be shared. The default is false.
     */
    default boolean hasImmutableValues()
    {
        return false;
    }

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
