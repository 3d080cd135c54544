package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.hearsay.engine.EntryHeader;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.OfferResult;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.cli.json.JsonLineReader;
import io.hearsay.internal.cli.json.JsonLineReader.InvalidLineException;
import io.hearsay.internal.cli.json.JsonLines;
import io.hearsay.internal.client.table.ClientTable;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.status.TableSizes;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Writes and restores backups of tables. A backup has one JSON object for each entry:
 * <pre>
 * {"table":"sessions","key":"s1","value":"CJYB/w==","valueEncoding":"base64","expiresMs":1799409600000}
 * </pre>
 * The expiry is a point in time, so that a restored entry does not outlive the original.
 */
@NullMarked
final class TableBackup
{
    private static final List<String> FIELDS =
        List.of("table", "key", "keyEncoding", "value", "valueEncoding", "expiresMs");
    private static final long NO_EXPIRY = Long.MAX_VALUE;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    /** Is not a result of a write, because positions are positive and result codes are negative. */
    private static final long EXPIRED = 0;

    /** An entry of a backup, and the number of its line if it has been read from one. */
    record Entry(int line, String table, byte[] key, byte[] value, long expiresMs)
    {
    }

    private TableBackup()
    {
    }

    /** Lists the application's tables. Fails if the node may be missing any. */
    static List<String> tableNames(final GossipClient client, final Path directory) throws IOException
    {
        // The initial sync covers all tables, so the name does not matter.
        client.table("any").awaitInitialSync(TIMEOUT_NS, TimeUnit.NANOSECONDS);
        final TableSizes sizes = TableSizes.read(directory, Integer.MAX_VALUE);
        if (!sizes.isComplete())
        {
            throw new IllegalStateException("Nothing was exported, because this node may be missing entries. It " +
                "cannot reach its peers, or has no space for the entries. Export from another node.");
        }
        return sizes.tables().stream()
            .map(TableSizes.Size::name).filter(name -> !name.startsWith(TableLimits.RESERVED_PREFIX)).toList();
    }

    /** Prints a table's entries, except the ephemeral ones, in the order of their keys, and returns their number. */
    static int export(final GossipClient client, final String name, final PrintStream out)
    {
        final SharedTable table = client.table(name);
        table.awaitInitialSync(TIMEOUT_NS, TimeUnit.NANOSECONDS); // After a timeout, forEach throws.
        final List<Entry> entries = new ArrayList<>();
        table.forEach((buffer, keyAt, keyLength, valueAt, valueLength) ->
        {
            final EntryHeader header = table.header();
            if (!header.isEphemeral())
            {
                final long expiresMs = header.expiresAtUs() == EntryHeader.NO_EXPIRY ?
                    NO_EXPIRY : TimeUnit.MICROSECONDS.toMillis(header.expiresAtUs());
                entries.add(
                    new Entry(0, name, copy(buffer, keyAt, keyLength), copy(buffer, valueAt, valueLength), expiresMs));
            }
        });

        entries.sort(Comparator.comparing(Entry::key, Arrays::compareUnsigned));
        for (final Entry entry : entries)
        {
            final String line = entry.expiresMs == NO_EXPIRY ?
                JsonLines.object("table", name, "key", entry.key, "value", entry.value) :
                JsonLines.object("table", name, "key", entry.key, "value", entry.value, "expiresMs", entry.expiresMs);
            out.writeBytes((line + "\n").getBytes(UTF_8));
        }
        return entries.size();
    }

    private static byte[] copy(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }

    /**
     * Reads a whole backup.
     *
     * @param targetTable replaces the table of each line, unless it is null.
     */
    static List<Entry> read(final InputStream input, final @Nullable String targetTable) throws IOException
    {
        if (targetTable != null)
        {
            TableLimits.requireValidName(targetTable);
        }

        final List<Entry> entries = new ArrayList<>();
        final Map<String, String> targets = new HashMap<>();
        final JsonLineReader reader = new JsonLineReader(input, FIELDS);
        while (reader.next())
        {
            final String name = Objects.requireNonNullElse(reader.text("table"), "");
            if (name.isEmpty() && targetTable == null)
            {
                throw reader.invalid("It has no field \"table\". Add the field, or use --table.");
            }
            if (targets.putIfAbsent(name, Objects.requireNonNullElse(targetTable, name)) == null)
            {
                requireValidName(Objects.requireNonNullElse(targetTable, name), reader);
            }
            if (targetTable != null && targets.size() > 1)
            {
                throw reader.invalid("It belongs to another table than the first line, and --table would merge them.");
            }
            final Long expiresMs = reader.number("expiresMs");
            entries.add(new Entry(
                reader.line(), targets.getOrDefault(name, name), reader.bytes("key"), reader.bytes("value"),
                expiresMs == null ? NO_EXPIRY : expiresMs));
        }
        return entries;
    }

