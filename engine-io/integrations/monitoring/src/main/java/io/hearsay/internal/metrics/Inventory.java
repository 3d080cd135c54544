package io.hearsay.internal.metrics;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

import io.hearsay.internal.core.counters.Condition;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.HealthLine;
import io.hearsay.internal.status.MemberReadiness;
import io.hearsay.internal.status.MemberStatus;

/**
 * Lists the conditions, members, topics and tables for the status page. They are not metrics, because each name would
 * create a time series. The format is private to the page. Each line consists of tab-separated fields:
 * <pre>
 * summary         text
 * condition       level  code  start (ms)  text
 * member          id  readiness  last seen (ms)  name  zone  address  unreachable members  version  tags  endpoints
 *                 cluster
 * topic           number  messages  last seen (ms)  name
 * topic-messages  messages of all topics
 * table           name, which is empty for the remaining tables  keys  bytes  writes
 * </pre>
 */
final class Inventory
{
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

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
