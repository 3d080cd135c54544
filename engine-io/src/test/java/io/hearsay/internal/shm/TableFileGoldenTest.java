package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.core.table.TableStore;
import io.hearsay.internal.formats.GoldenFiles;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Compares the format of <code>table.dat</code> with a golden file that contains one entry. */
class TableFileGoldenTest
{
    private static final String FORMAT = "table";
    private static final int TABLE_LENGTH = 64 * 1024;
    private static final long NOW_US = 1_700_000_000_000_000L;

    @TempDir
    Path directory;

    private final UnsafeBuffer entry = new UnsafeBuffer(new byte[64]);
    private final int valueOffset =
        EntryFlyweight.put(entry, 0, 0, "limits".getBytes(US_ASCII), new UnsafeBuffer("EUR".getBytes(US_ASCII)), 0, 3);

    @BeforeEach
    void requireByteOrder()
    {
        assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN);
    }

    @Test
    void shouldWriteGoldenFile() throws IOException
    {
        final EngineCounters counters = newCounters();
        final int length = valueOffset + entry.putStringWithoutLengthAscii(valueOffset, "100");
        try (TableFile file = TableFile.open(directory, TABLE_LENGTH, counters, LangUtil::rethrowUnchecked))
        {
            final TableStore store = new TableStore(TABLE_LENGTH, file.memory(), counters, LangUtil::rethrowUnchecked);
            EntryFlyweight.stamp(entry, 0, NOW_US, 42);
            store.apply(entry, 0, length, NOW_US);
            // Exclude the metadata and the index, which depend on a random hash seed and are rebuilt at startup.
            final int logEnd = TABLE_LENGTH + MessageLog.TRAILER_LENGTH;
            file.memory().setMemory(logEnd, file.memory().capacity() - logEnd, (byte)0);
        }

        GoldenFiles.check(FORMAT, GoldenFiles.filesOf(directory));
    }

    @Test
    void shouldRecoverGoldenFile() throws IOException
    {
        final Path path = directory.resolve(TableFile.FILE_NAME);
        Files.createFile(path, MappedFiles.ownerOnly(path, "rw-------"));
        Files.write(path, GoldenFiles.read(FORMAT).get(TableFile.FILE_NAME));
        final EngineCounters counters = newCounters();
        try (TableFile file = TableFile.open(directory, TABLE_LENGTH, counters, LangUtil::rethrowUnchecked))
        {
            final TableStore store = new TableStore(TABLE_LENGTH, file.memory(), counters, LangUtil::rethrowUnchecked);
            final UnsafeBuffer value = new UnsafeBuffer(new byte[8]);
            final int length = new TableReader(store.memory(), file.tableLength()).get(entry, 0, value, 0);
            assertEquals("100", value.getStringWithoutLengthAscii(0, length));
        }
    }

    private static EngineCounters newCounters()
    {
        final int count = CounterDescriptor.values().length;
        return new EngineCounters(new CountersManager(
            new UnsafeBuffer(ByteBuffer.allocateDirect(count * CountersManager.METADATA_LENGTH)),
            new UnsafeBuffer(ByteBuffer.allocateDirect(count * CountersManager.COUNTER_LENGTH))));
    }
}
