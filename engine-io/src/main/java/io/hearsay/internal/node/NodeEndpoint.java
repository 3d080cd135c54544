package io.hearsay.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Subscription;
import io.hearsay.engine.TopicName;

/** Implements {@link Endpoint}. */
final class NodeEndpoint<Q, R> implements Endpoint<Q, R>
{
    private final TopicName name;
    private final Encoding<Q> requests;
    private final Encoding<R> responses;
    private final Requester requester;
    private final Responders responders;

    NodeEndpoint(
        final TopicName name,
        final Codec<Q> requestCodec,
        final Codec<R> responseCodec,
        final Requester requester,
        final Responders responders)
    {
        this.name = name;
        this.requester = requester;
        this.responders = responders;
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
        return responders.add(name(), requests, responses, Objects.requireNonNull(handler, "handler"), null);
    }

    @Override
    public Subscription serve(
        final Function<? super Message<Q>, ? extends CompletionStage<? extends R>> handler, final Executor executor)
    {
        Objects.requireNonNull(executor, "executor");
        return responders.add(name(), requests, responses, Objects.requireNonNull(handler, "handler"), executor);
    }

    @Override
    public List<Member> servers()
    {
        return requester.servers(name);
    }

    @Override
    public CompletableFuture<R> request(final Member member, final Q request, final Duration timeout)
    {
        return requester.send(Objects.requireNonNull(member, "member"), prepare(request, timeout));
    }

    @Override
    public CompletableFuture<R> requestAny(final Q request, final Duration timeout)
    {
        return requester.sendToAny(prepare(request, timeout));
    }

    @Override
    public Map<Member, CompletableFuture<R>> requestAll(final Q request, final Duration timeout)
    {
        return requester.sendToAll(prepare(request, timeout));
    }

    private Requester.Request<R> prepare(final Q request, final Duration timeout)
    {
        return requester.prepare(name, requests.encode(name, request), responses, timeout);
    }

    @Override
    public String toString()
    {
        return "endpoint " + name;
    }
}
