package io.hearsay.internal.status;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableIterator;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.shm.TableFile;

/**
 * The sizes of an engine's replicated tables.
 *
 * @param tables the listed tables, sorted by name.
 * @param unlistedKeyCount the number of keys in the tables that exceeded the limit of the list.
 * @param isComplete whether the node has finished its initial sync.
 */
public record TableSizes(List<Size> tables, long unlistedKeyCount, boolean isComplete)
{
    /** The number of keys in a table, and the bytes of the tables' capacity that their entries occupy. */
    public record Size(String name, long keyCount, long length)
    {
        private Size plus(final Size other)
        {
            return new Size(name, keyCount + other.keyCount, length + other.length);
        }
    }

    /**
     * Scans all entries in an engine's table file, without involving the engine.
     *
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public static TableSizes read(final Path directory, final int maxTables) throws IOException
    {
        final Map<String, Size> sizes = new TreeMap<>();
        long unlistedKeyCount = 0;
        try (TableFile file = TableFile.openReadOnly(directory))
        {
            final TableReader reader = file.newReader();
            final boolean isComplete = reader.isComplete();
            for (final TableIterator entries = new TableIterator(reader, null); entries.next();)
            {
                final String name = entries.buffer().getStringWithoutLengthUtf8(
                    entries.offset() + EntryFlyweight.HEADER_LENGTH,
                    EntryFlyweight.nameLength(entries.buffer(), entries.offset()));
                if (sizes.size() >= maxTables && !sizes.containsKey(name))
                {
                    unlistedKeyCount++;
                }
                else if (!name.isEmpty())
                {
                    sizes.merge(name, new Size(name, 1, TableReader.storedLength(entries.length())), Size::plus);
                }
            }
            return new TableSizes(List.copyOf(sizes.values()), unlistedKeyCount, isComplete);
        }
    }
}
