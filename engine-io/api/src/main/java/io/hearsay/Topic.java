package io.hearsay;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A named channel whose messages reach every member. A topic needs no setup and holds no resources unless it has
 * subscriptions, so an application can use any number of names. Thread-safe.
 * <pre>{@code
 * Topic<Order> orders = node.topic("orders", Codec.json(Order.class));
 * orders.subscribe(message -> book.add(message.value()));
 * node.start();
 * orders.publish(order).join();
 * }</pre>
 *
 * @param <T> the type of the values.
 */
public interface Topic<T>
{
    /**
     * Returns the name that identifies this topic on all nodes.
     *
     * @return the name.
     */
    String name();

    /**
     * Publishes a message to the subscribers on all members, including this one. If members cannot keep up, this method
     * applies back pressure by blocking for at most {@link HearsayBuilder#maxBlockTime}.
     * <p>
     * The message is queued behind the table writes and cache invalidations that this node has already accepted, so a
     * subscriber that reads the table or the cache sees their effect. This method does not wait for them, and the
     * message is sent even if they fail.
     * <p>
     * The future completes at the latest after <code>deliveryTimeout</code> + 20 s,
     * which is 30 s by default. It can fail with these exceptions:
     * <ul>
     * <li>{@link BackPressureException}: the message was not sent.</li>
     * <li>{@link NotConfirmedException}: the message was sent, but may not reach every member.</li>
     * <li>{@link NodeClosedException}: the node was already closed, and the message was not sent.</li>
     * <li>{@link NotAuthorizedException}: the authorization rules forbid the message, which was not sent.</li>
     * </ul>
     *
     * @param value the value, whose encoding must fit into 1 MiB together with the name, unless
     *     <code>hearsay.publicationRingLength</code> is changed.
     * @return a future that completes when every live member has the message. Subscribers may not have run yet.
     *     While very many receipts wait for a silent member, consecutive messages can return the same future, which
     *     cannot be cancelled.
     * @throws CodecException if the value cannot be encoded.
     * @throws IllegalArgumentException if the encoded value is too long.
     * @throws IllegalStateException if the node has not been started.
     */
    CompletableFuture<Receipt> publish(T value);

    /**
     * Works like {@link #publish(Object)}, and adds {@linkplain Message#headers() headers}.
     *
     * @param value   the value.
     * @param headers the headers, which may be empty.
     * @return a future that completes when every live member has the message.
     * @throws IllegalArgumentException if the headers or the encoded value are too long.
     */
    CompletableFuture<Receipt> publish(T value, Map<String, String> headers);

    /**
     * Publishes a message unless that would block. The message is delivered and ordered like any other, but has no
     * receipt.
     *
     * @param value the value, as described for {@link #publish(Object)}.
     * @return true if the message was accepted, or false during back pressure.
     * @throws CodecException if the value cannot be encoded.
     * @throws IllegalArgumentException if the encoded value is too long.
     * @throws IllegalStateException if the node has not been started.
     * @throws NodeClosedException if the node is closed.
     * @throws NotConfirmedException if an attached node loses its engine during the call.
     */
    boolean tryPublish(T value);

    /**
     * Sends a one-way message to the subscribers on one member. Blocks like {@link #publish(Object)}. The messages of
     * this topic to one member arrive once and in order. They are not ordered relative to other topics, requests,
     * published messages or table writes. If the member leaves or stays unreachable, the error handler receives a
     * {@link MemberUnreachableException}. If the member has no subscriber, it receives a {@link NoResponderException}.
     *
     * @param member the destination, which may be this member.
     * @param value  the value, as described for {@link #publish(Object)}.
     * @throws BackPressureException if the message was not accepted in time.
     * @throws CodecException if the value cannot be encoded.
     * @throws IllegalArgumentException if the encoded value is too long.
     * @throws IllegalStateException if the node has not been started.
     * @throws NodeClosedException if the node is closed.
     */
    void send(Member member, T value);

    /**
     * Works like {@link #send(Member, Object)}, and adds {@linkplain Message#headers() headers}.
     *
     * @param member  the destination.
     * @param value   the value.
     * @param headers the headers, which may be empty.
     * @throws IllegalArgumentException if the headers or the encoded value are too long.
     */
    void send(Member member, T value, Map<String, String> headers);

    /**
     * Adds a listener, which receives each later message once and in its publisher's order, unless a {@link Gap} is
     * reported. It is called one message at a time, but concurrently with other listeners. A message that cannot be
     * decoded is replaced by a {@link GapCause#UNDECODABLE} gap, and the error handler receives a
     * {@link CodecException}.
     * <p>
     * A slow listener slows down the publishers of this topic, and nothing else. If it holds them back for five seconds
     * without returning, it skips its backlog with a gap.
     *
     * @param listener receives the messages.
     * @return the subscription.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription subscribe(Consumer<? super Message<T>> listener);

    /**
     * Works like {@link #subscribe(Consumer)} with options, such as a listener for gaps.
     *
     * @param listener receives the messages.
     * @param options  the options of this subscription.
     * @return the subscription.
     * @throws IllegalArgumentException if the options contradict each other.
     * @throws IllegalStateException if the node cannot provide the durability or the replay that the options request.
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
     * @throws IllegalArgumentException if the options contradict each other.
     * @throws IllegalStateException if the node cannot provide the durability or the replay that the options request.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription subscribeAsync(
        Function<? super Message<T>, ? extends CompletionStage<?>> listener, SubscriptionOptions options);

    /**
     * Deletes this node's position of a {@linkplain SubscriptionOptions#durable(String) durable subscription}. A later
     * subscription with that name begins with new messages.
     *
     * @param name the name of the subscription.
     * @return false if the node has no such position.
     * @throws IllegalStateException if the node has not been started, or the subscription has not been closed.
     * @throws NodeClosedException if the node is closed.
     */
    boolean deleteDurableSubscription(String name);
}
