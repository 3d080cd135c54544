package io.hearsay.internal.node.topic;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.hearsay.Codec;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Receipt;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Topic;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.node.callback.GapListeners;
import io.hearsay.internal.node.message.Encoding;
import io.hearsay.internal.node.message.Interceptor;
import io.hearsay.internal.node.message.Payload;
import io.hearsay.internal.node.send.Operations;
import io.hearsay.internal.pacing.TopicSelector;
import org.agrona.DirectBuffer;

/** Implements {@link Topic}. */
public final class NodeTopic<T> implements Topic<T>
{
    private final TopicName name;
    private final DirectBuffer plainPrefix;
    private final Encoding<T> encoding;
    private final Operations operations;
    private final Subscriptions subscriptions;
    private final GapListeners gaps;
    private final Supplier<Interceptor> interceptors;

    public NodeTopic(
        final TopicName name,
        final Codec<T> codec,
        final Operations operations,
        final Subscriptions subscriptions,
        final GapListeners gaps,
        final Supplier<Interceptor> interceptors)
    {
        this.name = name;
        this.operations = operations;
        this.subscriptions = subscriptions;
        this.gaps = gaps;
        this.interceptors = interceptors;
        plainPrefix = Payload.prefixOf(name, Map.of());
        encoding = NodeTopicSet.encodingOf(name.toString(), codec);
    }

    @Override
    public String name()
    {
        return name.toString();
    }

    @Override
    public CompletableFuture<Receipt> publish(final T value)
    {
        return publish(value, Map.of());
    }

    @Override
    public CompletableFuture<Receipt> publish(final T value, final Map<String, String> headers)
    {
        Objects.requireNonNull(headers, "headers");
        return intercept(value, headers, (prefix, bytes) -> operations.publish(name, prefix, bytes));
    }

    @Override
    public boolean tryPublish(final T value)
    {
        return intercept(value, Map.of(), (prefix, bytes) -> operations.tryPublish(name, prefix, bytes));
    }

    @Override
    public void send(final Member member, final T value)
    {
        send(member, value, Map.of());
    }

    @Override
    public void send(final Member member, final T value, final Map<String, String> headers)
    {
        Objects.requireNonNull(member, "member");
        Objects.requireNonNull(headers, "headers");
        intercept(value, headers, (prefix, bytes) ->
        {
            gaps.onSending(member);
            operations.send(member.nodeId(), name, prefix, bytes);
            return null;
        });
    }

    @Override
    public Subscription subscribe(final Consumer<? super Message<T>> listener)
    {
        return asSet().subscribe(listener);
    }

    @Override
    public Subscription subscribe(final Consumer<? super Message<T>> listener, final Executor executor)
    {
        return asSet().subscribe(listener, executor);
    }

    @Override
    public Subscription subscribe(final Consumer<? super Message<T>> listener, final SubscriptionOptions options)
    {
        return asSet().subscribe(listener, options);
    }

    @Override
    public Subscription subscribeAsync(
        final Function<? super Message<T>, ? extends CompletionStage<?>> listener, final SubscriptionOptions options)
    {
        return asSet().subscribeAsync(listener, options);
    }

    @Override
    public boolean deleteDurableSubscription(final String subscriptionName)
    {
        return subscriptions.deleteDurable(name, Objects.requireNonNull(subscriptionName, "name"));
    }

    private NodeTopicSet<T> asSet()
    {
        return new NodeTopicSet<>(TopicSelector.of(name), encoding.codec(), subscriptions, interceptors);
    }

    private <R> R intercept(
        final T value, final Map<String, String> headers, final BiFunction<DirectBuffer, byte[], R> action)
    {
        final Interceptor interceptor = interceptors.get();
        return interceptor == null ? action.apply(prefix(headers), encoding.encode(value)) :
            interceptor.send(false, name(), headers, all -> action.apply(prefix(all), encoding.encode(value)));
    }

    private DirectBuffer prefix(final Map<String, String> headers)
    {
        return headers.isEmpty() ? plainPrefix : Payload.prefixOf(name, headers);
    }

    @Override
    public String toString()
    {
        return "topic " + name;
    }
}
