package io.hearsay.internal.node.topic;

import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.hearsay.Codec;
import io.hearsay.Message;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.TopicSet;
import io.hearsay.internal.node.message.Encoding;
import io.hearsay.internal.node.message.Interceptor;
import io.hearsay.internal.pacing.TopicSelector;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Implements {@link TopicSet}. A {@link NodeTopic} subscribes through a set of one topic. */
@NullMarked
public final class NodeTopicSet<T> implements TopicSet<T>
{
    private final TopicSelector selector;
    private final Codec<T> codec;
    private final Subscriptions subscriptions;
    private final Supplier<@Nullable Interceptor> interceptors;

    public NodeTopicSet(
        final TopicSelector selector,
        final Codec<T> codec,
        final Subscriptions subscriptions,
        final Supplier<@Nullable Interceptor> interceptors)
    {
        this.selector = selector;
        this.codec = codec;
        this.subscriptions = subscriptions;
        this.interceptors = interceptors;
    }

    static <T> Encoding<T> encodingOf(final String topic, final Codec<T> codec)
    {
        return new Encoding<>(codec, () -> TopicListener.describeMessage(topic));
    }

    @Override
    public String prefix()
    {
        return selector.text();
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
        return add(options, message ->
        {
            listener.accept(message);
            return null;
        });
    }

    @Override
    public Subscription subscribeAsync(
        final Function<? super Message<T>, ? extends CompletionStage<?>> listener, final SubscriptionOptions options)
    {
        Objects.requireNonNull(listener, "listener");
        return add(options, message ->
            Objects.requireNonNull(listener.apply(message), "The listener has returned null instead of a stage"));
    }

    private Subscription add(
        final SubscriptionOptions options, final Function<Message<T>, @Nullable CompletionStage<?>> listener)
    {
        return subscriptions.subscribe(
            selector, Objects.requireNonNull(options, "options"), new TopicListener<>(codec, interceptors, listener));
    }

    @Override
    public String toString()
    {
        return selector.toString();
    }
}
