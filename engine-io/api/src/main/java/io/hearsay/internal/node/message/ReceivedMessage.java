package io.hearsay.internal.node.message;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.hearsay.CodecException;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.TopicName;
import org.agrona.DirectBuffer;

/**
 * A message that the conductor creates with an encoded value, and that the listener's thread decodes.
 *
 * @param headers the headers, or null if they are malformed.
 * @param isShared true if several listeners decode the same encoded value.
 */
public record ReceivedMessage<T>(
    String topic, T value, Map<String, String> headers, Member sender, boolean isLocal, long publishedMs,
    boolean isRedelivered, boolean isShared)
    implements Message<T>
{
    /** The W3C header <code>traceparent</code> has a version before the trace ID, and the B3 headers do not. */
    private static final Pattern TRACE_ID = Pattern.compile("(?:\\p{XDigit}{2}-)?(\\p{XDigit}{16,32})\\b");
    private static final List<String> TRACE_HEADERS = List.of("traceparent", "b3", "X-B3-TraceId");

    /** Copies a payload, which must start with the prefix of the name, out of shared memory. */
    public static ReceivedMessage<byte[]> copyOf(
        final TopicName name, final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final int value = name.valueOffset(buffer, offset, length);
        Map<String, String> headers;
        try
        {
            headers = name.headers(buffer, offset, length);
        }
        catch (final IllegalArgumentException ignore) // Each listener reports this like any undecodable message.
        {
            headers = null;
        }
        return new ReceivedMessage<>(
            name.toString(), Encoding.copy(buffer, value, offset + length - value), headers, header.sender(),
            header.isLocal(), header.publishedAtMs(), false, false);
    }

    public ReceivedMessage<T> shared()
    {
        return new ReceivedMessage<>(topic, value, headers, sender, isLocal, publishedMs, isRedelivered, true);
    }

    @SuppressWarnings("unchecked")
    public static <T> Message<T> decode(final ReceivedMessage<byte[]> message, final Encoding<T> encoding)
    {
        if (message.headers == null)
        {
            throw new CodecException("Cannot decode the headers of " + encoding.subject().get() + " (" +
                message.sender + "). Check the program that has sent it.", null);
        }

        final T value =
            encoding.decode(message.isShared ? encoding.protect(message.value) : message.value, message.sender);
        if (value == message.value)
        {
            return (Message<T>)message;
        }
        return new ReceivedMessage<>(
            message.topic, value, message.headers, message.sender, message.isLocal, message.publishedMs,
            message.isRedelivered, false);
    }

    public ReceivedMessage<T> redelivered(final boolean isRepeat)
    {
        return isRepeat ?
            new ReceivedMessage<>(topic, value, headers, sender, isLocal, publishedMs, true, isShared) : this;
    }

    /** Describes the call of a callback with this message, including the sender and any trace ID, for the log. */
    public String describeCall(final Object callback)
    {
        final String call = callback + ", called by member " + sender;
        if (headers == null)
        {
            return call;
        }
        return call + TRACE_HEADERS.stream().map(name -> TRACE_ID.matcher(headers.getOrDefault(name, "")))
            .filter(Matcher::lookingAt).map(id -> " in trace " + id.group(1)).findFirst().orElse("");
    }

    @Override
    public Instant publishedAt()
    {
        return Instant.ofEpochMilli(publishedMs);
    }
}
