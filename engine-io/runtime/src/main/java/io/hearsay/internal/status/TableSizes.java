package io.hearsay.internal.status;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.core.table.KeyPrefix;
import io.hearsay.internal.core.table.TableIterator;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.shm.TableFile;
import org.agrona.collections.MutableLong;

/**
 * The sizes of an engine's replicated tables.
 *
 * @param tables the listed tables, sorted by name.
 * @param unlistedKeyCount the number of keys in the tables that exceeded the limit of the list.
 * @param isComplete whether the node has finished its initial sync, and has had space for all entries.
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
        try (TableFile file = TableFile.openReadOnly(directory))
        {
            final TableReader reader = file.newReader();
            final boolean isComplete = reader.isComplete() && reader.hasAllKeys();
            final Map<String, Size> sizes = new TreeMap<>();
            final MutableLong unlistedKeyCount = new MutableLong();
            reader.forEachName(name ->
            {
                final Size size = measure(reader, name);
                if (sizes.size() >= maxTables)
                {
                    unlistedKeyCount.addAndGet(size.keyCount);
                }
                else if (name.length > 0 && size.keyCount > 0)
                {
                    sizes.merge(size.name, size, Size::plus);
                }
            });
            return new TableSizes(List.copyOf(sizes.values()), unlistedKeyCount.get(), isComplete);
        }
    }

    private static Size measure(final TableReader reader, final byte[] name)
    {
        long keyCount = 0;
        long length = 0;
        for (final TableIterator entries = new TableIterator(reader, new KeyPrefix(name)); entries.next();)
        {
            keyCount++;
            length += TableReader.storedLength(entries.length());
        }

        return new Size(new String(name, StandardCharsets.UTF_8), keyCount, length);
    }
}
