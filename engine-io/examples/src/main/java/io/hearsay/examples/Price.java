package io.hearsay.examples;

import java.nio.ByteBuffer;

import io.hearsay.Codec;
import org.jspecify.annotations.NullMarked;

/** A price in the {@link FeedFailover} example, with the term of the process that has published it. */
@NullMarked
record Price(long term, double value)
{
    static final Codec<Price> CODEC = Codec.of(
        price -> ByteBuffer.allocate(Long.BYTES + Double.BYTES).putLong(price.term).putDouble(price.value).array(),
        bytes -> new Price(ByteBuffer.wrap(bytes).getLong(), ByteBuffer.wrap(bytes).getDouble(Long.BYTES)));
}
