package io.hearsay;

import java.nio.charset.StandardCharsets;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An immutable text message or request received by a {@link Hearsay} node.
 *
 * @param topic the topic name.
 * @param text the payload, decoded from UTF-8.
 * @param nodeId the node ID of the publisher.
 * @param sender the member that published the message.
 * @param publishedMs the publication time in milliseconds since the epoch, according to the publisher's clock.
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
