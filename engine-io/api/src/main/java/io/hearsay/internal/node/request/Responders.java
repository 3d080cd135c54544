package io.hearsay.internal.node.request;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.NotAuthorizedException;
import io.hearsay.Response;
import io.hearsay.Subscription;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.wire.HeaderBlock;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.Mailbox;
import io.hearsay.internal.node.callback.Mailboxes;
import io.hearsay.internal.node.callback.Registrations;
import io.hearsay.internal.node.callback.Registrations.Registration;
import io.hearsay.internal.node.message.Encoding;
import io.hearsay.internal.node.message.Payload;
import io.hearsay.internal.node.message.ReceivedMessage;
import io.hearsay.internal.node.send.FairQueue;
import io.hearsay.internal.node.send.Operations;
import org.agrona.DirectBuffer;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes incoming requests to the application's handlers, and sends each response or failure to the requester. Any
 * thread may add and remove handlers. Only the {@code Conductor} thread may call the other methods.
 */
public final class Responders implements MessageHandler
{
    private static final int RESUMED_PER_CALL = 256;
    private static final DirectBuffer NO_HEADERS = new UnsafeBuffer(ArrayUtil.EMPTY_BYTE_ARRAY);
    private static final String OVERLOADED = "the member declined the request, because its handler is overloaded";
    private static final String CLOSING = "the member declined the request, because it is closing";
    private static final String CONGESTED =
        "the member declined the request, because this node is not receiving its responses fast enough";

    private final Host host;
    private final NodeClient client;
    private final Operations operations;
    private final Registrations registrations;
    private final EndpointDirectory directory;
    private final Mailboxes mailboxes;
    private final Map<String, Responder<?, ?>> responders = new ConcurrentHashMap<>();

    /** The responders that have deferred requests, and no call queued that will resume them. */
    private final Queue<Responder<?, ?>> deferring = new ConcurrentLinkedQueue<>();

    /** The nodes that have been told that this node is closing, or null if they need not be told. */
    private Set<Long> notified;
    private boolean isDraining;

    /** The endpoint of the latest request, or null. Comparing a name is much cheaper than decoding it. */
    private TopicName latestName;

    /** The connection whose engine is shutting down, or null, and the time at which that was noticed. */
    private Object closingConnection;
    private long closingSinceNs;

    private record Request(MessageHeader header, ReceivedMessage<byte[]> message, long deadlineNs, Accepted accepted)
    {
    }

    /** The requests that one handler has accepted but not answered. */
    private static final class Accepted
    {
        private final AtomicInteger count = new AtomicInteger();
        private long latestDeadlineNs;

        /** The thread that is calling the handler, or null. */
        private volatile Thread caller;

        /** Is true if the handler itself is waiting for the node to close. */
        private volatile boolean isCloser;

        /** The length of the latest response, which is the estimate for the next response. */
        private volatile int responseLength;
    }

    /** The flag is set while the responder is in {@link #deferring}, or has a call queued that resumes it. */
    private record Responder<Q, R>(
        Registration registration,
        Encoding<Q> requests,
        Encoding<R> responses,
        Function<? super Message<Q>, ? extends CompletionStage<? extends R>> handler,
        DeferredRequests<Request> deferred,
        AtomicBoolean isDeferring,
        Accepted accepted)
    {
    }

    /** A successful response, which is not sent once its request has expired. */
    private final class Reply implements Operations.Attempt, FairQueue.Outgoing
    {
        private final Request request;
        private final Payload payload;

        Reply(final Request request, final Payload payload)
        {
            this.request = request;
            this.payload = payload;
        }

        @Override
        public long attempt(final long nowNs)
        {
            return operations.offerTo(
                request.header.nodeId(), request.header.topic(), payload.length(), request.deadlineNs, true, this);
        }

        @Override
        public long offer()
        {
            return client.requests().respond(request.header, payload.prefix(), new UnsafeBuffer(payload.value()));
        }

