package io.hearsay.internal.node;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import io.hearsay.Codec;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Receipt;
import io.hearsay.Subscription;
import io.hearsay.Topic;
import io.hearsay.engine.GossipClient;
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
        return operations.publish(() -> offer(payload), () -> explainTooLong(payload));
    }

    /** Works like {@link #publish}, but neither waits for capacity nor reports a rejection to the error handler. */
    NodeFuture<Receipt> publishWithoutBlocking(final T value)
    {
        final DirectBuffer payload = encoding.encode(name, value);
        final long result = operations.offerWithFuture(() -> offer(payload), 0);
        return result > 0 ? operations.track(result) :
            operations.failed(Operations.rejection(result, () -> explainTooLong(payload)));
    }

    @Override
    public boolean tryPublish(final T value)
    {
        final DirectBuffer payload = encoding.encode(name, value);
        final long result = operations.offer(() -> offer(payload), 0);
        if (result > 0 || result == GossipClient.BACK_PRESSURED)
        {
            return result > 0;
        }
        throw Operations.rejection(result, () -> explainTooLong(payload));
    }

    @Override
    public void send(final Member member, final T value)
    {
        final DirectBuffer payload = encoding.encode(name, value);
        gaps.onSending(member);
        final long result = operations.offer(
            () -> client.offerTo(member.nodeId(), payload, 0, payload.capacity(), name.number()),
            Long.MAX_VALUE);
        if (result < 0)
        {
            throw Operations.rejection(result, () -> explainTooLong(payload));
        }
    }

    @Override
    public Subscription subscribe(final Consumer<? super Message<T>> listener)
    {
        return add(listener, null);
    }

    @Override
    public Subscription subscribe(final Consumer<? super Message<T>> listener, final Executor executor)
    {
        return add(listener, Objects.requireNonNull(executor, "executor"));
    }

    private Subscription add(final Consumer<? super Message<T>> listener, final Executor executor)
    {
        Objects.requireNonNull(listener, "listener");
        return subscriptions.subscribe(
            name, executor, message -> listener.accept(ReceivedMessage.decode(message, encoding)));
    }

    private long offer(final DirectBuffer payload)
    {
        return client.offer(payload, 0, payload.capacity(), name.number());
    }

    private String explainTooLong(final DirectBuffer payload)
    {
        return operations.explainTooLong(payload.capacity() - name.prefixLength(), name.prefixLength());
    }

    @Override
    public String toString()
    {
        return "topic " + name;
    }
}
