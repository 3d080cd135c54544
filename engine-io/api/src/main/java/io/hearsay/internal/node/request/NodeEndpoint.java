package io.hearsay.internal.node.request;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Subscription;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.node.message.Encoding;
import io.hearsay.internal.node.message.Interceptor;
import io.hearsay.internal.node.message.Payload;
import org.agrona.DirectBuffer;

/** Implements {@link Endpoint}. */
public final class NodeEndpoint<Q, R> implements Endpoint<Q, R>
{
    private final TopicName name;
    private final DirectBuffer plainPrefix;
    private final Encoding<Q> requests;
    private final Encoding<R> responses;
    private final Requester requester;
    private final Responders responders;
    private final Supplier<Interceptor> interceptors;

    public NodeEndpoint(
        final TopicName name,
        final Codec<Q> requestCodec,
        final Codec<R> responseCodec,
        final Requester requester,
        final Responders responders,
        final Supplier<Interceptor> interceptors)
    {
        this.name = name;
        this.requester = requester;
        this.responders = responders;
        this.interceptors = interceptors;
        plainPrefix = Payload.prefixOf(name, Map.of());
        requests = new Encoding<>(requestCodec, () -> "a request to endpoint \"" + name + "\"");
        responses = new Encoding<>(responseCodec, () -> "a response of endpoint \"" + name + "\"");
    }

    @Override
    public String name()
    {
        return name.toString();
    }

    @Override
    public Subscription serve(final Function<? super Message<Q>, ? extends CompletionStage<? extends R>> handler)
    {
        return responders.add(name(), requests, responses, intercepted(handler), null);
    }

    @Override
    public Subscription serve(
        final Function<? super Message<Q>, ? extends CompletionStage<? extends R>> handler, final Executor executor)
    {
        Objects.requireNonNull(executor, "executor");
        return responders.add(name(), requests, responses, intercepted(handler), executor);
    }

    @Override
    public List<Member> servers()
    {
        return requester.servers(name);
    }

    @Override
    public CompletableFuture<R> request(final Member member, final Q request, final Duration timeout)
    {
        return request(member, request, Map.of(), timeout);
    }

    @Override
    public CompletableFuture<R> request(
        final Member member, final Q request, final Map<String, String> headers, final Duration timeout)
    {
        Objects.requireNonNull(member, "member");
        return send(request, headers, timeout, prepared -> requester.send(member, prepared));
    }

    @Override
    public CompletableFuture<R> requestAny(final Q request, final Duration timeout)
    {
        return requestAny(request, Map.of(), timeout);
    }

    @Override
    public CompletableFuture<R> requestAny(final Q request, final Map<String, String> headers, final Duration timeout)
    {
        return send(request, headers, timeout, requester::sendToAny);
    }

    @Override
    public Map<Member, CompletableFuture<R>> requestAll(final Q request, final Duration timeout)
    {
        return requestAll(request, Map.of(), timeout);
    }

    @Override
    public Map<Member, CompletableFuture<R>> requestAll(
        final Q request, final Map<String, String> headers, final Duration timeout)
    {
        return send(request, headers, timeout, requester::sendToAll);
    }

    private <T> T send(
        final Q request,
        final Map<String, String> headers,
        final Duration timeout,
        final Function<Requester.Request<R>, T> sender)
    {
        Objects.requireNonNull(request, "request");
        Objects.requireNonNull(headers, "headers");
        Objects.requireNonNull(timeout, "timeout");
        final Function<Map<String, String>, T> action =
            all -> sender.apply(requester.prepare(name, encode(request, all), responses, timeout));
        final Interceptor interceptor = interceptors.get();
        return interceptor == null ? action.apply(headers) : interceptor.send(true, name(), headers, action);
    }

    private Payload encode(final Q request, final Map<String, String> headers)
    {
        return new Payload(headers.isEmpty() ? plainPrefix : Payload.prefixOf(name, headers), requests.encode(request));
    }

    private Function<Message<Q>, CompletionStage<? extends R>> intercepted(
        final Function<? super Message<Q>, ? extends CompletionStage<? extends R>> handler)
    {
        Objects.requireNonNull(handler, "handler");
        return request ->
        {
            final Interceptor interceptor = interceptors.get();
            return interceptor == null ?
                handler.apply(request) : interceptor.receive(true, request, () -> handler.apply(request));
        };
    }

    @Override
    public String toString()
    {
        return "endpoint " + name;
    }
}