        @Override
        public void retain()
        {
            payload.retain();
        }

        @Override
        public boolean onExpired()
        {
            return false;
        }
    }

    public Responders(
        final Host host,
        final NodeClient client,
        final Operations operations,
        final Registrations registrations,
        final EndpointDirectory directory,
        final Mailboxes mailboxes)
    {
        this.host = host;
        this.client = client;
        this.operations = operations;
        this.registrations = registrations;
        this.directory = directory;
        this.mailboxes = mailboxes;
    }

    synchronized <Q, R> Subscription add(
        final String name,
        final Encoding<Q> requests,
        final Encoding<R> responses,
        final Function<? super Message<Q>, ? extends CompletionStage<? extends R>> handler,
        final Executor executor)
    {
        if (responders.containsKey(name))
        {
            throw new IllegalStateException(
                "This node already serves endpoint \"" + name + "\". Close the other subscription first.");
        }

        final TopicName topic = TopicName.of(name);
        directory.requireCapacity(topic);
        if (client.isStarted())
        {
            requireAuthorized(name);
        }
        final Registration registration =
            registrations.create("the handler of endpoint \"" + name + "\"", executor).deferReady();
        registration.mailbox().harmsOthersIf(() -> true); // A requester waits for each call.
        final Accepted accepted = new Accepted();
        final DeferredRequests<Request> deferred = new DeferredRequests<>(
            requesterId -> operations.isQueueFull(requesterId, topic.number(), accepted.responseLength),
            request -> Mailbox.CALL_OVERHEAD + request.message.value().length);
        responders.put(name, new Responder<>(
            registration, requests, responses, handler, deferred, new AtomicBoolean(), accepted));
        directory.add(topic, registration::completeReady);
        return registration.onClose(() -> remove(name));
    }

    /** Throws a {@link NotAuthorizedException} unless this node may serve the endpoints added before its start. */
    public synchronized void requireAuthorized()
    {
        responders.keySet().forEach(this::requireAuthorized);
    }

    private void requireAuthorized(final String name)
    {
        final NotAuthorizedException violation = client.connection().checkServer(null, name);
        if (violation != null)
        {
            throw violation;
        }
    }

    private synchronized void remove(final String name)
    {
        responders.remove(name);
        directory.remove(TopicName.of(name));
    }

    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        if (latestName == null || !latestName.matches(header.topic(), buffer, offset, length))
        {
            latestName = TopicName.read(header.topic(), buffer, offset, length);
        }

