package io.hearsay.internal.cli.gateway;

import java.util.Iterator;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import org.jspecify.annotations.NullMarked;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Sends a list as JSON lines, which it encodes only as fast as the client reads them. */
@NullMarked
final class JsonList
{
    private static final AsciiString TYPE = AsciiString.cached("application/x-ndjson");
    private static final int LINES_PER_TURN = 256;

    private JsonList()
    {
    }

    static void send(final Exchange exchange, final Iterator<String> lines)
    {
        exchange.start(HttpResponseStatus.OK, TYPE);
        exchange.onWritable(() -> sendSome(exchange, lines));
        sendSome(exchange, lines);
    }

    private static void sendSome(final Exchange exchange, final Iterator<String> lines)
    {
        for (int i = 0; i < LINES_PER_TURN && exchange.isWritable() && lines.hasNext(); i++)
        {
            exchange.write((lines.next() + "\n").getBytes(UTF_8));
        }
        if (exchange.isWritable() && lines.hasNext())
        {
            exchange.resumeLater();
        }
        else if (exchange.isWritable())
        {
            exchange.finish();
        }
    }
}