    private static void requireValidName(final String name, final JsonLineReader reader) throws InvalidLineException
    {
        try
        {
            TableLimits.requireValidName(name);
        }
        catch (final IllegalArgumentException ex)
        {
            throw reader.invalid(String.valueOf(ex.getMessage()));
        }
    }

    /**
     * Writes the entries that have not expired, waits until every live member has them, and returns a summary.
     *
     * @throws InvalidLineException if an entry is too long, in which case nothing has been written.
     * @throws IllegalStateException if a write is rejected or not confirmed.
     */
    static String restore(final GossipClient client, final List<Entry> entries) throws InvalidLineException
    {
        final Map<String, SharedTable> tables = new HashMap<>();
        for (final Entry entry : entries)
        {
            final ClientTable table = (ClientTable)tables.computeIfAbsent(entry.table, client::table);
            if (table.isTooLong(new UnsafeBuffer(entry.key), entry.value.length))
            {
                throw new InvalidLineException(entry.line, TableLimits.explain(entry.key.length, entry.value.length));
            }
        }

        final IdleStrategy idle = new BackoffIdleStrategy();
        long position = 0;
        int count = 0;
        for (final Entry entry : entries)
        {
            final long result = put(tables.computeIfAbsent(entry.table, client::table), entry, idle);
            if (result < 0)
            {
                throw new IllegalStateException("The import stopped at line " + entry.line + ", after " +
                    describe(count) + ", because " + OfferResult.of(result).explanation() +
                    ". It is safe to repeat the import.");
            }
            if (result != EXPIRED)
            {
                position = result;
                count++;
            }
        }

        if (count > 0)
        {
            awaitConfirmed(client, position);
        }
        final int expiredCount = entries.size() - count;
        return "Imported " + describe(count) + "." +
            (expiredCount == 0 ? "" : " Skipped " + describe(expiredCount) + " that had expired.");
    }

    /** Repeats a write during back pressure. Returns its result, or {@link #EXPIRED}. */
    private static long put(final SharedTable table, final Entry entry, final IdleStrategy idle)
    {
        final DirectBuffer key = new UnsafeBuffer(entry.key);
        final DirectBuffer value = new UnsafeBuffer(entry.value);
        final long startNs = System.nanoTime();
        idle.reset();
        while (true)
        {
            final long nowMs = System.currentTimeMillis();
            if (entry.expiresMs <= nowMs)
            {
                return EXPIRED;
            }
            final long result = entry.expiresMs == NO_EXPIRY ?
                table.put(key, 0, key.capacity(), value, 0, value.capacity()) :
                table.put(
                    key, 0, key.capacity(), value, 0, value.capacity(), entry.expiresMs - nowMs, TimeUnit.MILLISECONDS);
            if (result != GossipClient.BACK_PRESSURED || System.nanoTime() - startNs > TIMEOUT_NS)
            {
                return result;
            }
            idle.idle();
        }
    }

    private static void awaitConfirmed(final GossipClient client, final long position)
    {
        if (client.awaitConfirmed(position, TIMEOUT_NS, TimeUnit.NANOSECONDS) && client.unconfirmedPosition() == 0)
        {
            return;
        }

        final String shortfall = ClientConsole.explainTooFewMembers(client, client.unconfirmedPosition());
        throw new IllegalStateException("The import was not confirmed: " + (shortfall != null ? shortfall :
            "a table had no space for an entry, or a member did not acknowledge it. See 'hearsay errors'.") +
            " It is safe to repeat the import.");
    }

    private static String describe(final int count)
    {
        return count == 1 ? "1 entry" : count + " entries";
    }
}
