package io.hearsay.internal.node;

import java.time.Instant;

import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.TopicName;
import org.agrona.DirectBuffer;

/** A message that the conductor creates with an encoded value, and that the listener's thread decodes. */
record ReceivedMessage<T>(
    String topic, T value, Member sender, boolean isLocal, long publishedMs, boolean isRedelivered)
    implements Message<T>
{
    /** Copies a payload, which must start with the prefix of the name, out of shared memory. */
    static ReceivedMessage<byte[]> copyOf(
        final TopicName name, final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final byte[] bytes = Encoding.copy(buffer, offset + name.prefixLength(), length - name.prefixLength());
        return new ReceivedMessage<>(
            name.toString(), bytes, header.sender(), header.isLocal(), header.publishedMs(), false);
    }

    static <T> Message<T> decode(final ReceivedMessage<byte[]> message, final Encoding<T> encoding)
    {
        final T value = encoding.decode(message.value, message.sender);
        return new ReceivedMessage<>(
            message.topic, value, message.sender, message.isLocal, message.publishedMs, message.isRedelivered);
    }

    ReceivedMessage<T> redelivered(final boolean isRepeat)
    {
        return isRepeat ? new ReceivedMessage<>(topic, value, sender, isLocal, publishedMs, true) : this;
    }

    @Override
    public Instant publishedAt()
    {
        return Instant.ofEpochMilli(publishedMs);
    }
}
