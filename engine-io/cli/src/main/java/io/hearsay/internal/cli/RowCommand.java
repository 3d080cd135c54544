package io.hearsay.internal.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.StatusRow;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists of peers, origins and clients: the columns that matter for a person, all counters for a program. */
final class RowCommand
{
    private RowCommand()
    {
    }

    @Command(
        name = "peers",
        mixinStandardHelpOptions = true,
        description = {
            "List the peers of an engine: addresses and the nodes behind them.",
            "live: heard from, and not silent since. heard: time since its last packet. rtt: smallest recent round " +
                "trip. path: longest datagram in bytes that reaches it unfragmented. new: messages accepted from it. " +
                "late: pushes that it did not acknowledge in time.",
            "--json has all counters. The engine may be running or dead."})
    static final class Peers implements Callable<Integer>
    {
        @Mixin
        private StatusView view;

        @Override
        public Integer call() throws IOException
        {
            return show(view, CounterScope.PEER);
        }
    }

    @Command(
        name = "origins",
        mixinStandardHelpOptions = true,
        description = {
            "List the nodes whose messages an engine knows.",
            "contiguous: sequence up to which nothing is missing. missing: being requested. retained: still in the " +
                "log. lost: held by no node. hot: being spread. heard: time since its last message or mention.",
            "--json has all counters. The engine may be running or dead."})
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
            "in use: share of its publication ring, and of its delivery ring. lag: bytes of the log not yet in its " +
                "delivery ring. stalled: time for which the log has been waiting for it.",
            "--json has all counters. The engine may be running or dead."})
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
        return view.show((status, isJson) -> lines(scope, status.rows(scope), System.currentTimeMillis(), isJson));
    }

    static List<String> lines(
        final CounterScope scope, final List<StatusRow> rows, final long nowMs, final boolean isJson)
    {
        if (isJson)
        {
            return rows.stream().map(row -> json(scope, row)).toList();
        }

        final Table<StatusRow> table = switch (scope)
        {
            case PEER -> peers(nowMs);
            case ORIGIN -> origins(nowMs);
            default -> clients();
        };
        final Comparator<StatusRow> order = scope == CounterScope.PEER ?
            Comparator.comparing(StatusRow::label) : (a, b) -> Long.compareUnsigned(a.key(), b.key());
        final List<String> lines = new ArrayList<>(List.of(""));
        lines.addAll(table.lines(rows.stream().sorted(order).toList()));
        return lines;
    }

    private static Table<StatusRow> peers(final long nowMs)
    {
        return new Table<StatusRow>()
            .text("node", row -> row.key() == 0 ? "(not met yet)" : Amounts.nodeId(row.key()))
            .text("address", StatusRow::label)
            .text("live", yesOrNo(CounterDescriptor.PEER_LIVE))
            .number("heard", ago(CounterDescriptor.PEER_LAST_SEEN, nowMs))
            .number("rtt", row -> unlessZero(
                TimeUnit.NANOSECONDS.toMicros(row.get(CounterDescriptor.PEER_RTT)), Amounts::time))
            .number("path", row -> unlessZero(row.get(CounterDescriptor.PEER_PATH_MTU), Long::toString))
            .number("new", brief(CounterDescriptor.PEER_MESSAGES_NEW))
            .number("late", brief(CounterDescriptor.PEER_ACK_TIMEOUTS));
    }

    private static Table<StatusRow> origins(final long nowMs)
    {
        return new Table<StatusRow>()
            .text("origin", row -> Amounts.nodeId(row.key()))
            .text("", StatusRow::label)
            .number("contiguous", row -> row.get(CounterDescriptor.ORIGIN_CONTIGUOUS))
            .number("missing", brief(CounterDescriptor.ORIGIN_MISSING))
            .number("retained", brief(CounterDescriptor.ORIGIN_RETAINED))
            .number("lost", brief(CounterDescriptor.ORIGIN_LOST))
            .text("hot", yesOrNo(CounterDescriptor.ORIGIN_HOT))
            .number("heard", ago(CounterDescriptor.ORIGIN_LAST_SEEN, nowMs));
    }

    private static Table<StatusRow> clients()
    {
        return new Table<StatusRow>()
            .number("id", StatusRow::key)
            .text("process", StatusRow::label)
            .number("published", brief(CounterDescriptor.CLIENT_PUBLISHED))
            .number("in use", row -> Amounts.percent(
                row.get(CounterDescriptor.CLIENT_PUBLICATION_USED),
                row.get(CounterDescriptor.CLIENT_PUBLICATION_LENGTH)))
            .number("delivered", brief(CounterDescriptor.CLIENT_DELIVERED))
            .number("in use", row -> Amounts.percent(
                row.get(CounterDescriptor.CLIENT_DELIVERY_USED), row.get(CounterDescriptor.CLIENT_DELIVERY_LENGTH)))
            .number("lag", brief(CounterDescriptor.CLIENT_LAG))
            .number("dropped", brief(CounterDescriptor.CLIENT_DROPPED))
            .number("stalled", row -> unlessZero(
                TimeUnit.NANOSECONDS.toMillis(row.get(CounterDescriptor.CLIENT_STALLED)), Amounts::duration));
    }

    private static Function<StatusRow, String> brief(final CounterDescriptor descriptor)
    {
        return row -> Amounts.brief(row.get(descriptor));
    }

    private static Function<StatusRow, String> yesOrNo(final CounterDescriptor descriptor)
    {
        return row -> row.is(descriptor) ? "yes" : "no";
    }

    private static String unlessZero(final long value, final LongFunction<String> format)
    {
        return value == 0 ? "-" : format.apply(value);
    }

    private static Function<StatusRow, String> ago(final CounterDescriptor descriptor, final long nowMs)
    {
        return row -> row.is(descriptor) ? Amounts.duration(nowMs - row.get(descriptor)) : "never";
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
        return Json.object(fields);
    }
}
