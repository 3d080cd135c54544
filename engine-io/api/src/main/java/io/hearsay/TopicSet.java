package io.hearsay;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

import org.jspecify.annotations.NullMarked;

/**
 * All topics whose names start with a prefix, including those that are first used later. Thread-safe.
 * <pre>{@code
 * node.topicsWithPrefix("book.", Codec.json(Quote.class))
 *     .subscribe(message -> screen.draw(message.topic(), message.value()));
 * }</pre>
 * A subscription has one mailbox and one rate for all of these topics, and {@link Message#topic()} names the topic of
 * each message. Topics whose names start with <code>hearsay.</code> are reserved and never included, and neither are
 * requests or the numbered topics of the polling API. To publish, use {@link Hearsay#topic(String, Codec)}.
 *
 * @param <T> the type of the values.
 * @see Hearsay#topicsWithPrefix(String, Codec)
 */
@NullMarked
public interface TopicSet<T>
{
    /**
     * Returns the text with which the names of these topics start.
     *
     * @return the prefix, which may be empty.
     */
    String prefix();

    /**
     * Adds a listener, which receives each later broadcast and one-way message on these topics once, unless a
     * {@link Gap} is reported. The messages of one topic arrive in their publisher's order. Under back pressure, a
     * publisher's messages on different topics can overtake each other. The listener is called one message at a time,
     * but concurrently with other listeners. A message that cannot be decoded is replaced by a
     * {@link GapCause#UNDECODABLE} gap, and the error handler receives a {@link CodecException}.
     * <p>
     * A slow listener slows down the publishers of all these topics, and nothing else. If it holds them back for five
     * seconds without returning, it skips its backlog with a gap.
     *
     * @param listener receives the messages.
     * @return the subscription.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription subscribe(Consumer<? super Message<T>> listener);

    /**
     * Works like {@link #subscribe(Consumer)} with options, such as a handler for gaps. All options are supported,
     * except {@link SubscriptionOptions#durable(String) durable} and {@link SubscriptionOptions#maxAttempts(int)
     * maxAttempts}.
     *
     * @param listener receives the messages.
     * @param options  the options of this subscription.
     * @return the subscription.
     * @throws IllegalArgumentException if an option is not supported.
     * @throws IllegalStateException if the node cannot provide the replay that the options request.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription subscribe(Consumer<? super Message<T>> listener, SubscriptionOptions options);

    /**
     * Works like {@link #subscribe(Consumer)} on an executor. The calls are made in order and one at a time, even if
     * the executor has several threads.
     *
     * @param listener receives the messages.
     * @param executor runs the codec and the listener. The node does not shut it down.
     * @return the subscription.
     * @throws NodeClosedException if the node is closed.
     * @see Hearsay#directExecutor()
     */
    Subscription subscribe(Consumer<? super Message<T>> listener, Executor executor);

    /**
     * Works like {@link #subscribe(Consumer, SubscriptionOptions)} for a listener that finishes asynchronously. The
     * listener receives the next message when its stage has completed, and occupies no thread until then. A stage that
     * fails has the same effect as a listener that throws.
     *
     * @param listener receives the messages, and must not return null.
     * @param options  the options of this subscription.
     * @return the subscription.
     * @throws IllegalArgumentException if an option is not supported.
     * @throws IllegalStateException if the node cannot provide the replay that the options request.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription subscribeAsync(
        Function<? super Message<T>, ? extends CompletionStage<?>> listener, SubscriptionOptions options);
}
