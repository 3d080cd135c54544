package io.hearsay.internal.node.request;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

import io.hearsay.Codec;
import io.hearsay.Member;
import io.hearsay.MemberUnreachableException;
import io.hearsay.NoResponderException;
import io.hearsay.NodeClosedException;
import io.hearsay.NotAuthorizedException;
import io.hearsay.RemoteFailureException;
import io.hearsay.Response;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.ResponseHandler;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.client.request.HeaderReceiver;
import io.hearsay.internal.core.wire.HeaderBlock;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.node.callback.MemberListeners;
import io.hearsay.internal.node.message.Encoding;
import io.hearsay.internal.node.message.Payload;
import io.hearsay.internal.node.send.FairQueue;
import io.hearsay.internal.node.send.FutureLimit;
import io.hearsay.internal.node.send.Operations;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Selects the destinations of requests, sends the requests and converts their outcomes to futures. Thread-safe. */
public final class Requester
{
    /** The bytes of a message that the header of a request occupies. */
    private static final int HEADER_LENGTH = 16;
    private static final int MAX_REPORTED = 4_096;

    /** No member serves this endpoint, so each declines its requests without involving a callback. */
    static final TopicName PING = TopicName.of("hearsay.ping");
    private static final Encoding<byte[]> PING_ENCODING = new Encoding<>(Codec.bytes(), PING::toString);
    static final Payload PING_PAYLOAD = new Payload(Payload.prefixOf(PING, Map.of()), new byte[0]);

    private final Host host;
    private final NodeClient client;
    private final Operations operations;
    private final CallbackPool completions;
    private final EndpointDirectory directory;
    private final MemberListeners members;
    private final SlowServers slowServers;
    private final ServerLoads loads = new ServerLoads();
    private final Set<ServerLoads.Server> reported = ConcurrentHashMap.newKeySet();

    /** Is seeded by the host, so that simulations are reproducible. */
    private final Random random;

    /** The number of incomplete requests for any server that began before this node started to close. */
    private final AtomicInteger unfinishedCount = new AtomicInteger();
    private volatile boolean isDraining;

    /** An encoded request, which may be sent to several members. */
    record Request<R>(TopicName name, Payload payload, Encoding<R> responses, long startNs, long timeoutNs)
    {
        /** A caller that computes the timeout from a deadline passes zero or less once the deadline has passed. */
        boolean isExpiredAtStart()
        {
            return timeoutNs == 0;
        }
    }

    /** One attempt to send a request to a member. */
    private final class Call<R> implements Operations.Attempt, FairQueue.Outgoing, ResponseHandler, HeaderReceiver
    {
        private final CompletableFuture<R> future = host.newFuture();
        private final Member member;
        private final Request<R> request;
        private FutureLimit.Permit permit;
        private long queuedNs;
        private byte[] headerBlock;

        /** Is true if the member has certainly not executed the request, so that another member may. */
        private boolean isDeclined;

        Call(final Member member, final Request<R> request)
        {
            this.member = member;
            this.request = request;
        }

        @Override
        public long attempt(final long nowNs)
        {
            final FutureLimit.Lane lane = new FutureLimit.Lane(member.nodeId(), request.name);
            return operations.withPermit(lane, FutureLimit.REQUEST_WEIGHT, this::tryStart);
        }

        private long tryStart(final FutureLimit.Permit newPermit)
        {
            permit = newPermit;
            return operations.offerTo(
                member.nodeId(), request.name.number(), request.payload.length(), request.startNs + request.timeoutNs,
                false, this);
        }

        /** The request gets its ID here, so that IDs increase in the stream although endpoints overtake each other. */
        @Override
        public long offer()
        {
            final long remainingNs = remainingNs(request);
            queuedNs = request.timeoutNs - remainingNs;
            final DirectBuffer value = new UnsafeBuffer(request.payload.value());
            return client.requests().request(
                member.nodeId(), request.payload.prefix(), value, 0, value.capacity(), request.name.number(),
                remainingNs, this);
        }

        @Override
        public void retain()
        {
            request.payload.retain();
        }

