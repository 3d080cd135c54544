package io.hearsay.internal.metrics;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.hearsay.FileInfo;
import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.node.file.FileStatus;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.HealthLine;
import io.hearsay.internal.status.MemberReadiness;
import io.hearsay.internal.status.MemberStatus;
import io.hearsay.internal.status.RoleHolders;

/**
 * Lists the conditions, members, topics, tables, files and roles for the status page. They are not metrics, because
 * each name would create a time series. The format is private to the page. Each line consists of tab-separated fields:
 * <pre>
 * summary         text
 * condition       level  code  start (ms)  text
 * member          id  readiness  last seen (ms)  name  zone  address  unreachable members  version  tags  endpoints
 *                 cluster
 * topic           number  messages  last seen (ms)  name
 * topic-messages  messages of all topics
 * table           name, which is empty for the remaining tables  keys  bytes  writes
 * file            store  name  version  written (ms)  bytes  members that have it  members that are missing it
 *                 problem of one of those members
 * role            name  holder  term
 * </pre>
 */
final class Inventory
{
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
    private static final int MAX_NAMES = 12;

    private Inventory()
    {
    }

    static String of(final EngineStatus status, final long nowMs)
    {
        final StringBuilder text = new StringBuilder();
        final List<Condition> conditions = status.conditions();
        append(text, "summary", HealthLine.brief(conditions, status, nowMs));
        conditions.forEach(row -> append(text, "condition", row.level(), row.code(), row.sinceMs(), row.text()));
        final Function<MemberStatus, MemberReadiness> readiness = MemberReadiness.in(status);
        status.members().stream().sorted(Comparator.comparing(readiness)).forEach(member -> append(
            text, "member", Amounts.nodeId(member.nodeId()), readiness.apply(member).label(), member.lastSeenMs(),
            member.entry().name(), member.entry().get(MemberEntry.ZONE), member.entry().get(MemberEntry.ADDRESS),
            String.join(", ", member.entry().unreachable()), member.entry().get(MemberEntry.VERSION),
            member.entry().get(MemberEntry.TAGS), member.entry().get(MemberEntry.ENDPOINTS),
            member.entry().get(MemberEntry.CLUSTER)));
        append(text, "topic-messages", status.get(CounterDescriptor.TOPIC_MESSAGES));
        status.topics().forEach(topic ->
            append(text, "topic", topic.number(), topic.messageCount(), topic.lastSeenMs(), topic.label()));
        status.tables().forEach(table ->
            append(text, "table", table.name(), table.keyCount(), table.length(), table.writeCount()));
        return text.toString();
    }

    /** Lists the files and the roles, which are in the engine's tables rather than in its status. */
    static String ofTables(final Path directory, final EngineStatus status)
    {
        final Map<Long, String> names = new HashMap<>();
        status.members().forEach(member -> names.put(member.nodeId(), member.entry().name()));
        final LongFunction<String> nameOf = nodeId -> names.getOrDefault(nodeId, Amounts.nodeId(nodeId));
        final StringBuilder text = new StringBuilder();
        try
        {
            FileStatus.read(directory).forEach(version -> appendFile(text, version, nameOf));
            RoleHolders.read(directory).forEach((role, holder) ->
                append(text, "role", role, nameOf.apply(holder.nodeId()), holder.term()));
        }
        catch (final IOException | IllegalStateException _)
        {
            // The rest of the page is still useful while the tables cannot be read.
        }
        return text.toString();
    }

    private static void appendFile(final StringBuilder text, final FileStatus version, final LongFunction<String> names)
    {
        final FileInfo file = version.file();
        final Stream<String> missing = version.missing().stream().map(member ->
            names.apply(member.nodeId()) + " (" + 100 * member.receivedLength() / Math.max(1, file.length()) + "%)");
        append(text, "file", version.store(), file.name(), file.version(), file.writtenAt().toEpochMilli(),
            file.length(), join(version.holderIds().stream().map(names::apply)), join(missing),
            version.missing().stream().filter(member -> !member.problem().isEmpty()).findFirst()
            .map(member -> names.apply(member.nodeId()) + ": " + member.problem()).orElse(""));
    }

    private static String join(final Stream<String> names)
    {
        final List<String> all = names.sorted().toList();
        return all.size() <= MAX_NAMES ? String.join(", ", all) :
            String.join(", ", all.subList(0, MAX_NAMES)) + " and " + (all.size() - MAX_NAMES) + " more";
    }

    private static void append(final StringBuilder text, final String kind, final Object... fields)
    {
        text.append(kind);
        for (final Object field : fields)
        {
            text.append('\t').append(UNPRINTABLE.matcher(field.toString()).replaceAll("?"));
        }
        text.append('\n');
    }
}
