package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.TableClock;
import io.hearsay.internal.core.table.TableReplica;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.formats.GoldenFiles;
import io.hearsay.internal.host.Disk;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Compares the format of <code>table.dat</code> with a golden file that contains one entry. */
class TableFileGoldenTest
{
    private static final String FORMAT = "table";
    private static final int TABLE_LENGTH = 64 * 1024;
    private static final int RESERVED_OFFSET = 16;
    private static final long NOW_US = 1_700_000_000_000_000L;

    @TempDir
    Path directory;

    private final UnsafeBuffer entry = new UnsafeBuffer(new byte[64]);
    private final int valueOffset =
        EntryFlyweight.put(entry, 0, 0, "limits".getBytes(US_ASCII), new UnsafeBuffer("EUR".getBytes(US_ASCII)), 0, 3);

    @BeforeEach
    void requireByteOrder()
    {
        assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN, "The expected bytes are little-endian.");
    }

    @Test
    void shouldWriteGoldenFile() throws IOException
    {
        final int length = valueOffset + entry.putStringWithoutLengthAscii(valueOffset, "100");
        try (TableFile file = TableFile.create(Disk.REAL, directory, TABLE_LENGTH, 1))
        {
            final TableReplica replica = replicaOf(file);
            EntryFlyweight.stamp(entry, 0, NOW_US, 42, 1);
            replica.apply(entry, 0, length, NOW_US);
        }

        GoldenFiles.check(FORMAT, GoldenFiles.filesOf(directory));
    }

    @ParameterizedTest
    @ValueSource(bytes = {0, -1})
    void shouldReadGoldenFileWithAnyReservedBytes(final byte reserved) throws IOException
    {
        final Path path = directory.resolve(TableFile.FILE_NAME);
        Files.createFile(path, MappedFiles.ownerOnly(path, "rw-------"));
        final byte[] bytes = GoldenFiles.read(FORMAT).get(TableFile.FILE_NAME);
        Arrays.fill(bytes, RESERVED_OFFSET, PageAlignment.PAGE_SIZE, reserved);
        Files.write(path, bytes);
        try (TableFile file = TableFile.openReadOnly(directory))
        {
            final UnsafeBuffer value = new UnsafeBuffer(new byte[8]);
            final int length = file.newReader().get(entry, 0, value, 0);
            assertEquals("100", value.getStringWithoutLengthAscii(0, length));
        }
    }

    private static TableReplica replicaOf(final TableFile file)
    {
        return new TableReplica(
            file.tableLength(), file, new TableClock(0, NOW_US), new WorkBudget(), TestCounters.create().tableRows());
    }
}
