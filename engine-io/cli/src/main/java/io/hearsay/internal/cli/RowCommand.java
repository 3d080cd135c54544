package io.hearsay.internal.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;

import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.StatusRow;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * Implements the <code>peers</code>, <code>origins</code> and <code>clients</code> commands. The text output shows
 * selected counters, and the JSON output contains all counters.
 */
final class RowCommand
{
    private RowCommand()
    {
    }

    @Command(
        name = "peers",
        mixinStandardHelpOptions = true,
        description = {
            "List the peers of an engine with their RTT and path MTU.",
            "live: whether the peer responds.",
            "rtt: recent minimum round-trip time.",
            "mtu: largest UDP payload that reaches the peer, in bytes.",
            "lag: local broadcasts that the peer has not acknowledged.",
            "The conditions at the top name a member that limits publishing.",
            "Use --json for all counters. This command also works after a crash."})
    static final class Peers implements Callable<Integer>
    {
        @Mixin
        private StatusView view;

        @Override
        public Integer call() throws IOException
        {
            return show(view.withHealth(), CounterScope.PEER);
        }
    }

    @Command(
        name = "origins",
        mixinStandardHelpOptions = true,
        description = {
            "Show the receive progress for each publishing node (origin).",
            "stream: local (broadcasts from this node), remote (broadcasts from the listed node), inbound " +
                "(point-to-point messages from the listed node) or outbound (point-to-point messages to the listed " +
                "node). Each stream is numbered from 1.",
            "contiguous: sequence number up to which no message is missing.",
            "missing: messages that are being requested.",
            "lost: messages that no peer supplied.",
            "Use --json for all counters. This command also works after a crash."})
    static final class Origins implements Callable<Integer>
    {
        @Mixin
        private StatusView view;

        @Override
        public Integer call() throws IOException
        {
            return show(view, CounterScope.ORIGIN);
        }
    }

    @Command(
        name = "clients",
        mixinStandardHelpOptions = true,
        description = {
            "List the clients that are attached to an engine.",
            "lag: bytes in the log that have not been delivered to the client.",
            "stalled: time for which the client has been blocking the log.",
            "Use --json for all counters. This command also works after a crash."})
    static final class Clients implements Callable<Integer>
    {
        @Mixin
        private StatusView view;

        @Override
        public Integer call() throws IOException
        {
            return show(view, CounterScope.CLIENT);
        }
    }

    private static int show(final StatusView view, final CounterScope scope) throws IOException
    {
        return view.show((status, isJson) ->
        {
            final Map<Long, String> names = new HashMap<>();
            status.members().forEach(member -> names.put(member.nodeId(), member.entry().name()));
            return lines(scope, status.rows(scope), names, isJson);
        });
    }

    static List<String> lines(
        final CounterScope scope, final List<StatusRow> rows, final Map<Long, String> names, final boolean isJson)
    {
        if (isJson)
        {
            return rows.stream().map(row -> json(scope, row)).toList();
        }

        final ReportTable<StatusRow> table = switch (scope)
        {
            case PEER -> peers(names);
            case ORIGIN -> origins();
            default -> clients();
        };
        final Comparator<StatusRow> order = scope == CounterScope.PEER ?
            Comparator.comparing(StatusRow::label) : (a, b) -> Long.compareUnsigned(a.key(), b.key());
        final List<String> lines = new ArrayList<>(List.of(""));
        lines.addAll(table.lines(rows.stream().sorted(order).toList()));
        return lines;
    }

    private static ReportTable<StatusRow> peers(final Map<Long, String> names)
    {
        return new ReportTable<StatusRow>()
            .text("node", row -> row.key() == 0 ? "(unknown)" : Amounts.nodeId(row.key()))
            .freeText("name", row -> SafeText.line(names.getOrDefault(row.key(), "")))
            .text("address", StatusRow::label)
            .text("live", row -> row.is(CounterDescriptor.PEER_LIVE) ? "yes" : "no")
            .number("rtt", row -> unlessZero(
                TimeUnit.NANOSECONDS.toMicros(row.get(CounterDescriptor.PEER_RTT)), Amounts::time))
            .number("mtu", row -> unlessZero(row.get(CounterDescriptor.PEER_PATH_MTU), Long::toString))
            .number("lag", counter(CounterDescriptor.PEER_LAG));
    }

    private static ReportTable<StatusRow> origins()
    {
        return new ReportTable<StatusRow>()
            .text("origin", row -> Amounts.nodeId(row.key()))
            .text("stream", row -> row.label().isEmpty() ? "remote" : row.label())
            .number("contiguous", counter(CounterDescriptor.ORIGIN_CONTIGUOUS))
            .number("missing", counter(CounterDescriptor.ORIGIN_MISSING))
            .number("lost", counter(CounterDescriptor.ORIGIN_LOST));
    }

    private static ReportTable<StatusRow> clients()
    {
        return new ReportTable<StatusRow>()
            .number("id", StatusRow::key)
            .text("process", StatusRow::label)
            .number("delivered", counter(CounterDescriptor.CLIENT_DELIVERED))
            .number("lag", counter(CounterDescriptor.CLIENT_LAG))
            .number("stalled", row -> unlessZero(
                TimeUnit.NANOSECONDS.toMillis(row.get(CounterDescriptor.CLIENT_STALLED)), Amounts::duration));
    }

    private static Function<StatusRow, Long> counter(final CounterDescriptor descriptor)
    {
        return row -> row.get(descriptor);
    }

    private static String unlessZero(final long value, final LongFunction<String> format)
    {
        return value == 0 ? "-" : format.apply(value);
    }

    private static String json(final CounterScope scope, final StatusRow row)
    {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(
            scope.name().toLowerCase(Locale.ROOT),
            scope == CounterScope.CLIENT ? (Object)row.key() : Amounts.nodeId(row.key()));
        fields.put("label", row.label());
        row.values().forEach((descriptor, value) ->
            fields.put(descriptor.label(), descriptor.unit().equals("boolean") ? (Object)(value != 0) : value));
        return JsonLines.object(fields);
    }
}
