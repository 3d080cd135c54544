package io.hearsay.internal.client.request;

import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.hearsay.GapCause;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.ResponseHandler;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests point-to-point messages, requests and responses over real sockets.
 */
@Timeout(60)
class RequestTest
{
    private static final ResponseHandler UNUSED = (outcome, buffer, offset, length) -> {};
    private static final long LONG_NS = TimeUnit.SECONDS.toNanos(30);

    @TempDir
    Path parent;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<GossipEngine> engines = new ArrayList<>();
    private final List<GossipClient> clients = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[10_000]);

    @BeforeEach
    void launch()
    {
        for (final String name : List.of("a", "b", "c"))
        {
            engines.add(GossipEngine.launch(TestEngines.context(parent.resolve(name))
                .nodeName(name).errorHandler(errors::add).discovery(() -> List.of(addresses()))));
            engines.forEach(GossipEngine::discover);
        }
        engines.forEach((engine) -> assertTrue(engine.awaitMembers(3, LONG_NS, TimeUnit.NANOSECONDS)));
    }

    @AfterEach
    void stop()
    {
        clients.forEach(GossipClient::close);
        engines.forEach(GossipEngine::close);
        assertEquals(List.of(), errors);
        TestEngines.assertNoLeaks(parent);
    }

    private String[] addresses()
    {
        return engines.stream().map(GossipEngine::localAddress).toArray(String[]::new);
    }

    private GossipClient connect(final int engine, final ClientContext context)
    {
        final GossipClient client = GossipClient.attach(engines.get(engine).directory(), context);
        clients.add(client);
        return client;
    }

    /** Attaches a client that responds with its engine index, the topic and the request text. */
    private void serve(final int engine)
    {
        final GossipClient[] server = new GossipClient[1];
        final UnsafeBuffer response = new UnsafeBuffer(new byte[1_000]);
        server[0] = connect(engine, new ClientContext().topics(3).requestHandler(
            (payload, offset, length, header) ->
            {
                final int responseLength = response.putStringWithoutLengthAscii(
                    0, engine + "/" + header.topic() + "/" + text(payload, offset, length));
                assertTrue(server[0].respond(header, response, 0, responseLength) > 0);
            }));
    }

    private void sendRequest(final GossipClient client, final int engine, final String request, final long timeoutNs)
    {
        final int length = message.putStringWithoutLengthAscii(0, request);
        final long result = client.request(
            engines.get(engine).nodeId(), message, 0, length, 7, timeoutNs, TimeUnit.NANOSECONDS,
            (outcome, payload, offset, responseLength) ->
                events.add(outcome + " " + text(payload, offset, responseLength)));
        assertTrue(result > 0);
    }

    private static String text(final DirectBuffer payload, final int offset, final int length)
    {
        return payload.getStringWithoutLengthAscii(offset, length);
    }

    private void await(final BooleanSupplier condition)
    {
        Await.until(
            () ->
            {
                clients.forEach((client) -> client.poll(
                    (payload, offset, length, header) -> events.add(
                        clients.indexOf(client) + " got " + text(payload, offset, length) +
                            (header.isPointToPoint() ? " point-to-point" : "")),
                    64));
                return condition.getAsBoolean();
            },
            "the test condition");
    }

    @Test
    void shouldDeliverOnlyToDestinationNode()
    {
        final GossipClient sender = connect(0, new ClientContext().deliverLocal(true));
        connect(1, new ClientContext());
        connect(2, new ClientContext());
        final int length = message.putStringWithoutLengthAscii(0, "secret");
        assertTrue(sender.offerTo(engines.get(1).nodeId(), message, 0, length) > 0);
        await(() -> events.contains("1 got secret point-to-point"));
        assertTrue(sender.offer(message, 0, length) > 0);
        await(() -> events.size() == 4);

        assertEquals(
            List.of("0 got secret", "1 got secret", "1 got secret point-to-point", "2 got secret"),
            events.stream().sorted().toList());
        assertEquals(
            GossipClient.TOO_LONG,
            sender.offerTo(1, new UnsafeBuffer(new byte[2 << 20]), 0, sender.maxMessageLength() + 1));
    }

    @Test
    void shouldDeliverResponseOnlyToRequester()
    {
        serve(1);
        serve(2);
        final GossipClient requester = connect(0, new ClientContext().topics(1));
        connect(0, new ClientContext());
        for (int i = 0; i < 100; i++)
        {
            sendRequest(requester, 1 + i % 2, "request " + i, LONG_NS);
        }
        await(() -> events.size() == 100);

        for (int i = 0; i < 100; i++)
        {
            assertTrue(events.contains("OK " + (1 + i % 2) + "/7/request " + i));
        }
    }

    @Test
    void shouldRespondLaterWithCopiedHeader()
    {
        final List<MessageHeader> headers = new ArrayList<>();
        final List<MessageHeader> copies = new ArrayList<>();
        final GossipClient server = connect(1, new ClientContext().requestHandler(
            (payload, offset, length, header) ->
            {
                headers.add(header);
                copies.add(header.copy());
            }));
        final GossipClient requester = connect(0, new ClientContext());
        sendRequest(requester, 1, "first", LONG_NS);
        sendRequest(requester, 1, "second", LONG_NS);
        await(() -> copies.size() == 2);

        assertThrows(IllegalArgumentException.class, () -> server.respond(headers.get(0), message, 0, 0));
        for (final MessageHeader copy : copies)
        {
            assertEquals(7, copy.topic());
            final int length = message.putLongAscii(0, copy.sequence() - copies.get(0).sequence());
            assertTrue(server.respond(copy, message, 0, length) > 0);
        }
        await(() -> events.equals(List.of("OK 0", "OK 1")));
    }

    @Test
    void shouldFragmentMessagesRequestsAndResponses()
    {
        final GossipClient[] server = new GossipClient[1];
        server[0] = connect(1, new ClientContext().requestHandler((payload, offset, length, header) ->
            assertTrue(server[0].respond(header, payload, offset, length) > 0)));
        final GossipClient requester = connect(0, new ClientContext());
        final long to = engines.get(1).nodeId();
        final int maxLength = requester.maxMessageLength() - Requests.REQUEST_HEADER_LENGTH;
        final UnsafeBuffer request = new UnsafeBuffer(new byte[maxLength]);
        new SplittableRandom(1).nextBytes(request.byteArray());
        for (final int length : new int[] {GossipClient.MAX_CLAIM_LENGTH - 11, maxLength})
        {
            events.clear();
            assertTrue(
                requester.request(to, request, 0, length, 7, LONG_NS, TimeUnit.NANOSECONDS,
                    (outcome, payload, offset, responseLength) ->
                events.add(outcome + " " + new UnsafeBuffer(payload, offset, responseLength).equals(
                    new UnsafeBuffer(request, 0, length)))) > 0);
            await(() -> events.equals(List.of("OK true")));
        }

        message.setMemory(0, message.capacity(), (byte)'x');
        assertTrue(requester.offerTo(to, message, 0, message.capacity()) > 0);
        await(() -> events.contains("0 got " + "x".repeat(message.capacity()) + " point-to-point"));
        assertEquals(
            GossipClient.TOO_LONG,
            requester.request(to, new UnsafeBuffer(new byte[maxLength + 1]), 0, maxLength + 1, 7, 0,
                TimeUnit.NANOSECONDS, UNUSED));
    }

    @Test
    void shouldReportMissingResponderOnlyIfEveryClientDeclines()
    {
        final GossipClient requester = connect(0, new ClientContext());
        connect(1, new ClientContext());
        sendRequest(requester, 1, "no handler", LONG_NS);
        await(() -> events.size() == 1);

        connect(1, new ClientContext().requestHandler(
            (payload, offset, length, header) -> clients.get(2).declineRequest(header)));
        sendRequest(requester, 1, "declined", LONG_NS);
        await(() -> events.size() == 2);

        serve(1);
        sendRequest(requester, 1, "served", LONG_NS);
        await(() -> events.size() == 3);
        assertEquals(List.of("NO_RESPONDER ", "NO_RESPONDER ", "OK 1/7/served"), events);
    }

    @Test
    void shouldFailRequestIfHandlerThrows()
    {
        connect(1, new ClientContext().requestHandler((payload, offset, length, header) ->
        {
            throw new ArithmeticException("overflow");
        }));
        sendRequest(connect(0, new ClientContext()), 1, "request", LONG_NS);

        assertThrows(ArithmeticException.class, () -> await(() -> false));
        await(() -> !events.isEmpty());
        assertEquals(List.of("REMOTE_FAILURE the responder threw java.lang.ArithmeticException: overflow"), events);
    }

    @Test
    void shouldDecodeResponseFormatAndIgnoreTruncatedResponses()
    {
        final GossipClient server =
            connect(1, new ClientContext().requestHandler((payload, offset, length, header) -> {}));
        final GossipClient requester = connect(0, new ClientContext());
        for (final String body : List.of("\0ok", "\1why", "\2\0\0\0\1", "\7unknown"))
        {
            sendRequest(requester, 1, "", LONG_NS);
            message.putLong(0, ((EngineClient)requester).requests().lastId(), ByteOrder.BIG_ENDIAN);
            for (final String sent : List.of("", "\2\0", body))
            {
                final int length = Long.BYTES + message.putStringWithoutLengthAscii(Long.BYTES, sent);
                assertTrue(
                    server.offerTo(requester.nodeId(), message, 0, length, BatchFlyweight.RESPONSE_TOPIC) > 0);
            }
        }

        await(() -> events.size() == 4);
        assertEquals(List.of("OK ok", "REMOTE_FAILURE why", "NO_RESPONDER ", "REMOTE_FAILURE unknown"), events);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1, Long.MIN_VALUE})
    void shouldNotSendRequestWhoseDeadlineHasPassed(final long timeoutNs)
    {
        final List<String> served = new ArrayList<>();
        connect(1, new ClientContext().requestHandler(
            (payload, offset, length, header) -> served.add(text(payload, offset, length))));
        final GossipClient requester = connect(0, new ClientContext());

        sendRequest(requester, 1, "expired", timeoutNs);
        assertEquals(List.of(), events);
        sendRequest(requester, 1, "timely", LONG_NS);
        await(() -> served.contains("timely") && !events.isEmpty());

        assertEquals(List.of("timely"), served);
        assertEquals(List.of("TIMEOUT "), events);
        requester.close();
        assertEquals(
            GossipClient.CLOSED, requester.request(1, message, 0, 0, 0, timeoutNs, TimeUnit.NANOSECONDS, UNUSED));
    }

    @Test
    void shouldReportTimeoutAndUndeliverableRequest()
    {
        // This request handler never responds.
        connect(1, new ClientContext().requestHandler((payload, offset, length, header) -> {}));
        final List<Long> lost = new ArrayList<>();
        final GossipClient requester = connect(0, new ClientContext().gapHandler((node, first, last, cause) ->
        {
            assertEquals(GapCause.MEMBER_UNREACHABLE, cause);
            lost.add(node);
        }));
        sendRequest(requester, 1, "ignored", TimeUnit.MILLISECONDS.toNanos(20));
        await(() -> events.equals(List.of("TIMEOUT ")));

        engines.get(2).close();
        sendRequest(requester, 2, "undeliverable", LONG_NS);
        await(() -> events.equals(List.of("TIMEOUT ", "MEMBER_UNREACHABLE ")));
        await(() -> lost.equals(List.of(engines.get(2).nodeId())));

        final GossipClient publishOnly = connect(0, new ClientContext().publishOnly(true));
        assertThrows(IllegalStateException.class, () ->
            publishOnly.request(1, message, 0, 0, 0, 0, TimeUnit.NANOSECONDS, UNUSED));
        assertThrows(IllegalStateException.class, () -> publishOnly.offerTo(1, message, 0, 0));
    }
}