        @Override
        public boolean onExpired()
        {
            queuedNs = request.timeoutNs;
            slowServers.onOutcome(member, request.name, Outcome.TIMEOUT, request.startNs);
            fail(Outcome.TIMEOUT, "");
            return false;
        }

        @Override
        public void onDropped(final long result)
        {
            fail(Outcome.DISCONNECTED, "");
            client.wakePoller();
        }

        @Override
        public void onResponse(final Outcome outcome, final DirectBuffer buffer, final int offset, final int length)
        {
            slowServers.onOutcome(member, request.name, outcome, request.startNs);
            final byte[] bytes = Encoding.copy(buffer, offset, length);
            if (outcome != Outcome.OK)
            {
                fail(outcome, new String(bytes, StandardCharsets.UTF_8));
                return;
            }

            operations.futureLimit.release(permit);
            final Runnable completion = () ->
            {
                try
                {
                    future.complete(withHeaders(request.responses.decode(bytes, member)));
                }
                catch (final Throwable ex)
                {
                    future.completeExceptionally(ex);
                }
            };
            // Any other codec may block, and the timeout or an interrupt of a waiting thread must not depend on it.
            if (request.responses.codec() == Codec.bytes() || request.responses.codec() == Codec.text())
            {
                completions.submit(future, completion);
            }
            else
            {
                completions.submit(completion);
            }
        }

        @Override
        public void onHeaders(final DirectBuffer buffer, final int offset, final int length)
        {
            headerBlock = Encoding.copy(buffer, offset, length);
        }

        @SuppressWarnings("unchecked")
        private R withHeaders(final R decoded)
        {
            return headerBlock != null && decoded instanceof Response<?> response ?
                (R)new Response<>(response.value(), HeaderBlock.decode(headerBlock)) : decoded;
        }

        /** Many requests can fail together, and capturing their stack traces here would stall the conductor. */
        private void fail(final Outcome outcome, final String reason)
        {
            operations.futureLimit.release(permit);
            isDeclined = outcome == Outcome.NO_RESPONDER || outcome == Outcome.MEMBER_UNREACHABLE && !reason.isEmpty();
            completions.submit(() -> future.completeExceptionally(failure(outcome, reason)));
        }

        private Exception failure(final Outcome outcome, final String reason)
        {
            final String prefix = "Request to " + member + " on endpoint \"" + request.name + "\" failed: ";
            return switch (outcome)
            {
                case TIMEOUT -> new TimeoutException(prefix + explainTimeout());
                case MEMBER_UNREACHABLE -> new MemberUnreachableException(
                    (prefix + "the member has left or is unreachable. " + reason).strip());
                case NO_RESPONDER -> new NoResponderException(
                    prefix + (reason.isEmpty() ? "the member has no responder for this endpoint" : reason) + ".");
                case DISCONNECTED -> operations.isAccepting() ?
                    new MemberUnreachableException(prefix + "this node was disconnected from its engine.") :
                    new NodeClosedException(prefix + "this node closed.");
                default -> new RemoteFailureException(prefix + reason);
            };
        }

        private String explainTimeout()
        {
            final long queuedMs = TimeUnit.NANOSECONDS.toMillis(queuedNs);
            return "no response arrived within " + TimeUnit.NANOSECONDS.toMillis(request.timeoutNs) + " ms." +
                (queuedMs == 0 || queuedNs < request.timeoutNs / 10 ? "" :
                " The request spent " + queuedMs + " ms of that time on this node, before it could be sent.");
        }
    }

    public Requester(
        final Host host,
        final NodeClient client,
        final Operations operations,
        final CallbackPool completions,
        final EndpointDirectory directory,
        final MemberListeners members,
        final SlowServers slowServers)
    {
        this.host = host;
        this.client = client;
        this.operations = operations;
        this.completions = completions;
        this.directory = directory;
        this.members = members;
        this.slowServers = slowServers;
        random = new Random(host.random());
    }

