package io.hearsay;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

import io.hearsay.internal.host.Host;
import org.agrona.DirectBuffer;

/**
 * Passes incoming requests to the application's responders, and sends each response or failure to the requester. Any
 * thread may set responders. Only the {@link Conductor} thread may call the other methods.
 */
final class Responders implements MessageHandler
{
    /**
     * The maximum number of failure responses that may wait to be sent. Further failure responses are dropped, and the
     * requester gets a timeout instead.
     */
    private static final int MAX_UNSENT_FAILURES = 4096;

    private final Host host;
    private final GossipClient client;
    private final Operations operations;
    private final Dispatcher dispatcher;
    private final Map<Integer, Responder> responders = new ConcurrentHashMap<>();
    private final Queue<LongSupplier> unsentFailures = new LinkedBlockingQueue<>(MAX_UNSENT_FAILURES);

    private record Responder(String topic, Dispatcher.Listener listener, Function<Message, String> function)
    {
    }

    Responders(final Host host, final GossipClient client, final Operations operations, final Dispatcher dispatcher)
    {
        this.host = host;
        this.client = client;
        this.operations = operations;
        this.dispatcher = dispatcher;
    }

    void set(final String name, final int topic, final Function<Message, String> function)
    {
        responders.put(
            topic, new Responder(name, dispatcher.newListener("the responder for topic \"" + name + "\""), function));
    }

    @Override
    public void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final Responder responder = responders.get(header.topic());
        final MessageHeader request = header.copy();
        if (responder == null)
        {
            unsentFailures.offer(() -> client.declineRequest(request));
        }
        else if (responder.listener.isBacklogFull())
        {
            fail(request, "the responder is blocked and its backlog is full");
        }
        else
        {
            final Message message = Message.decode(responder.topic, buffer, offset, length, header);
            final long deadlineNs = host.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.requestTimeoutMs);
            responder.listener.submit(length, () -> respond(responder, request, message, deadlineNs));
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

    void clear()
    {
        responders.clear();
    }

    private void respond(
        final Responder responder, final MessageHeader request, final Message message, final long deadlineNs)
    {
        if (host.nanoTime() - deadlineNs > 0)
        {
            fail(request, "the request expired before its responder was called");
            return;
        }

        final String response;
        try
        {
            response = responder.function.apply(message);
        }
        catch (final Throwable ex)
        {
            fail(request, Requests.describeFailure(ex));
            throw ex;
        }

        if (response == null)
        {
            fail(request, "the responder returned null");
            return;
        }

        // Clear the interrupt flag in case the application's responder set it. An interrupted thread would not retry
        // sending the response during back pressure.
        Thread.interrupted();
        final DirectBuffer bytes = Message.encode(response);
        final long result = operations.offer(() -> client.respond(request, bytes, 0, bytes.capacity()));
        if (result < 0)
        {
            fail(request, "the response of " + bytes.capacity() + " bytes could not be sent: " +
                OfferResult.of(result).explanation());
        }
    }

    private void fail(final MessageHeader request, final String reason)
    {
        unsentFailures.offer(() -> client.failRequest(request, reason));
    }
}
