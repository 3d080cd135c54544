package io.hearsay.internal.cli.gateway;

import java.time.Duration;
import java.util.List;

import io.hearsay.Counters;
import io.hearsay.Hearsay;
import io.hearsay.internal.cli.json.JsonLines;
import io.netty.handler.codec.http.HttpMethod;
import org.jspecify.annotations.NullMarked;

/** Serves <code>/v1/counters</code>. Thread-safe. */
@NullMarked
final class CounterResource
{
    private static final String PATH = "/v1/counters/{counter}/{key}";

    private final Hearsay node;
    private final InitialSync sync;

    CounterResource(final Hearsay node, final InitialSync sync)
    {
        this.node = node;
        this.sync = sync;
    }

    List<Route> routes()
    {
        return List.of(
            Route.of(HttpMethod.GET, PATH, this::get, "window"),
            Route.of(HttpMethod.POST, PATH, this::add, "window", "delta"));
    }

    private void get(final Request request, final Exchange exchange)
    {
        final Counters counters = counters(request);
        sync.runAfter(exchange, () -> exchange.respond(JsonLines.object("total", counters.get(request.key()))));
    }

    private void add(final Request request, final Exchange exchange)
    {
        final Counters counters = counters(request);
        final long delta = request.number("delta", 1);
        sync.runAfter(exchange, () -> exchange.respond(JsonLines.object("total", counters.add(request.key(), delta))));
    }

    private Counters counters(final Request request)
    {
        final Duration window = request.duration("window");
        if (window == null)
        {
            throw Problem.invalid("The window is part of a counter's identity. Add it, for example as ?window=1m.");
        }
        return node.counters(request.name(), window);
    }
}
