package io.hearsay.internal.node.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

import io.hearsay.FileInfo;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.KeyPrefix;
import io.hearsay.internal.core.table.TableIterator;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.node.file.Catalog.Holder;
import io.hearsay.internal.shm.TableFile;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The members that have one version of a file, for the status page.
 *
 * @param holderIds the node IDs of the members that have the version.
 * @param missing   the members that are missing the version, which is empty unless it is the highest version.
 */
@NullMarked
public record FileStatus(String store, FileInfo file, List<Long> holderIds, List<Missing> missing)
{
    /** A member that is missing a version. The problem is empty while the member makes progress. */
    public record Missing(long nodeId, long receivedLength, String problem)
    {
    }

    /** Reads all stores from an engine's tables. The order is by store and name, with the highest version first. */
    public static List<FileStatus> read(final Path engineDirectory) throws IOException
    {
        try (TableFile file = TableFile.openReadOnly(engineDirectory))
        {
            return of(file.newReader());
        }
    }

    private static List<FileStatus> of(final TableReader reader)
    {
        final SortedSet<String> tables = new TreeSet<>();
        reader.forEachName(bytes ->
        {
            final String table = new String(bytes, StandardCharsets.UTF_8);
            if (table.startsWith(Catalog.PREFIX))
            {
                tables.add(table);
            }
        });
        final List<FileStatus> statuses = new ArrayList<>();
        for (final String table : tables)
        {
            final Catalog catalog = read(reader, table);
            final String store = table.substring(Catalog.PREFIX.length());
            catalog.manifests().stream().filter(manifest -> !manifest.isRemoval())
                .forEach(highest -> statuses.addAll(versions(store, catalog, highest)));
        }
        return statuses;
    }

    private static Catalog read(final TableReader reader, final String table)
    {
        final Catalog catalog = new Catalog();
        final KeyPrefix prefix = new KeyPrefix(table.getBytes(StandardCharsets.UTF_8));
        for (final TableIterator entries = new TableIterator(reader, prefix); entries.next();)
        {
            final DirectBuffer entry = entries.buffer();
            final int keyLength = EntryFlyweight.keyLength(entry, 0);
            final int valueOffset = EntryFlyweight.valueOffset(entry, 0);
            final byte[] value = new byte[entries.length() - valueOffset];
            entry.getBytes(valueOffset, value);
            catalog.apply(entry.getStringWithoutLengthUtf8(EntryFlyweight.keyEnd(entry, 0) - keyLength, keyLength),
                value, EntryFlyweight.writer(entry, 0), 0);
        }
        return catalog;
    }

    private static List<FileStatus> versions(final String store, final Catalog catalog, final Manifest highest)
    {
        final Map<String, FileStatus> versions = new TreeMap<>(Comparator.reverseOrder());
        final List<Missing> missing = new ArrayList<>();
        versions.put(highest.version(), new FileStatus(store, highest, new ArrayList<>(), missing));
        for (final Holder holder : catalog.holders())
        {
            final Holding holding = catalog.holding(holder, highest.name());
            final Manifest complete = holding.complete();
            if (complete != null && !holder.isGuest())
            {
                versions.computeIfAbsent(
                    complete.version(), _ -> new FileStatus(store, complete, new ArrayList<>(), List.of()))
                    .holderIds.add(holder.nodeId());
            }
            if (!holding.hasApplied(highest) && !holder.isGuest())
            {
                missing.add(
                    new Missing(holder.nodeId(), holding.receivedLengthOf(highest), holding.problemWith(highest)));
            }
        }
        return List.copyOf(versions.values());
    }
}
