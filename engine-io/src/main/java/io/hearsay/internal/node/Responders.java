package io.hearsay.internal.node;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.hearsay.Message;
import io.hearsay.Subscription;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.OfferResult;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.Registrations.Registration;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes incoming requests to the application's handlers, and sends each response or failure to the requester. Any
 * thread may add and remove handlers. Only the {@link Conductor} thread may call the other methods.
 */
final class Responders implements MessageHandler
{
    /** The number of failure responses that may wait to be sent. Beyond it, requesters get a timeout instead. */
    private static final int MAX_UNSENT_FAILURES = 4096;

    private final Host host;
    private final EngineClient client;
    private final Operations operations;
    private final Registrations registrations;
    private final EndpointDirectory directory;
    private final ErrorHandler callbackErrors;
    private final Map<String, Responder<?, ?>> responders = new ConcurrentHashMap<>();
    private final Queue<LongSupplier> unsentFailures = new LinkedBlockingQueue<>(MAX_UNSENT_FAILURES);

    private record Responder<Q, R>(
        Registration registration,
        Encoding<Q> requests,
        Encoding<R> responses,
        Function<? super Message<Q>, ? extends CompletionStage<? extends R>> handler)
    {
    }

    Responders(
        final Host host,
        final EngineClient client,
        final Operations operations,
        final Registrations registrations,
        final EndpointDirectory directory,
        final ErrorHandler callbackErrors)
    {
        this.host = host;
        this.client = client;
        this.operations = operations;
        this.registrations = registrations;
        this.directory = directory;
        this.callbackErrors = callbackErrors;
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

        final Registration registration =
            registrations.create("the handler of endpoint \"" + name + "\"", executor).deferReady();
        responders.put(name, new Responder<>(registration, requests, responses, handler));
        directory.add(name, registration::completeReady);
        return registration.onClose(() -> remove(name));
    }

    private synchronized void remove(final String name)
    {
        responders.remove(name);
        directory.remove(name);
    }

    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final TopicName name = TopicName.read(header.topic(), buffer, offset, length);
        final Responder<?, ?> responder = name == null ? null : responders.get(name.toString());
        final MessageHeader request = header.copy();
        if (responder == null || directory.isStandby(name.toString()))
        {
            decline(request);
        }
        else if (responder.registration.mailbox().isBacklogFull())
        {
            fail(request, "the handler is blocked and its backlog is full");
        }
        else
        {
            final ReceivedMessage<byte[]> message = ReceivedMessage.copyOf(name, buffer, offset, length, header);
            final long deadlineNs = host.nanoTime() + header.requestTimeoutNs();
            responder.registration.mailbox().submit(length, () -> call(responder, request, message, deadlineNs));
        }
    }

    int sendFailures()
    {
        int work = 0;
        while (!unsentFailures.isEmpty() && unsentFailures.element().getAsLong() > 0)
        {
            unsentFailures.remove();
            work++;
        }

        return work;
    }

    boolean hasUnsentFailures()
    {
        return !unsentFailures.isEmpty();
    }

    void clear()
    {
        responders.clear();
    }

    private <Q, R> void call(
        final Responder<Q, R> responder,
        final MessageHeader request,
        final ReceivedMessage<byte[]> message,
        final long deadlineNs)
    {
        if (responder.registration.isEnded())
        {
            decline(request);
            return;
        }
        if (host.nanoTime() - deadlineNs > 0)
        {
            fail(request, "the request expired before its handler was called");
            return;
        }

        try
        {
            final CompletionStage<? extends R> stage =
                responder.handler.apply(ReceivedMessage.decode(message, responder.requests));
            if (stage == null)
            {
                fail(request, "the handler returned null");
                return;
            }
            stage.whenComplete(
                (response, failure) -> onResult(request, responder.responses, response, failure, deadlineNs));
        }
        catch (final Throwable ex)
        {
            onFailure(request, ex);
        }
    }

    private <R> void onResult(
        final MessageHeader request,
        final Encoding<R> encoding,
        final R response,
        final Throwable failure,
        final long deadlineNs)
    {
        try
        {
            if (failure != null)
            {
                final boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
                onFailure(request, isWrapped ? failure.getCause() : failure);
            }
            else if (response == null)
            {
                fail(request, "the handler returned null");
            }
            else
            {
                respond(request, new UnsafeBuffer(encoding.encode(response)), deadlineNs);
            }
        }
        catch (final Throwable ex) // The stage would swallow the exception.
        {
            onFailure(request, ex);
        }
    }

    private void respond(final MessageHeader request, final DirectBuffer bytes, final long deadlineNs)
    {
        // An interrupted thread would not retry during back pressure.
        final boolean isInterrupted = Thread.interrupted();
        final long result = operations.offer(
            () -> client.respond(request, bytes, 0, bytes.capacity()), deadlineNs - host.nanoTime());
        if (result < 0)
        {
            fail(request, "the response of " + bytes.capacity() + " bytes could not be sent: " +
                OfferResult.of(result).explanation());
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }

    private void onFailure(final MessageHeader request, final Throwable failure)
    {
        fail(request, "the handler failed with " + ErrorLogger.describe(failure));
        callbackErrors.onError(failure);
    }

    private void decline(final MessageHeader request)
    {
        unsentFailures.offer(() -> client.declineRequest(request));
        client.wakePoller();
    }

    private void fail(final MessageHeader request, final String reason)
    {
        unsentFailures.offer(() -> client.failRequest(request, reason));
        client.wakePoller();
    }
}