        final TopicName name = latestName;
        final Responder<?, ?> responder = name == null ? null : responders.get(name.toString());
        if (responder == null || directory.isStandby(name))
        {
            decline(header.copy(), "");
        }
        else if (isEngineClosing() || isDraining && (notified != null || !directory.isServer(name)))
        {
            // A draining node serves until its standby has taken over.
            notifyClosing(header.nodeId());
            decline(header.copy(), CLOSING);
        }
        else if (isOverloaded(responder.registration.mailbox(), header.requestTimeoutNs()))
        {
            decline(header.copy(), OVERLOADED);
        }
        else
        {
            final Request request = new Request(
                header.copy(), ReceivedMessage.copyOf(name, buffer, offset, length, header),
                host.nanoTime() + header.requestTimeoutNs(), responder.accepted);
            if (responder.accepted.count.getAndIncrement() == 0 ||
                request.deadlineNs - responder.accepted.latestDeadlineNs > 0)
            {
                responder.accepted.latestDeadlineNs = request.deadlineNs;
            }
            responder.registration.mailbox().submit(length, () -> callOrDefer(responder, request));
        }
    }

    /** Resumes the deferred requests whose members can take responses again. */
    public int doWork()
    {
        int work = 0;
        for (int i = deferring.isEmpty() ? 0 : deferring.size(); i > 0; i--)
        {
            final Responder<?, ?> responder = deferring.remove();
            if (responder.deferred.hasReady() || responder.registration.isEnded())
            {
                responder.registration.mailbox().submit(0, () -> resume(responder));
                work++;
            }
            else
            {
                deferring.add(responder);
            }
        }
        return work;
    }

    public boolean hasDeferredRequests()
    {
        return !deferring.isEmpty();
    }

    /** Records that the calling thread will wait for the node to close. Any thread may call this method. */
    public void onCloseCalled()
    {
        responders.values().stream().filter(responder -> responder.accepted.caller == Thread.currentThread())
            .forEach(responder -> responder.accepted.isCloser = true);
    }

    /**
     * Drains the endpoints while the engine shuts down, which waits for their withdrawal. They are served again once
     * the node has attached to another engine.
     */
    public void followEngine(final long nowNs)
    {
        if (!isEngineClosing() && !responders.isEmpty() && client.engine().isClosing())
        {
            closingConnection = client.connection();
            closingSinceNs = nowNs;
        }
        directory.withdraw(isEngineClosing() && nowNs - closingSinceNs >= ProtocolParameters.ACK_TIMEOUT_NS &&
            haveResponded() && !operations.hasBacklog());
    }

    /** Returns true while requests are declined, so that requesters can move on before the engine leaves. */
    public boolean isEngineClosing()
    {
        return closingConnection != null && closingConnection == client.connection();
    }

    /**
     * Declines all further requests.
     *
     * @param peers the members that must be told because the engine will leave, or null if the engine stays.
     */
    public void drain(final List<Member> peers)
    {
        isDraining = true;
        if (peers != null && notified == null && !responders.isEmpty())
        {
            notified = new HashSet<>();
            peers.forEach(peer -> notifyClosing(peer.nodeId()));
        }
    }

    private void notifyClosing(final long nodeId)
    {
        if (notified != null && nodeId != client.connection().nodeId() && notified.add(nodeId))
        {
            // The notice may overtake responses, because it covers every request that has been received.
            final FairQueue.Outgoing notice = client.requests().closingNotice(nodeId)::getAsLong;
            operations.offerTo(nodeId, FairQueue.DEFAULT_LANE, 0, operations.noDeadlineNs(), true, notice);
        }
    }

    /** Returns true if no requester is waiting for a handler that can still respond. */
    public boolean isDrained()
    {
        final boolean isWithdrawn =
            notified != null || responders.keySet().stream().map(TopicName::of).noneMatch(directory::isServer);
        return isWithdrawn && haveResponded();
    }

    private boolean haveResponded()
    {
        return responders.values().stream().map(Responder::accepted).allMatch(accepted ->
            accepted.count.get() == 0 || accepted.isCloser || host.nanoTime() - accepted.latestDeadlineNs > 0);
    }

    public void clear()
    {
        responders.clear();
        deferring.clear();
    }

    /** A burst or one slow call is not an overload, so the estimate counts only once requests really are delayed. */
    private static boolean isOverloaded(final Mailbox mailbox, final long timeoutNs)
    {
        return mailbox.isFull() || mailbox.delayNs() > timeoutNs / 2 && mailbox.backlogNs() > timeoutNs;
    }

    private void callOrDefer(final Responder<?, ?> responder, final Request request)
    {
        final long requesterId = request.header.nodeId();
        if (responder.registration.isEnded() || !responder.deferred.mustWait(requesterId))
        {
            call(responder, request);
        }
        else if (responder.deferred.offer(requesterId, request, mailboxes.share()))
        {
            awaitSpace(responder);
        }
        else
        {
            decline(request, CONGESTED);
        }
    }

    private void awaitSpace(final Responder<?, ?> responder)
    {
        if (responder.isDeferring.compareAndSet(false, true))
        {
            deferring.add(responder);
            client.wakePoller();
        }
    }

    private void resume(final Responder<?, ?> responder)
    {
        if (responder.registration.isEnded())
        {
            responder.deferred.clear().forEach(request -> decline(request, ""));
        }

        int count = 0;
        for (Request request = responder.deferred.poll(); request != null;
            request = ++count < RESUMED_PER_CALL ? responder.deferred.poll() : null)
        {
            call(responder, request);
        }

        responder.isDeferring.set(false);
        if (!responder.deferred.isEmpty())
        {
            awaitSpace(responder);
        }
    }

    private <Q, R> void call(final Responder<Q, R> responder, final Request request)
    {
        if (responder.registration.isEnded())
        {
            decline(request, "");
            return;
        }
        if (host.nanoTime() - request.deadlineNs > 0)
        {
            fail(request.header, "the request expired before its handler was called");
            request.accepted.count.decrementAndGet();
            return;
        }

        try
        {
            responder.accepted.caller = Thread.currentThread();
            final CompletionStage<? extends R> stage =
                responder.handler.apply(ReceivedMessage.decode(request.message, responder.requests));
            if (stage == null)
            {
                onResult(responder, request, null, null);
                return;
            }
            stage.whenComplete((response, failure) -> onResult(responder, request, response, failure));
        }
        catch (final Throwable ex)
        {
            onFailure(responder, request, ex);
            request.accepted.count.decrementAndGet();
        }
        finally
        {
            responder.accepted.caller = null;
        }
    }

    private <R> void onResult(
        final Responder<?, R> responder, final Request request, final R response, final Throwable failure)
    {
        try
        {
            if (failure != null)
            {
                final boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
                onFailure(responder, request, isWrapped ? failure.getCause() : failure);
            }
            else if (response == null)
            {
                fail(request.header, "the handler returned null");
            }
            else
            {
                final byte[] value = responder.responses.encode(response);
                final DirectBuffer block = response instanceof Response<?> full && !full.headers().isEmpty() ?
                    new UnsafeBuffer(HeaderBlock.encode(full.headers())) : NO_HEADERS;
                respond(request, new Payload(block, value));
            }
        }
        catch (final Throwable ex) // The stage would swallow the exception.
        {
            onFailure(responder, request, ex);
        }
        finally
        {
            request.accepted.count.decrementAndGet();
        }
    }

    private void respond(final Request request, final Payload payload)
    {
        request.accepted.responseLength = payload.length();

        // An interrupted thread would not retry during back pressure.
        final boolean isInterrupted = Thread.interrupted();
        final int maxLength = client.requests().maxResponseLength();
        final long nowNs = host.nanoTime();
        final long result = payload.length() > maxLength ? GossipClient.TOO_LONG :
            operations.offer(new Reply(request, payload), nowNs, request.deadlineNs - nowNs);
        if (result < 0)
        {
            fail(request.header, "the response of " + payload.length() + " bytes could not be sent: " +
                Operations.offerResult(result).explanation());
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }

    private void onFailure(final Responder<?, ?> responder, final Request request, final Throwable failure)
    {
        fail(request.header, "the handler failed with " + ErrorLogger.describe(failure));
        mailboxes.callbackErrors.onError(request.message.describeCall(responder.registration.mailbox()), failure);
    }

    private void decline(final Request request, final String reason)
    {
        decline(request.header, reason);
        request.accepted.count.decrementAndGet();
    }

    private void decline(final MessageHeader request, final String reason)
    {
        sendFailure(request, reason, () -> client.requests().decline(request, reason));
    }

    private void fail(final MessageHeader request, final String reason)
    {
        sendFailure(request, reason, () -> client.requests().fail(request, reason));
    }

    /** Never blocks. If the requester's queue is full, it gets a timeout instead. */
    private void sendFailure(final MessageHeader request, final String reason, final FairQueue.Outgoing failure)
    {
        operations.offerTo(
            request.nodeId(), request.topic(), reason.length(), operations.noDeadlineNs(), true, failure);
    }
}
