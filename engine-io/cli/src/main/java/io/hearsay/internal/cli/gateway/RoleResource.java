package io.hearsay.internal.cli.gateway;

import java.util.HexFormat;
import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.Role;
import io.hearsay.internal.cli.json.JsonLines;
import io.netty.handler.codec.http.HttpMethod;
import org.jspecify.annotations.NullMarked;

/** Serves <code>/v1/roles</code>. Each request is a separate candidate. Thread-safe. */
@NullMarked
final class RoleResource
{
    private final Hearsay node;

    RoleResource(final Hearsay node)
    {
        this.node = node;
    }

    List<Route> routes()
    {
        return List.of(Route.of(HttpMethod.POST, "/v1/roles/{role}", this::stand));
    }

    private void stand(final Request request, final Exchange exchange)
    {
        final Role role = node.role(request.name());
        exchange.onEnd(role::close);
        role.onChange(state -> exchange.execute(() -> EventStream.send(exchange, "state", json(state))));
        EventStream.startHolding(exchange);
    }

    private static String json(final Role.State state)
    {
        return JsonLines.object(
            "held", state.isHeld(),
            "term", state.term(),
            "holder", state.holder().map(Member::name).orElse(null),
            "holderId", state.holder().map(member -> HexFormat.of().toHexDigits(member.nodeId())).orElse(null));
    }
}
