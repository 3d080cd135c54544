package io.hearsay.internal.cli.gateway;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.hearsay.Codec;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.jspecify.annotations.NullMarked;

/** Serves <code>/v1/endpoints</code>. Thread-safe. */
@NullMarked
final class EndpointResource
{
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(5);

    private final Hearsay node;

    EndpointResource(final Hearsay node)
    {
        this.node = node;
    }

    List<Route> routes()
    {
        return List.of(Route.of(HttpMethod.POST, "/v1/endpoints/{endpoint}", this::send, "timeout", "member", "header")
            .withBody(TopicResource.MAX_MESSAGE_LENGTH));
    }

    private void send(final Request request, final Exchange exchange)
    {
        final Endpoint<byte[], byte[]> endpoint = node.endpoint(request.name(), Codec.bytes(), Codec.bytes());
        final Duration timeout = Objects.requireNonNullElse(request.duration("timeout"), DEFAULT_TIMEOUT);
        if (timeout.compareTo(MAX_TIMEOUT) > 0)
        {
            throw Problem.invalid("The timeout may be at most " + MAX_TIMEOUT.toMinutes() + "m.");
        }

        final Map<String, String> headers = request.messageHeaders();
        final String name = request.text("member");
        final byte[] body = exchange.body().take();
        exchange.await(
            Exchange.WORKERS,
            () -> Problem.translateTooLong(() -> name == null ?
                endpoint.requestAny(body, headers, timeout) : endpoint.request(member(name), body, headers, timeout)),
            response -> exchange.respond(HttpResponseStatus.OK, Exchange.BYTES, response));
    }

    private Member member(final String name)
    {
        return node.member(name).orElseThrow(() ->
            new Problem(Problem.Type.NO_RESPONDER, "No live member has the name \"" + name + "\"."));
    }
}
