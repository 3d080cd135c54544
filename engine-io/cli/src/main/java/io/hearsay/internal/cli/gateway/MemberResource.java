package io.hearsay.internal.cli.gateway;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.Subscription;
import io.hearsay.internal.cli.json.JsonLines;
import io.netty.handler.codec.http.HttpMethod;
import org.jspecify.annotations.NullMarked;

/** Serves <code>/v1/members</code>. Thread-safe. */
@NullMarked
final class MemberResource
{
    private final Hearsay node;

    MemberResource(final Hearsay node)
    {
        this.node = node;
    }

    List<Route> routes()
    {
        return List.of(Route.of(HttpMethod.GET, "/v1/members", this::get, "watch"));
    }

    private void get(final Request request, final Exchange exchange)
    {
        if (request.flag("watch"))
        {
            final Subscription subscription = node.onMember((event, member) -> exchange.execute(() ->
                EventStream.send(exchange, event.name().toLowerCase(Locale.ROOT), json(member))));
            exchange.onEnd(subscription::close);
            EventStream.start(exchange);
            return;
        }

        final List<Member> members = node.members();
        if (members.isEmpty())
        {
            throw new Problem(Problem.Type.NOT_SYNCED, "The gateway has lost the engine to which it was attached.");
        }
        JsonList.send(exchange, members.stream().map(MemberResource::json).iterator());
    }

    private static String json(final Member member)
    {
        return JsonLines.object(
            "id", HexFormat.of().toHexDigits(member.nodeId()),
            "name", member.name(),
            "state", member.state().name().toLowerCase(Locale.ROOT),
            "address", member.address(),
            "zone", member.zone(),
            "version", member.version(),
            "tags", member.tags(),
            "startedMs", member.startedAt().toEpochMilli(),
            "identity", member.identity());
    }
}