    <R> Request<R> prepare(
        final TopicName name, final Payload payload, final Encoding<R> responses, final Duration timeout)
    {
        if (payload.length() > client.api().maxMessageLength() - HEADER_LENGTH)
        {
            throw new IllegalArgumentException(operations.explainTooLong(name, payload, HEADER_LENGTH));
        }

        // The limit keeps deadlines from overflowing.
        final long timeoutNs = Math.max(0, Math.min(Long.MAX_VALUE / 4, TimeUnit.NANOSECONDS.convert(timeout)));
        return new Request<>(name, payload, responses, host.nanoTime(), timeoutNs);
    }

    List<Member> servers(final TopicName name)
    {
        return client.engine().allMembers().stream()
            .filter(member -> member.isPresent() && isServer(name, member))
            .sorted(MemberSnapshot.OLDEST_FIRST).toList();
    }

    private boolean isServer(final TopicName name, final Member member)
    {
        return directory.isServedBy(name, member) &&
            !(member.nodeId() == client.connection().nodeId() ?
                isDraining : client.requests().isClosing(member.nodeId())) &&
            isAuthorized(name, member);
    }

    /** Reports each violation once, although it is found again for every request. */
    private boolean isAuthorized(final TopicName name, final Member member)
    {
        final boolean isAuthorized = client.connection().mayServe(member.identity(), name.toString());
        if (!isAuthorized && member.nodeId() != client.connection().nodeId() &&
            reported.add(new ServerLoads.Server(member.nodeId(), name)))
        {
            client.requests().reportUnauthorizedServer(member.nodeId(), name.toString());
            reported.removeIf(server -> reported.size() > MAX_REPORTED);
        }
        return isAuthorized;
    }

    /** Stops selecting this node as a server. */
    public void onDraining()
    {
        isDraining = true;
    }

    /** Returns true if no request from before {@link #onDraining()} may have to be sent to another server. */
    public boolean isDrained()
    {
        return unfinishedCount.get() == 0;
    }

    <R> CompletableFuture<R> send(final Member member, final Request<R> request)
    {
        return start(member, request).future;
    }

