package io.hearsay.internal.node;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.hearsay.Codec;
import io.hearsay.HearsayException;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Receipt;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Topic;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.EngineClient;
import org.agrona.DirectBuffer;

/** Implements {@link Topic}. */
final class NodeTopic<T> implements Topic<T>
{
    private final TopicName name;
    private final Encoding<T> encoding;
    private final EngineClient client;
    private final Operations operations;
    private final Subscriptions subscriptions;
    private final GapListeners gaps;

    NodeTopic(
        final TopicName name,
        final Codec<T> codec,
        final EngineClient client,
        final Operations operations,
        final Subscriptions subscriptions,
        final GapListeners gaps)
    {
        this.name = name;
        this.client = client;
        this.operations = operations;
        this.subscriptions = subscriptions;
        this.gaps = gaps;
        encoding = new Encoding<>(codec, () -> "a message on topic \"" + name + "\"");
    }

    @Override
    public String name()
    {
        return name.toString();
    }

    @Override
    public CompletableFuture<Receipt> publish(final T value)
    {
        final DirectBuffer payload = encoding.encode(name, value);
        return operations.reporting(() -> operations.publish(name, payload));
    }

    /** Publishes in the flow of the table writes. Neither waits nor reports a rejection to the error handler. */
    CompletableFuture<Receipt> publishInvalidation(final T value)
    {
        final DirectBuffer payload = encoding.encode(name, value);
        try
        {
            return operations.write(
                () -> client.offer(payload, 0, payload.capacity(), name.number()), 0,
                () -> operations.explainTooLong(name, payload, 0));
        }
        catch (final HearsayException ex)
        {
            return operations.failed(ex);
        }
    }

    @Override
    public boolean tryPublish(final T value)
    {
        return operations.tryPublish(name, encoding.encode(name, value));
    }

    @Override
    public void send(final Member member, final T value)
    {
        final DirectBuffer payload = encoding.encode(name, value);
        gaps.onSending(member);
        operations.send(member.nodeId(), name, payload);
    }

    @Override
    public Subscription subscribe(final Consumer<? super Message<T>> listener)
    {
        return subscribe(listener, SubscriptionOptions.defaults());
    }

    @Override
    public Subscription subscribe(final Consumer<? super Message<T>> listener, final Executor executor)
    {
        return subscribe(listener, SubscriptionOptions.defaults().executor(executor));
    }

    @Override
    public Subscription subscribe(final Consumer<? super Message<T>> listener, final SubscriptionOptions options)
    {
        Objects.requireNonNull(listener, "listener");
        return subscriptions.subscribe(
            name, Objects.requireNonNull(options, "options"),
            message -> listener.accept(ReceivedMessage.decode(message, encoding)));
    }

    @Override
    public String toString()
    {
        return "topic " + name;
    }
}
