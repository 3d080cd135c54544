package io.hearsay.internal.node.topic;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

import io.hearsay.Codec;
import io.hearsay.CodecException;
import io.hearsay.Message;
import io.hearsay.internal.node.message.Encoding;
import io.hearsay.internal.node.message.Interceptor;
import io.hearsay.internal.node.message.ReceivedMessage;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An application's listener with its codec and the node's interceptor. Its mailbox makes one call at a time. */
@NullMarked
final class TopicListener<T>
{
    private final Function<Message<T>, @Nullable CompletionStage<?>> listener;
    private final Supplier<@Nullable Interceptor> interceptors;
    private final Encoding<T> encoding;

    /** The topic of the current message, which an error names. The topics of a prefix share the encoding. */
    private String topic = "";

    TopicListener(
        final Codec<T> codec,
        final Supplier<@Nullable Interceptor> interceptors,
        final Function<Message<T>, @Nullable CompletionStage<?>> listener)
    {
        this.listener = listener;
        this.interceptors = interceptors;
        encoding = new Encoding<>(codec, () -> describeMessage(topic));
    }

    /** Decodes a message, or throws a {@link CodecException}. */
    Message<T> decode(final ReceivedMessage<byte[]> message)
    {
        if (!topic.equals(message.topic()))
        {
            topic = message.topic();
        }
        return ReceivedMessage.decode(message, encoding);
    }

    /** Calls the listener. Returns the stage of an asynchronous listener, or null if the call is complete. */
    @Nullable CompletionStage<?> call(final Message<T> message)
    {
        final Interceptor interceptor = interceptors.get();
        return interceptor == null ?
            listener.apply(message) : interceptor.receive(false, message, () -> listener.apply(message));
    }

    static String describeMessage(final String topic)
    {
        return "a message on topic \"" + topic + "\"";
    }
}
