package io.hearsay;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * A named service that members can provide and call. Thread-safe.
 * <pre>{@code
 * Endpoint<String, Price> quote = node.endpoint("quote", Codec.text(), Codec.json(Price.class));
 * quote.serve(request -> pricer.quoteAsync(request.value()));
 * Price price = quote.requestAny("EURUSD", Duration.ofSeconds(1)).join();
 * }</pre>
 * The requests to one endpoint of a member arrive in order. Different endpoints take turns, so a small request or
 * response does not wait for the backlog of another endpoint.
 * <p>
 * A request is executed at most once. Sending it blocks like {@link Topic#publish}, but not beyond its timeout. Its
 * future completes within the timeout, and can fail with these exceptions:
 * <ul>
 * <li>{@link NoResponderException} or {@link BackPressureException}: the request was not executed.</li>
 * <li>{@link RemoteFailureException}: the member received the request, but could not produce a response.</li>
 * <li>{@link CodecException}: the response could not be decoded.</li>
 * <li>{@link TimeoutException}, {@link MemberUnreachableException} or {@link NodeClosedException}: the request may have
 * been executed.</li>
 * </ul>
 * A request whose timeout is zero or negative is not sent, and fails immediately.
 *
 * @param <Q> the type of the requests.
 * @param <R> the type of the responses.
 */
public interface Endpoint<Q, R>
{
    /**
     * Returns the name that identifies this endpoint on all nodes.
     *
     * @return the name.
     */
    String name();

    /**
     * Serves this endpoint with an asynchronous handler. The handler is called for one request at a time, but any
     * number of its stages may be incomplete. If the handler throws or its stage fails, both the requester and this
     * node's error handler receive the failure.
     *
     * @param handler starts to process a request on one of the {@linkplain Hearsay node's threads}.
     * @return the subscription, which is {@linkplain Subscription#ready() ready} once every live member knows of it.
     * @throws IllegalStateException if this node already serves the endpoint, or 256 others.
     * @throws NodeClosedException if the node is closed.
     */
    Subscription serve(Function<? super Message<Q>, ? extends CompletionStage<? extends R>> handler);

    /**
     * Works like {@link #serve(Function)}, but calls the handler on an executor.
     *
     * @param handler  starts to process a request.
     * @param executor runs the handler for one request at a time. The node does not shut it down.
     * @return the subscription, which is {@linkplain Subscription#ready() ready} once every live member knows of it.
     * @throws IllegalStateException if this node already serves the endpoint, or 256 others.
     * @throws NodeClosedException if the node is closed.
     * @see Hearsay#directExecutor()
     */
    Subscription serve(
        Function<? super Message<Q>, ? extends CompletionStage<? extends R>> handler, Executor executor);

    /**
     * Serves this endpoint with a handler that returns its response directly, and should therefore not block.
     *
     * @param handler returns the response, which must not be null.
     * @return the subscription, which is {@linkplain Subscription#ready() ready} once every live member knows of it.
     * @throws IllegalStateException if this node already serves the endpoint, or 256 others.
     * @throws NodeClosedException if the node is closed.
     */
    default Subscription serveSync(final Function<? super Message<Q>, ? extends R> handler)
    {
        Objects.requireNonNull(handler, "handler");
        return serve(request -> CompletableFuture.completedFuture(handler.apply(request)));
    }

    /**
     * Works like {@link #serveSync(Function)}, but calls the handler on an executor.
     *
     * @param handler  returns the response, which must not be null.
     * @param executor runs the handler for one request at a time. The node does not shut it down.
     * @return the subscription, which is {@linkplain Subscription#ready() ready} once every live member knows of it.
     * @throws IllegalStateException if this node already serves the endpoint, or 256 others.
     * @throws NodeClosedException if the node is closed.
     * @see Hearsay#directExecutor()
     */
    default Subscription serveSync(final Function<? super Message<Q>, ? extends R> handler, final Executor executor)
    {
        Objects.requireNonNull(handler, "handler");
        return serve(request -> CompletableFuture.completedFuture(handler.apply(request)), executor);
    }

    /**
     * Lists the live members that advertise this endpoint in their member records.
     *
     * @return a snapshot, which may include this member.
     * @throws IllegalStateException if the node has not been started.
     */
    List<Member> servers();

    /**
     * Sends a request to one member.
     *
     * @param member  the destination, which may be this member.
     * @param request the request.
     * @param timeout the maximum time from this call to the response.
     * @return the response.
     * @throws CodecException if the request cannot be encoded.
     * @throws IllegalArgumentException if the encoded request is too long.
     * @throws IllegalStateException if the node has not been started.
     */
    CompletableFuture<R> request(Member member, Q request, Duration timeout);

    /**
     * Works like {@link #request(Member, Object, Duration)}, and adds {@linkplain Message#headers() headers}.
     *
     * @param member  the destination.
     * @param request the request.
     * @param headers the headers, which may be empty.
     * @param timeout the maximum time from this call to a response.
     * @return the response.
     * @throws IllegalArgumentException if the headers or the encoded value are too long.
     */
    CompletableFuture<R> request(Member member, Q request, Map<String, String> headers, Duration timeout);

    /**
     * Sends a request to the less busy of two random {@linkplain #servers() servers}. Servers that are not
     * running, or that have let a request time out, are chosen last. Another server is tried only if the chosen one has
     * declined the request, because a request must not be executed twice. If no server is known, the request
     * fails as soon as this node has finished its initial sync, or has recovered from a restart of its engine.
     *
     * @param request the request.
     * @param timeout the maximum time from this call to the response.
     * @return the response.
     * @throws CodecException if the request cannot be encoded.
     * @throws IllegalArgumentException if the encoded request is too long.
     * @throws IllegalStateException if the node has not been started.
     */
    CompletableFuture<R> requestAny(Q request, Duration timeout);

    /**
     * Works like {@link #requestAny(Object, Duration)}, and adds {@linkplain Message#headers() headers}.
     *
     * @param request the request.
     * @param headers the headers, which may be empty.
     * @param timeout the maximum time from this call to a response.
     * @return the response.
     * @throws IllegalArgumentException if the headers or the encoded value are too long.
     */
    CompletableFuture<R> requestAny(Q request, Map<String, String> headers, Duration timeout);

    /**
     * Sends a request to all current {@linkplain #servers() servers}.
     *
     * @param request the request.
     * @param timeout the maximum time from this call to each response.
     * @return the response of each server. The map is empty if no server is known.
     * @throws CodecException if the request cannot be encoded.
     * @throws IllegalArgumentException if the encoded request is too long.
     * @throws IllegalStateException if the node has not been started.
     * @throws NodeClosedException if the node is closed.
     */
    Map<Member, CompletableFuture<R>> requestAll(Q request, Duration timeout);

    /**
     * Works like {@link #requestAll(Object, Duration)}, and adds {@linkplain Message#headers() headers}.
     *
     * @param request the request.
     * @param headers the headers, which may be empty.
     * @param timeout the maximum time from this call to a response.
     * @return the response of each server.
     * @throws IllegalArgumentException if the headers or the encoded value are too long.
     */
    Map<Member, CompletableFuture<R>> requestAll(Q request, Map<String, String> headers, Duration timeout);
}
