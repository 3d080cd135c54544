package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.core.testing.Seeded;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests recovery from torn writes and from corrupt, truncated or deleted files.
 */
@Timeout(120)
class RecoveryTest
{
    private static final int LAST_OF_THREE = 64 + 2 * 56;

    @TempDir
    Path parent;

    private JournalFixture fixture;

    @BeforeEach
    void start()
    {
        fixture = new JournalFixture(parent.resolve("journal"));
    }

    @AfterEach
    void stop()
    {
        fixture.close();
    }

    /** Writes a journal with three 56-byte records, closes it, and returns its end position. */
    private long writeThreeRecords()
    {
        fixture.open();
        fixture.append(2, 1, 1, 4);
        fixture.append(2, 2, 1, 4);
        final long position = fixture.append(2, 3, 1, 4);
        fixture.abandon();
        return position;
    }

    private void assertReported(final int count, final String... words)
    {
        assertEquals(count, fixture.errors.size(), () -> fixture.errors.toString());
        assertEquals(count, fixture.journal.damageCount());
        for (final String word : words)
        {
            assertTrue(
                fixture.errors.stream().allMatch(
                    ex -> ex instanceof Warning warning && warning.code() == Warning.Code.JOURNAL_DAMAGED &&
                    ex.getMessage().contains(word)),
                () -> word + " in " + fixture.errors);
        }
    }

    @Test
    void shouldDiscardTornRecordAndResume()
    {
        final long position = writeThreeRecords();
        for (final int length : new int[]{20, 28, 100, 8_000, RecordDescriptor.MAX_LENGTH})
        {
            JournalFixture.write(fixture.segment(0), position, (byte)length, (byte)(length >> 8), (byte)0, (byte)0);
            JournalFixture.write(fixture.segment(0), position + length - 2, (byte)1);
            fixture.open();
            assertEquals(position, fixture.journal.position());
            assertEquals(3, fixture.readAll().size());
            fixture.abandon();
        }
        JournalFixture.write(fixture.segment(0), position, new byte[5_000]); // A power failure can leave zeros.
        fixture.open();
        fixture.append(2, 4, 1, 0);
        assertEquals(List.of("2/1+1", "2/2+1", "2/3+1", "2/4+1"), fixture.readAll());
        assertReported(0);
    }

    @Test
    void shouldSkipRecordWithCrcMismatch()
    {
        final long position = writeThreeRecords();
        for (int offset = 64 + 56 + 4; offset < 64 + 56 + 56; offset++)
        {
            fixture.errors.clear();
            JournalFixture.flip(fixture.segment(0), offset);
            fixture.open();
            assertEquals("2:1-3", fixture.restored(), "offset " + offset);
            assertEquals(position, fixture.journal.position());
            assertEquals(List.of("2/1+1", "CORRUPT 120-176", "2/3+1"), fixture.readAll());
            assertReported(1, fixture.segment(0) + " at offset 120", "CRC");
            assertEquals(new TreeSet<>(List.of(1L, 3L)), fixture.readRange(2, 1, 10));
            fixture.abandon();
            JournalFixture.flip(fixture.segment(0), offset);
        }
    }

    @Test
    void shouldAppendAfterCorruptLastRecord()
    {
        final long position = writeThreeRecords();
        JournalFixture.flip(fixture.segment(0), LAST_OF_THREE + 30);
        fixture.open();
        assertEquals("2:1-2", fixture.restored());
        assertReported(1, "at offset " + LAST_OF_THREE);
        assertEquals(position + 56, fixture.append(2, 4, 1, 4));
        assertEquals(List.of("2/1+1", "2/2+1", "CORRUPT 176-232", "2/4+1"), fixture.readAll());
    }

    @Test
    void shouldSkipRestOfSegmentAfterInvalidLength()
    {
        writeThreeRecords();
        for (final byte[] length : new byte[][]{
            {1, 0, 0, 0}, {19, 0, 0, 0}, {-1, -1, -1, 127}, {0, 0, 0, -128}, {-1, -1, -1, -1}, {0, 0, 16, 0}})
        {
            fixture.errors.clear();
            final byte[] before = bytes(0, 120, 4);
            JournalFixture.write(fixture.segment(0), 120, length);
            fixture.open();
            assertEquals("2:1-1", fixture.restored());
            assertReported(1, "at offset 120", "rest of the segment is skipped");
            assertEquals((1 << 20) + 64, fixture.journal.position());
            fixture.append(2, 9, 1, 4);
            assertEquals(List.of("2/1+1", "CORRUPT 120-1048576", "2/9+1"), fixture.readAll());
            assertEquals(new TreeSet<>(List.of(1L, 9L)), fixture.readRange(2, 1, 10));
            fixture.abandon();
            // Undo the corruption, and delete the files that recovery created.
            JournalFixture.write(fixture.segment(0), 120, before);
            assertTrue(fixture.segment(1 << 20).toFile().delete());
            fixture.directory.resolve(SegmentDescriptor.indexName(0)).toFile().delete();
        }
    }

