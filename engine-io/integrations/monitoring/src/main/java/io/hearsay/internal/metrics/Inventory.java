package io.hearsay.internal.metrics;

import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.status.Amounts;
import io.hearsay.internal.status.EngineStatus;
import io.hearsay.internal.status.TableSizes;

/**
 * Lists the members, topics and tables for the status page. They are not metrics, because each name would create a time
 * series. The format is private to the page. Each line consists of tab-separated fields:
 * <pre>
 * member           id  state  last seen (ms)  name  zone  address  unreachable members  version  tags  endpoints
 *                  cluster
 * topic            number  messages  last seen (ms)  name
 * table            name  keys  bytes
 * unlisted-tables  keys
 * table-error      message
 * </pre>
 * This class is thread-safe.
 */
final class Inventory
{
    static final int MAX_TABLES = 128;

    /** Measuring the tables takes a scan of all entries, so requests within this interval share one result. */
    static final long TABLE_SCAN_INTERVAL_MS = 5_000;

    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");

    private final Path directory;
    private String tables;
    private long scanMs;

    Inventory(final Path directory)
    {
        this.directory = directory;
    }

    /** Returns the lines, or an empty string if the directory contains no engine. */
    String text(final long nowMs)
    {
        // Scan the tables first, so that the topic counts are current when the page receives them.
        final StringBuilder text = new StringBuilder(tables(nowMs));
        try (EngineStatus status = EngineStatus.open(directory))
        {
            status.members().forEach(member -> append(
                text, "member", Amounts.nodeId(member.nodeId()), member.state(), member.lastSeenMs(),
                member.entry().name(), member.entry().get(MemberEntry.ZONE), member.entry().get(MemberEntry.ADDRESS),
                String.join(", ", member.entry().unreachable()), member.entry().get(MemberEntry.VERSION),
                member.entry().get(MemberEntry.TAGS), member.entry().get(MemberEntry.ENDPOINTS),
                member.entry().get(MemberEntry.CLUSTER)));
            status.topics().forEach(topic ->
                append(text, "topic", topic.number(), topic.messageCount(), topic.lastSeenMs(), topic.label()));
        }
        catch (final IOException ignore)
        {
            return "";
        }
        return text.toString();
    }

    private synchronized String tables(final long nowMs)
    {
        if (tables == null || Math.abs(nowMs - scanMs) >= TABLE_SCAN_INTERVAL_MS)
        {
            tables = scanTables();
            scanMs = nowMs;
        }
        return tables;
    }

    private String scanTables()
    {
        final StringBuilder text = new StringBuilder();
        try
        {
            final TableSizes sizes = TableSizes.read(directory, MAX_TABLES);
            sizes.tables().forEach(size -> append(text, "table", size.name(), size.keyCount(), size.length()));
            if (sizes.unlistedKeyCount() > 0)
            {
                append(text, "unlisted-tables", sizes.unlistedKeyCount());
            }
        }
        catch (final IOException | IllegalStateException ex)
        {
            append(text, "table-error", "Cannot read the table file: " + ex.getMessage());
        }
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
