package io.hearsay.system.swarm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.hearsay.system.check.ClientHistory;
import io.hearsay.system.check.History;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Subscriber;

/** The gaps, failures and traffic of a number of runs, as counts by name. */
final class Totals
{
    private static final long SLOW_NS = TimeUnit.SECONDS.toNanos(1);

    private final Map<String, Long> counts = new TreeMap<>();

    static Totals of(final History history, final long datagrams)
    {
        final Totals totals = new Totals();
        totals.add("datagrams", datagrams);
        history.clients.forEach(client -> client.events(ClientHistory.Kind.values())
            .forEach(event -> totals.add("client events: " + event.kind(), 1)));
        totals.add("faults injected", history.faults.count());
        history.excuseCounts().forEach(totals::add);
        totals.add("one-way messages", history.oneWayMessages.size());
        totals.add("operations", history.operations.size());
        totals.add("operations confirmed after more than 1 s", history.operations.stream()
            .filter(operation -> operation.isConfirmed() && operation.period().lengthNs() > SLOW_NS).count());
        List.of("duplicates", "failed futures", "gaps").forEach(name -> totals.add(name, 0));
        history.operations.stream().map(Operation::failure).filter(Objects::nonNull).forEach(failure ->
        {
            totals.add("failed futures", 1);
            totals.add("failed futures: " + failure.getClass().getSimpleName(), 1);
        });
        for (final Subscriber subscriber : history.subscribers())
        {
            totals.add("gaps", subscriber.gaps().size());
            subscriber.gaps().forEach(gap -> totals.add("gaps: " + gap.cause(), 1));
            totals.add("duplicates", subscriber.duplicateCount());
        }
        for (final NodeHistory node : history.nodes)
        {
            totals.add("cache clears", node.cacheClears.size());
            totals.add("stream records checked", node.stream.size());
            totals.add("warnings", node.errors.size());
            totals.add("one-way messages: loss reports", node.oneWayLossReports.size());
        }
        return totals;
    }

    /** Reads the output of {@link #toString()}. Other lines are ignored. */
    static Totals parse(final String text)
    {
        final Totals totals = new Totals();
        final String plain = text.replaceAll("\\e\\[\\d*m", ""); // Maven writes color codes even in batch mode.
        Pattern.compile("(?m)^  (\\S.*?) {2,}([\\d,]+)$").matcher(plain).results()
            .forEach(row -> totals.add(row.group(1), Long.parseLong(row.group(2).replace(",", ""))));
        return totals;
    }

    /** Adds these totals to those in a file, which need not exist. */
    void addTo(final Path file) throws IOException
    {
        synchronized (Totals.class)
        {
            final Totals sum = parse(Files.exists(file) ? Files.readString(file) : "");
            sum.addAll(this);
            Files.writeString(file, sum.toString());
        }
    }

    void add(final String name, final long count)
    {
        counts.merge(name, count, Long::sum);
    }

    void addAll(final Totals other)
    {
        other.counts.forEach(this::add);
    }

    /** Returns a table with a row for each count that either side has. */
    String compareWith(final Totals baseline, final String baselineName)
    {
        final Set<String> names = new TreeSet<>(counts.keySet());
        names.addAll(baseline.counts.keySet());
        final StringBuilder table = new StringBuilder(
            String.format(Locale.ROOT, "  %-56s  %13s  %13s  %8s%n", "", baselineName, "working tree", "change"));
        for (final String name : names)
        {
            final long before = baseline.counts.getOrDefault(name, 0L);
            final long after = counts.getOrDefault(name, 0L);
            final String change;
            if (before == after)
            {
                change = "";
            }
            else if (before == 0)
            {
                change = "new";
            }
            else
            {
                change = String.format(Locale.ROOT, "%+.1f%%", 100.0 * (after - before) / before);
            }
            table.append(String.format(Locale.ROOT, "  %-56s  %,13d  %,13d  %8s%n", name, before, after, change));
        }
        return table.toString();
    }

    @Override
    public String toString()
    {
        return counts.entrySet().stream()
            .map(row -> String.format(Locale.ROOT, "  %-56s  %,13d%n", row.getKey(), row.getValue()))
            .collect(Collectors.joining());
    }
}