    private byte[] bytes(final long segment, final int offset, final int length)
    {
        try
        {
            return Arrays.copyOfRange(
                Files.readAllBytes(fixture.segment(segment)), offset, offset + length);
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    @Test
    void shouldNotOverwriteUnrecognizedData()
    {
        final long position = writeThreeRecords();
        JournalFixture.write(fixture.segment(0), 500_001, (byte)1);
        fixture.open();
        assertEquals("2:1-3", fixture.restored());
        assertReported(1, "at offset 500001", "after the last record");
        fixture.append(2, 4, 1, 4);
        assertEquals(List.of("2/1+1", "2/2+1", "2/3+1", "CORRUPT 232-1048576", "2/4+1"), fixture.readAll());
        assertEquals(1, bytes(0, 500_001, 1)[0]);
        assertEquals(0, bytes(0, (int)position, 1)[0]);
    }

    @Test
    void shouldReportATruncatedSegmentThatIsNotTheLast() throws IOException
    {
        fixture.open();
        fixture.fill(2, 1, 131);
        fixture.abandon();
        JournalFixture.truncate(fixture.segment(0), 64 + 8_056 + 100);
        Files.delete(fixture.directory.resolve(SegmentDescriptor.indexName(0)));

        fixture.open();

        assertReported(1, "The file is truncated");
        assertEquals(List.of("2/1+1", "CORRUPT 8120-1048576", "2/131+1"), fixture.readAll());
    }

    @Test
    void shouldStartNewSegmentAfterCorruptHeader()
    {
        for (final int cut : new int[]{-1, 63, 0})
        {
            writeThreeRecords();
            fixture.errors.clear();
            if (cut < 0)
            {
                JournalFixture.flip(fixture.segment(0), 20);
            }
            else
            {
                JournalFixture.truncate(fixture.segment(0), cut);
            }
            fixture.open();
            assertEquals("", fixture.restored());
            assertReported(1, fixture.segment(0).toString());
            fixture.append(2, 4, 1, 2);
            assertTrue(fixture.journal.position() > SegmentDescriptor.MAX_LENGTH);
            assertEquals(
                List.of("REMOVED 0-" + SegmentDescriptor.MAX_LENGTH, "2/4+1"), fixture.readAll());
            fixture.abandon();
            IoUtil.delete(fixture.directory.toFile(), false);
        }
    }

    @Test
    void shouldRebuildMissingOrCorruptIndexes() throws IOException
    {
        fixture.open();
        fixture.fill(2, 1, 600);
        final List<String> indexes = fixture.names(".index");
        assertEquals(4, indexes.size());
        for (int damaged = 0; damaged < 1 << 4; damaged += Seeded.count(5, 1))
        {
            for (int kind = 0; kind < 3; kind++)
            {
                fixture.abandon();
                fixture.errors.clear();
                for (int i = 0; i < 4; i++)
                {
                    if ((damaged & 1 << i) != 0)
                    {
                        damage(fixture.directory.resolve(indexes.get(i)), kind);
                    }
                }
                fixture.open();
                assertEquals(kind == 0 ? 0 : Integer.bitCount(damaged), fixture.journal.damageCount());
                fixture.errors.forEach(error -> assertTrue(error.toString().contains("rebuilds the index")));
                assertEquals("2:1-600", fixture.restored());
                assertEquals(1, fixture.journal.storedFrom(2));
                assertEquals(600, fixture.readRange(2, 1, 600).size());
                assertEquals(indexes, fixture.names(".index"));
            }
        }
    }

    private static void damage(final Path index, final int kind) throws IOException
    {
        switch (kind)
        {
            case 0 -> Files.delete(index);
            case 1 -> JournalFixture.flip(index, Files.size(index) / 2);
            default -> JournalFixture.truncate(index, Files.size(index) - 1);
        }
    }

    @Test
    void shouldRebuildHistoryFromOlderIndexAndLaterSegments() throws IOException
    {
        fixture.open(context -> context.retainedLength(5L << 20));
        fixture.fill(2, 1, 900);
        final List<String> indexes = fixture.names(".index");
        fixture.abandon();
        JournalFixture.flip(fixture.directory.resolve(indexes.get(indexes.size() - 1)), 60);
        fixture.open();
        assertEquals("2:1-900", fixture.restored());
        fixture.abandon();
        for (final String index : indexes)
        {
            Files.delete(fixture.directory.resolve(index));
        }
        fixture.open();
        assertEquals("2:1-900", fixture.restored());
        assertTrue(fixture.journal.storedFrom(2) > 1);
    }

    @Test
    void shouldReadPastZeroedSegment()
    {
        fixture.open();
        fixture.fill(2, 1, 300);
        fixture.abandon();
        JournalFixture.write(fixture.segment(1 << 20), 64, new byte[(1 << 20) - 64]);
        fixture.open();
        final List<String> found = fixture.readAll();
        assertEquals(171, found.size());
        assertEquals("CORRUPT 1048640-2097152", found.get(130));
        assertEquals("2/261+1", found.get(131));
        assertEquals(170, fixture.readRange(2, 1, 300).size());
    }

    @Test
    void shouldNotModifyUnrelatedFiles() throws IOException
    {
        writeThreeRecords();
        final Path other = Files.writeString(fixture.directory.resolve("notes.journal"), "mine");
        final Path link = fixture.segment(7L << 20);
        Posix.symlink(link, other);
        Files.writeString(fixture.directory.resolve("0000000000500000.journal.tmp"), "unfinished");
        Files.createDirectory(fixture.segment(8L << 20));
        fixture.open();
        assertEquals("2:1-3", fixture.restored());
        assertEquals(3, fixture.errors.size(), fixture.errors.toString());
        assertEquals("mine", Files.readString(other));
        assertFalse(Files.exists(fixture.directory.resolve("0000000000500000.journal.tmp")));
        fixture.append(2, 4, 1, 0);
        assertEquals(4, fixture.readAll().stream().filter(each -> each.startsWith("2/")).count());
    }
}
