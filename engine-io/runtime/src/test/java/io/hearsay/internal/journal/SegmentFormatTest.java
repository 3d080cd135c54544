package io.hearsay.internal.journal;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.shm.InvalidFileException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Checks the on-disk format against its specification in JOURNAL-FORMAT.md. Requires a little-endian machine.
 */
class SegmentFormatTest
{
    @TempDir
    Path directory;

    @BeforeEach
    void requireByteOrder()
    {
        assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN, "The expected bytes are little-endian.");
    }

    private static String hex(final byte[] bytes, final int from, final int to)
    {
        return HexFormat.of().formatHex(Arrays.copyOfRange(bytes, from, to));
    }

    private static String crc(final byte[] bytes, final int from, final int to)
    {
        return hex(ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(crcOf(bytes, from, to)).array(), 0, 4);
    }

    /** Returns a record's checksum, XORed with the segment header's checksum, in hexadecimal. */
    private static String recordCrc(final byte[] bytes, final int from, final int to)
    {
        return hex(ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN)
            .putInt(crcOf(bytes, from, to) ^ crcOf(bytes, 0, 32)).array(), 0, 4);
    }

    private static int crcOf(final byte[] bytes, final int from, final int to)
    {
        final CRC32C crc = new CRC32C();
        crc.update(bytes, from, to - from);
        return (int)crc.getValue();
    }

    @Test
    void shouldWriteSpecifiedSegmentLayout() throws IOException
    {
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.nowMs = 0x0102030405L;
            fixture.open();
            assertEquals(64 + 56, fixture.append(1, 0x77, 1, 3));
            assertEquals(64 + 56 + 32, fixture.journal.appendGap(9, 6));
            assertTrue(fixture.journal.appendStart(2, 0x33, 7));
        }

        final byte[] bytes = Files.readAllBytes(directory.resolve("0000000000000000.journal"));
        assertEquals(192, bytes.length);
        assertEquals(
            "4a59415352414548" + "08000000" + "00001000" + "0000000000000000" + "0504030201000000" +
            crc(bytes, 0, 32) + "00".repeat(28),
            hex(bytes, 0, 64));
        assertEquals(
            "37000000" + recordCrc(bytes, 72, 119) + "0504030201000000" + "01" + "01" + "0000" +
            "0000000000000001" + "0000000000000077" + "01" + "00" + "000102030405" + "00000007" + "0001" + "0003" +
            "969696" + "00",
            hex(bytes, 64, 120));
        assertEquals(
            "1c000000" + recordCrc(bytes, 128, 148) + "0600000000000000" + "02" + "00" + "0000" + "0900000000000000" +
            "00000000",
            hex(bytes, 120, 152));
        assertEquals(
            "24000000" + recordCrc(bytes, 160, 188) + "0700000000000000" + "04" + "00" + "0000" + "0200000000000000" +
            "3300000000000000" + "00000000",
            hex(bytes, 152, 192));
    }

    @Test
    void shouldWriteSpecifiedIndexLayout() throws IOException
    {
        final StoredSegment segment =
            new StoredSegment(directory.resolve("0000000000100000.journal"), 1 << 20, 1 << 20, 3);
        segment.endPosition((1 << 20) + 0x120);
        segment.firstMs(5);
        segment.lastMs(6);
        segment.recordCount(7);
        segment.ranges().touch(2).include(4, 5);
        segment.ranges().touch(1).include(9, 9);
        final String state = "0000000000000007" + "0000000000000001" + "0000000000000006" +
            "0000000000000004" + "0000000000100040" + "0000000000000005" + "0000000000000008";
        final StreamTable<StreamState> history = new StreamTable<>(3, StreamState::new);
        final String extension = "0000000000000003";
        final DataInputStream in =
            new DataInputStream(new ByteArrayInputStream(HexFormat.of().parseHex(state + extension)));
        history.touch(2).read(in);
        history.touch(2).readExtension(in);
        SegmentIndex.write(Disk.REAL, segment, history, true);

        final byte[] bytes = Files.readAllBytes(directory.resolve("0000000000100000.index"));
        final String expected =
            "4845415253415949" + "00000007" + "00100000" + "0000000000100000" + "0000000000100120" +
            "0000000000000005" + "0000000000000006" + "0000000000000007" +
            "00000002" + "00000001" +
            "0000000000000001" + "0000000000000009" + "0000000000000009" +
            "0000000000000002" + "0000000000000004" + "0000000000000005" +
            "0000000000000002" + state + extension;
        assertEquals(expected, hex(bytes, 0, bytes.length - 4));
        final StoredSegment read = SegmentIndex.read(directory.resolve("0000000000100000.index"), 1 << 20);
        assertEquals(7, read.recordCount());
        assertEquals(2, read.originCount());
        final StreamTable<StreamState> known = new StreamTable<>(3, StreamState::new);
        read.index().readHistory(known);
        assertEquals(new MessageJournal.StreamPosition(2, 7, 4, 1, 3, 6, 8), known.get(2).position());
        for (int i = 0; i < bytes.length; i++)
        {
            assertRejected(bytes, i);
        }
    }

    @Test
    void shouldReadIndexWithoutExtension() throws IOException
    {
        final Path file = directory.resolve("0000000000100000.index");
        final StreamTable<StreamState> history = new StreamTable<>(1, StreamState::new);
        final byte[] state = ByteBuffer.allocate(StreamState.LENGTH + StreamState.EXTENSION_LENGTH).putLong(7).array();
        final DataInputStream in = new DataInputStream(new ByteArrayInputStream(state));
        history.touch(2).read(in);
        history.touch(2).readExtension(in);
        SegmentIndex.write(
            Disk.REAL, new StoredSegment(directory.resolve("0000000000100000.journal"), 1 << 20, 1 << 20, 1), history,
            false);
        final byte[] bytes = Files.readAllBytes(file);
        final int length = bytes.length - Integer.BYTES - StreamState.EXTENSION_LENGTH;
        Files.write(
            file,
            ByteBuffer.allocate(length + Integer.BYTES).put(bytes, 0, length).putInt(crcOf(bytes, 0, length)).array());

        final StreamTable<StreamState> known = new StreamTable<>(1, StreamState::new);
        SegmentIndex.read(file, 1 << 20).index().readHistory(known);

        assertEquals(new MessageJournal.StreamPosition(2, 7, 0, 0, Long.MAX_VALUE, 0, 0), known.get(2).position());
    }

    private void assertRejected(final byte[] bytes, final int offset) throws IOException
    {
        final Path file = directory.resolve("0000000000100000.index");
        bytes[offset] ^= 4;
        Files.write(file, bytes);
        assertThrows(InvalidFileException.class, () -> SegmentIndex.read(file, 1 << 20), "offset " + offset);
        bytes[offset] ^= 4;
        Files.write(file, Arrays.copyOf(bytes, offset));
        assertThrows(InvalidFileException.class, () -> SegmentIndex.read(file, 1 << 20), "length " + offset);
    }

    @Test
    void shouldFindEachOriginInAnIndexOfManyBlocks() throws IOException
    {
        final SplittableRandom random = new SplittableRandom(1);
        final StoredSegment segment =
            new StoredSegment(directory.resolve("0000000000100000.journal"), 1 << 20, 1 << 20, 10_000);
        final StreamTable<StoredRange> ranges = segment.ranges();
        for (int i = 0; i < 5_000; i++)
        {
            ranges.touch(random.nextLong()).include(2 + random.nextInt(9), 20 + i);
        }
        segment.indexed(SegmentIndex.write(Disk.REAL, segment, new StreamTable<>(1, StreamState::new), false));
        assertNull(segment.ranges());
        assertEquals(ranges.size(), segment.originCount());
        for (final StoredRange expected : ranges.byAge())
        {
            assertEquals(expected.last(), segment.lastIfOverlapping(expected.origin, 1, expected.first()));
            assertEquals(0, segment.lastIfOverlapping(expected.origin, 1, expected.first() - 1));
            assertEquals(0, segment.lastIfOverlapping(expected.origin, expected.last() + 1, Long.MAX_VALUE));
        }
        for (final long origin : new long[]{Long.MIN_VALUE, 1_000, Long.MAX_VALUE})
        {
            assertEquals(0, segment.lastIfOverlapping(origin, 1, Long.MAX_VALUE));
        }
    }

    /** An attacker who can write to the journal directory can also compute a valid CRC. */
    @Test
    void shouldSurviveForgedIndexWithValidCrc() throws IOException
    {
        final Path file = directory.resolve("0000000000100000.index");
        final StoredSegment segment = new StoredSegment(
            directory.resolve("0000000000100000.journal"), 1 << 20, 1 << 20, 100);
        final StreamTable<StreamState> history = new StreamTable<>(100, StreamState::new);
        for (int i = 0; i < 30; i++)
        {
            segment.ranges().touch(i).include(1 + 2 * i, 1 + 2 * i);
            history.touch(i).read(new DataInputStream(
                new ByteArrayInputStream(ByteBuffer.allocate(StreamState.LENGTH).putLong(1 + 2 * i).array())));
        }
        SegmentIndex.write(Disk.REAL, segment, history, false);
        final byte[] bytes = Files.readAllBytes(file);
        int rejectedCount = 0;
        for (int offset = 0; offset < bytes.length - 4; offset += 4)
        {
            for (final int value : new int[]{-1, 0, 1, 31, 1 << 30, Integer.MIN_VALUE, Integer.MAX_VALUE})
            {
                final ByteBuffer forged = ByteBuffer.wrap(bytes.clone()).putInt(offset, value);
                forged.putInt(bytes.length - 4, crcOf(forged.array(), 0, bytes.length - 4));
                Files.write(file, forged.array(), StandardOpenOption.WRITE); // Truncating would flush the file.
                rejectedCount += isRejected(file) ? 1 : 0;
            }
        }
        assertTrue(rejectedCount > 300, "Too few forged indexes were rejected: " + rejectedCount);
    }

    private static boolean isRejected(final Path file) throws IOException
    {
        try
        {
            final StoredSegment segment = SegmentIndex.read(file, 1 << 20);
            final StreamTable<StreamState> all = new StreamTable<>(100, StreamState::new);
            segment.forEach(range -> assertTrue(range.first() > 0 && range.first() <= range.last()));
            segment.index().readHistory(all);
            for (int origin = -1; origin < 7; origin++)
            {
                segment.lastIfOverlapping(origin, 1, Long.MAX_VALUE);
            }
            assertTrue(segment.originCount() <= 30);
            return false;
        }
        catch (final InvalidFileException ignore)
        {
            return true;
        }
    }

    @Test
    void shouldRejectInvalidHeaders()
    {
        final UnsafeBuffer header = new UnsafeBuffer(new byte[SegmentDescriptor.HEADER_LENGTH]);
        SegmentDescriptor.putHeader(header, 1 << 20, 1 << 20, 5);
        assertNull(SegmentDescriptor.violation(header, 1 << 20));
        assertNotNull(SegmentDescriptor.violation(header, 1 << 21));
        for (int offset = 0; offset < SegmentDescriptor.CRC_OFFSET + Integer.BYTES; offset++)
        {
            header.putByte(offset, (byte)(header.getByte(offset) ^ 1));
            assertNotNull(SegmentDescriptor.violation(header, 1 << 20), "offset " + offset);
            header.putByte(offset, (byte)(header.getByte(offset) ^ 1));
        }
        for (final int length : new int[]{0, -1, Integer.MIN_VALUE, 1 << 19, (1 << 20) + 1, 3 << 20, 1 << 29})
        {
            SegmentDescriptor.putHeader(header, 1 << 20, length, 5);
            assertNotNull(SegmentDescriptor.violation(header, 1 << 20), "length " + length);
        }
    }

    @Test
    void shouldFormatAndParseFileNames()
    {
        assertEquals("0000000004000000.journal", SegmentDescriptor.segmentName(64 << 20));
        assertEquals(64 << 20, SegmentDescriptor.firstPosition("0000000004000000.journal", ".journal"));
        assertEquals(64 << 20, SegmentDescriptor.firstPosition("0000000004000000.index", ".index"));
        for (final String name : new String[]{
            "", ".journal", "lock", "0000000004000000.index", "000000004000000.journal", "00000000004000000.journal",
            "000000000400000G.journal", "0000000004000001.journal", "ffffffffffffff00.journal",
            "7fffffffffffff00.journal", "00000000+4000000.journal", "0000000004000000.journal.tmp"})
        {
            assertEquals(-1, SegmentDescriptor.firstPosition(name, ".journal"), name);
        }
    }
}
