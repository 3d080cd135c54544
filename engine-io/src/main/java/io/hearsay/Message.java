package io.hearsay;

import java.nio.charset.StandardCharsets;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A text that {@link Hearsay} hands over.
 *
 * @param topic       that it was published on.
 * @param text        in UTF-8 on the wire.
 * @param nodeId      of the node that published it.
 * @param sender      that node; null if it does not say who it is.
 * @param publishedMs time in milliseconds since the epoch, by the sender's clock.
 */
public record Message(String topic, String text, long nodeId, Member sender, long publishedMs)
{
    static Message decode(
        final String topic, final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final String text = buffer.getStringWithoutLengthUtf8(offset, length);
        return new Message(topic, text, header.origin(), header.member(), header.publishedMs());
    }

    static DirectBuffer encode(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
    }
}
