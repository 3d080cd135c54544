package io.hearsay.internal.node;

import java.time.Instant;

import io.hearsay.Codec;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.TopicName;
import org.agrona.DirectBuffer;

/**
 * A message that the conductor creates with an encoded value, and that the listener's thread decodes.
 *
 * @param isShared true if several listeners decode the same encoded value.
 */
record ReceivedMessage<T>(
    String topic, T value, Member sender, boolean isLocal, long publishedMs, boolean isRedelivered,
    boolean isShared)
    implements Message<T>
{
    /** Copies a payload, which must start with the prefix of the name, out of shared memory. */
    static ReceivedMessage<byte[]> copyOf(
        final TopicName name, final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final byte[] bytes = Encoding.copy(buffer, offset + name.prefixLength(), length - name.prefixLength());
        return new ReceivedMessage<>(
            name.toString(), bytes, header.sender(), header.isLocal(), header.publishedMs(), false, false);
    }

    ReceivedMessage<T> shared()
    {
        return new ReceivedMessage<>(topic, value, sender, isLocal, publishedMs, isRedelivered, true);
    }

    static <T> Message<T> decode(final ReceivedMessage<byte[]> message, final Encoding<T> encoding)
    {
        // An application's codec may keep or modify the bytes.
        final boolean needsCopy = message.isShared && encoding.codec() != Codec.text();
        final T value = encoding.decode(needsCopy ? message.value.clone() : message.value, message.sender);
        return new ReceivedMessage<>(
            message.topic, value, message.sender, message.isLocal, message.publishedMs, message.isRedelivered, false);
    }

    ReceivedMessage<T> redelivered(final boolean isRepeat)
    {
        return isRepeat ? new ReceivedMessage<>(topic, value, sender, isLocal, publishedMs, true, isShared) : this;
    }

    @Override
    public Instant publishedAt()
    {
        return Instant.ofEpochMilli(publishedMs);
    }
}
