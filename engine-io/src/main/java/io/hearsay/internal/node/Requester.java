package io.hearsay.internal.node;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.hearsay.Member;
import io.hearsay.MemberUnreachableException;
import io.hearsay.NoResponderException;
import io.hearsay.NodeClosedException;
import io.hearsay.RemoteFailureException;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.ResponseHandler;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.member.MemberSnapshot;
import org.agrona.DirectBuffer;

/** Selects the destinations of requests, sends the requests and converts their outcomes to futures. Thread-safe. */
final class Requester
{
    /** The bytes of a message that the header of a request occupies. */
    private static final int HEADER_LENGTH = 16;

    private final Host host;
    private final EngineClient client;
    private final Operations operations;
    private final FutureCompleter completer;
    private final FutureLimit futureLimit;
    private final EndpointDirectory directory;
    private final MemberListeners members;

    /** Is seeded by the host, so that simulations are reproducible. */
    private final Random random;

    /** An encoded request, which may be sent to several members. */
    record Request<R>(TopicName name, DirectBuffer payload, Encoding<R> responses, long startNs, long timeoutNs)
    {
    }

    Requester(
        final Host host,
        final EngineClient client,
        final Operations operations,
        final FutureCompleter completer,
        final FutureLimit futureLimit,
        final EndpointDirectory directory,
        final MemberListeners members)
    {
        this.host = host;
        this.client = client;
        this.operations = operations;
        this.completer = completer;
        this.futureLimit = futureLimit;
        this.directory = directory;
        this.members = members;
        random = new Random(host.random());
    }

    <R> Request<R> prepare(
        final TopicName name, final DirectBuffer payload, final Encoding<R> responses, final Duration timeout)
    {
        final int overhead = HEADER_LENGTH + name.prefixLength();
        final int length = payload.capacity() - name.prefixLength();
        if (length > client.maxMessageLength() - overhead)
        {
            throw new IllegalArgumentException(operations.explainTooLong(length, overhead));
        }
        // The limit keeps deadlines from overflowing.
        final long timeoutNs = Math.max(0, Math.min(Long.MAX_VALUE / 4, TimeUnit.NANOSECONDS.convert(timeout)));
        return new Request<>(name, payload, responses, host.nanoTime(), timeoutNs);
    }

    List<Member> servers(final TopicName name)
    {
        return client.members().stream()
            .filter(member -> member.isPresent() && directory.isServedBy(name.toString(), member))
            .sorted(MemberSnapshot.OLDEST_FIRST).toList();
    }

    <R> NodeFuture<R> send(final Member member, final Request<R> request)
    {
        final NodeFuture<R> future = new NodeFuture<>(host);
        final ResponseHandler handler = (outcome, buffer, offset, length) ->
        {
            futureLimit.onSettled(FutureLimit.REQUEST_WEIGHT);
            final byte[] bytes = Encoding.copy(buffer, offset, length);
            if (outcome == ResponseHandler.Outcome.OK)
            {
                completer.submit(future, () -> request.responses.decode(bytes, member), null);
            }
            else
            {
                // Many requests can fail together, and capturing their stack traces here would stall the conductor.
                completer.submit(
                    future, null, () -> failure(member, request, outcome, new String(bytes, StandardCharsets.UTF_8)));
            }
        };

        final DirectBuffer payload = request.payload;
        final long result = operations.offerWithFuture(
            () -> client.request(
                member.nodeId(), payload, 0, payload.capacity(), request.name.number(), remainingNs(request), handler),
            completer.mayBlock() ? remainingNs(request) : 0);
        if (result >= 0)
        {
            futureLimit.onPending(FutureLimit.REQUEST_WEIGHT);
        }
        else
        {
            future.completeExceptionally(result == GossipClient.NOT_CONNECTED ?
                failure(member, request, ResponseHandler.Outcome.DISCONNECTED, "") :
                Operations.rejection(result, () -> "The request is too long for the restarted engine."));
        }
        return future;
    }

    <R> Map<Member, CompletableFuture<R>> sendToAll(final Request<R> request)
    {
        final List<Member> servers = servers(request.name);
        if (!operations.isAccepting())
        {
            throw new NodeClosedException("The node is closed.");
        }

        final Map<Member, CompletableFuture<R>> results = new LinkedHashMap<>();
        servers.forEach(server -> results.put(server, send(server, request)));
        return Collections.unmodifiableMap(results);
    }

    <R> CompletableFuture<R> sendToAny(final Request<R> request)
    {
        final NodeFuture<R> result = new NodeFuture<>(host);
        sendToAny(request, new HashSet<>(), result);
        return result;
    }

    private <R> void sendToAny(final Request<R> request, final Set<Member> declined, final NodeFuture<R> result)
    {
        try
        {
            // Read this first, so that a sync that finishes during the search cannot hide a server.
            final boolean isSynced = directory.isSynced();
            final Member server = operations.isAccepting() ? select(request.name, declined) : null;
            if (server != null)
            {
                final NodeFuture<R> attempt = send(server, request);
                attempt.whenDone(failure ->
                {
                    if (failure instanceof NoResponderException && remainingNs(request) > 0)
                    {
                        declined.add(server);
                        sendToAny(request, declined, result);
                    }
                    else
                    {
                        completer.complete(result, attempt::join, failure);
                    }
                });
            }
            else if (!operations.isAccepting())
            {
                completer.complete(result, null, new NodeClosedException("The node is closed."));
            }
            else if (!isSynced && remainingNs(request) > 0)
            {
                directory.whenSynced(request.startNs + request.timeoutNs)
                    .whenDone(ignore -> sendToAny(request, declined, result));
            }
            else
            {
                completer.complete(result, null, new NoResponderException("No responder is known for endpoint \"" +
                    request.name + "\"" + (isSynced ? "." : ", and this node has not finished its initial sync.")));
            }
        }
        catch (final RuntimeException ex)
        {
            completer.complete(result, null, ex);
        }
    }

    /** Returns a random server, or null. The engine's member list is slower to read, but can be more recent. */
    private Member select(final TopicName name, final Set<Member> excluded)
    {
        final List<Member> candidates = members.present();
        Collections.shuffle(candidates, random);
        return candidates.stream()
            .filter(member -> !excluded.contains(member) && directory.isServedBy(name.toString(), member)).findFirst()
            .or(() -> servers(name).stream().filter(member -> !excluded.contains(member)).findFirst()).orElse(null);
    }

    private long remainingNs(final Request<?> request)
    {
        return request.timeoutNs - (host.nanoTime() - request.startNs);
    }

    private Exception failure(
        final Member member, final Request<?> request, final ResponseHandler.Outcome outcome, final String remoteReason)
    {
        final String prefix = "Request to " + member + " on endpoint \"" + request.name + "\" failed: ";
        return switch (outcome)
        {
            case TIMED_OUT -> new TimeoutException(
                prefix + "no response arrived within " + TimeUnit.NANOSECONDS.toMillis(request.timeoutNs) + " ms.");
            case UNDELIVERABLE -> new MemberUnreachableException(prefix + "the member has left or is unreachable.");
            case NO_RESPONDER -> new NoResponderException(prefix + "the member has no responder for this endpoint.");
            case DISCONNECTED -> operations.isAccepting() ?
                new MemberUnreachableException(prefix + "this node was disconnected from its engine.") :
                new NodeClosedException(prefix + "this node closed.");
            default -> new RemoteFailureException(prefix + remoteReason);
        };
    }
}