    private <R> Call<R> start(final Member member, final Request<R> request)
    {
        final Call<R> call = new Call<>(member, request);
        final NotAuthorizedException violation =
            request.name == PING ? null : client.connection().checkServer(member.identity(), request.name.toString());
        if (violation != null)
        {
            call.future.completeExceptionally(violation);
            return call;
        }

        if (request.isExpiredAtStart())
        {
            call.future.completeExceptionally(new TimeoutException("Request to " + member + " on endpoint \"" +
                request.name + "\" was not sent, because its timeout is not positive."));
            return call;
        }

        final long nowNs = host.nanoTime();
        final long result = operations.offer(call, nowNs, request.timeoutNs - (nowNs - request.startNs));
        if (result < 0)
        {
            call.future.completeExceptionally(result == GossipClient.NOT_CONNECTED ?
                call.failure(ResponseHandler.Outcome.DISCONNECTED, "") :
                operations.rejection(result, member.nodeId(), () -> "The request is too long for the new engine."));
        }
        return call;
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

    /**
     * Returns a future for each member that is not lagging, which succeeds when the member has read the broadcasts
     * that it has received so far, or has left.
     */
    public Map<Member, CompletableFuture<?>> pingAll(final Duration timeout, final List<Long> laggingIds)
    {
        final Request<byte[]> request = prepare(PING, PING_PAYLOAD, PING_ENCODING, timeout);
        final Map<Member, CompletableFuture<?>> results = new LinkedHashMap<>();
        final List<Member> inSync =
            members.present().stream().filter(member -> !laggingIds.contains(member.nodeId())).toList();
        inSync.forEach(member -> results.put(member, send(member, request).handle((response, failure) ->
        {
            if (failure == null || failure instanceof NoResponderException ||
                failure instanceof MemberUnreachableException)
            {
                return response;
            }
            throw new CompletionException(failure);
        })));
        return results;
    }

    <R> CompletableFuture<R> sendToAny(final Request<R> request)
    {
        request.payload.retain(); // Another server may get the request later.
        final CompletableFuture<R> result = host.newFuture();
        if (!isDraining)
        {
            unfinishedCount.incrementAndGet();
            result.whenComplete((response, failure) -> unfinishedCount.decrementAndGet());
        }
        sendToAny(request, new LinkedHashMap<>(), result);
        return result;
    }

    private <R> void sendToAny(
        final Request<R> request, final Map<Member, Throwable> declined, final CompletableFuture<R> result)
    {
        try
        {
            // Read this first, so that a sync that finishes during the search cannot hide a server.
            final boolean isComplete = directory.isComplete();
            final Member server = operations.isAccepting() ? select(request.name, declined.keySet()) : null;
            if (server != null)
            {
                final ServerLoads.Server key = new ServerLoads.Server(server.nodeId(), request.name);
                final long startNs = host.nanoTime();
                final Call<R> call = start(server, request);
                loads.onSent(key, startNs);
                call.future.whenComplete((response, failure) ->
                {
                    if (failure instanceof TimeoutException && !request.isExpiredAtStart())
                    {
                        slowServers.onTimeout(server, request.name, startNs);
                    }
                    loads.onCompleted(key, startNs);
                    if (failure == null)
                    {
                        result.complete(response);
                    }
                    else if (call.isDeclined && remainingNs(request) > 0)
                    {
                        declined.put(server, asNoResponder(failure));
                        sendToAny(request, declined, result);
                    }
                    else
                    {
                        result.completeExceptionally(call.isDeclined ? asNoResponder(failure) : failure);
                    }
                });
            }
            else if (!operations.isAccepting())
            {
                result.completeExceptionally(new NodeClosedException("The node is closed."));
            }
            else if (!isComplete && remainingNs(request) > 0)
            {
                directory.whenRetryIsDue(request.startNs + request.timeoutNs)
                    .thenRun(() -> sendToAny(request, declined, result));
            }
            else
            {
                result.completeExceptionally(declined.values().stream().reduce((first, last) -> last).orElseGet(() ->
                    new NoResponderException("No responder is known for endpoint \"" + request.name + "\"" +
                    (isComplete ? "." : ", and this node is still syncing or reattaching to its engine."))));
            }
        }
        catch (final RuntimeException ex)
        {
            result.completeExceptionally(ex);
        }
    }

    /** Converts the failure of a declined call, because any other type implies that it may have been executed. */
    private static Throwable asNoResponder(final Throwable failure)
    {
        return failure instanceof NoResponderException ? failure : new NoResponderException(failure.getMessage());
    }

    /**
     * Returns the less busy of two random servers (Mitzenmacher, "The power of two choices in randomized load
     * balancing", 2001), or null. A server that is not ready is chosen only if there is no other. The engine's member
     * list is slower to read, but can be more recent.
     */
    private Member select(final TopicName name, final Set<Member> excluded)
    {
        final List<Member> candidates = directory.withoutFormerEngine(members.present());
        Collections.shuffle(candidates, random);
        final long nowNs = host.nanoTime();
        final Predicate<Member> isAvoided =
            member -> slowServers.isAvoided(new ServerLoads.Server(member.nodeId(), name), nowNs);
        final Predicate<Member> isPreferred = member -> directory.isReady(member) && !isAvoided.test(member);
        final Comparator<Member> byReadiness = Comparator.comparing(member -> !directory.isReady(member));
        final Comparator<Member> byLoad = Comparator.comparingLong(member -> operations.isQueueFull(member.nodeId()) ?
            Long.MAX_VALUE : loads.loadNs(new ServerLoads.Server(member.nodeId(), name), nowNs));
        return candidates.stream()
            .filter(member -> !excluded.contains(member) && isServer(name, member) && isPreferred.test(member))
            .limit(2).min(byLoad)
            .or(() -> servers(name).stream().filter(member -> !excluded.contains(member))
            .min(byReadiness.thenComparing(isAvoided::test).thenComparing(byLoad)))
            .orElse(null);
    }

    private long remainingNs(final Request<?> request)
    {
        return request.timeoutNs - (host.nanoTime() - request.startNs);
    }
}
