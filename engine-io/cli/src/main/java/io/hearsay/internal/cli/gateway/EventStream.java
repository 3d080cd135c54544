package io.hearsay.internal.cli.gateway;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.cli.json.JsonLines;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.jspecify.annotations.NullMarked;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Turns a response into server-sent events. The name of an event is a constant, and its data is one JSON object in
 * which every kind of line break is escaped, so no name or value can start another event.
 */
@NullMarked
final class EventStream
{
    private static final int HEARTBEAT_INTERVAL_S = 10;
    private static final int HOLDER_HEARTBEAT_INTERVAL_S = 1;
    private static final int HOLDER_TIMEOUT_MS = 4_000;
    private static final int MAX_UNREAD_LENGTH = 1 << 20;
    private static final byte[] HEARTBEAT = ":\n".getBytes(UTF_8);

    /** A client that reconnects returns this ID, which is how the gateway recognizes it. It is not a position. */
    private static final byte[] ID = "id: 0\n".getBytes(UTF_8);

    private EventStream()
    {
    }

    static byte[] event(final String name, final String json)
    {
        return ("event: " + name + "\ndata: " + json + "\n\n").getBytes(UTF_8);
    }

    /** Starts a stream that only reads. */
    static void start(final Exchange exchange)
    {
        start(exchange, HEARTBEAT_INTERVAL_S);
        exchange.write(ID);
        if (exchange.head().headers().contains("last-event-id"))
        {
            exchange.write(event("gap", JsonLines.object("gap", "disconnected", "count", 0)));
        }
    }

    /** Starts a stream that holds an entry or a candidacy, and must therefore end soon after its client's host. */
    static void startHolding(final Exchange exchange)
    {
        if (!exchange.isEnded())
        {
            UserTimeout.set(exchange.channel(), HOLDER_TIMEOUT_MS);
            start(exchange, HOLDER_HEARTBEAT_INTERVAL_S);
        }
    }

    private static void start(final Exchange exchange, final int heartbeatIntervalS)
    {
        exchange.disableKeepAlive();
        exchange.headers().set("x-accel-buffering", "no"); // This keeps nginx from delaying the events.
        exchange.start(HttpResponseStatus.OK, Exchange.EVENTS);
        exchange.onAbort(problem ->
        {
            exchange.write(event("problem", problem.json()));
            exchange.finish();
        });
        final Future<?> heartbeats = exchange.channel().eventLoop().scheduleWithFixedDelay(
            () -> sendHeartbeat(exchange), heartbeatIntervalS, heartbeatIntervalS, TimeUnit.SECONDS);
        exchange.onEnd(() -> heartbeats.cancel(false));
    }

    private static void sendHeartbeat(final Exchange exchange)
    {
        if (exchange.isWritable())
        {
            exchange.write(HEARTBEAT);
            exchange.flush();
        }
    }

    /** Sends an event of a kind that is rare and cannot be skipped. Disconnects a client that has stopped reading. */
    static void send(final Exchange exchange, final String name, final String json)
    {
        exchange.write(event(name, json));
        exchange.flush();
        if (exchange.channel().bytesBeforeWritable() > MAX_UNREAD_LENGTH)
        {
            exchange.abort();
        }
    }
}
