package io.hearsay.internal.journal;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

import io.hearsay.internal.core.spi.MessageJournal.StoredOffer;
import io.hearsay.internal.core.spi.TableArchive;
import io.hearsay.internal.formats.GoldenFiles;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Compares the file formats of the journal with golden files. */
class JournalGoldenTest
{
    private static final String FORMAT = "journal";
    private static final Map<StoredPosition.Key, StoredPosition> POSITIONS =
        Map.of(new StoredPosition.Key("orders", "billing"), new StoredPosition(64, Map.of(1L, 2L), true, 3, 4));
    private static final StoredOffer OFFER = new StoredOffer(3, 200, 2, "10.0.0.2:7400");

    @TempDir
    Path directory;

    @BeforeEach
    void requireByteOrder()
    {
        assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN, "The expected bytes are little-endian.");
    }

    @Test
    void shouldWriteGoldenFiles() throws IOException
    {
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.nowMs = 1_700_000_000_000L;
            fixture.open();
            fixture.append(1, 1, 2, 5); // Origin 1 is the local node.
            fixture.journal.appendStart(2, 6, fixture.nowMs);
            fixture.append(2, 7, 1, 1_000);
            fixture.journal.appendGap(3, fixture.nowMs);
            fixture.journal.appendSkipped(4, 3, fixture.nowMs);
            fixture.journal.appendLost(2, 8, 9, true, fixture.nowMs);
            fixture.fill(3, 1, 131); // This fills the first segment.
            fixture.appendFragment(5, 1, 0, 0, 3);
            fixture.appendFragment(5, 2, 1, 1, 3);
            fixture.journal.rememberMembers(Map.of(2L, "address=10.0.0.2:7400\n\n".getBytes(US_ASCII)));
            fixture.journal.storeOffer(OFFER);
            fixture.journal.storePositions(POSITIONS);
            final TableArchive tables = fixture.journal.tables();
            tables.begin();
            tables.append((byte)3, new UnsafeBuffer("frame".getBytes(US_ASCII)), 0, 5);
            tables.commit();
        }

        GoldenFiles.check(FORMAT, GoldenFiles.filesOf(directory));
    }

    @ParameterizedTest
    @ValueSource(strings = {"no file", "members", "offers", "subscriptions", "table.checkpoint", ".index", ".journal"})
    void shouldRecoverAndAppendToGoldenJournalDespiteExtensions(final String extendedSuffix) throws IOException
    {
        for (final Map.Entry<String, byte[]> file : GoldenFiles.read(FORMAT).entrySet())
        {
            final String name = file.getKey();
            Files.write(
                directory.resolve(name),
                name.endsWith(extendedSuffix) ? extend(name, file.getValue()) : file.getValue());
        }

        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.open();
            assertEquals("1:1-2 2:10-9 3:1-131 4:1-3 5:1-2", fixture.restored());
            assertEquals(1, fixture.restored(5).incompleteFrom());
            assertEquals(List.of("10.0.0.2:7400"), fixture.journal.rememberedAddresses());
            assertEquals(List.of(OFFER), fixture.journal.storedOffers());
            assertEquals(POSITIONS, fixture.journal.restorePositions());
            assertEquals(List.of("frame"), framesOf(fixture.journal.tables()));
            assertEquals(131, fixture.readRange(3, 1, 200).size());
            fixture.append(1, 3, 1, 5);
            fixture.runMaintenance();

            final List<String> found = readAll();
            assertEquals(List.of("1/1+2 local", "2/7+1", "gap of 3", "lost 2/8-9", "3/1+1"), found.subList(0, 5));
            assertEquals(List.of("3/131+1", "5/1+1", "5/2+1", "1/3+1 local"), found.subList(134, found.size()));
            assertEquals(List.of(), fixture.errors);
        }
    }

    @Test
    void shouldReadPositionsWithoutRedeliveryEnds() throws IOException
    {
        final byte[] contents = StoredPosition.encode(POSITIONS);
        final int lengthWithChecksum = contents.length - Long.BYTES + Integer.BYTES;
        final DataInputStream in = new DataInputStream(new ByteArrayInputStream(contents, 0, lengthWithChecksum));

        assertEquals(
            List.of(new StoredPosition(64, Map.of(1L, 2L), true, 3, 0)),
            List.copyOf(StoredPosition.decode(in, 64).values()));
    }

    private static byte[] extend(final String name, final byte[] bytes)
    {
        if (name.endsWith(".journal"))
        {
            return name.equals(SegmentDescriptor.segmentName(0)) ? bytes : appendOptionalRecord(bytes);
        }

        final ByteBuffer extended = ByteBuffer.allocate(bytes.length + Long.BYTES)
            .put(bytes, 0, bytes.length - Integer.BYTES).putLong(-1);
        final CRC32C crc = new CRC32C();
        crc.update(extended.array(), 0, extended.position());
        return extended.putInt((int)crc.getValue()).array();
    }

    private static byte[] appendOptionalRecord(final byte[] bytes)
    {
        final int at = bytes.length;
        final int length = 32;
        final UnsafeBuffer segment = new UnsafeBuffer(Arrays.copyOf(bytes, at + length));
        segment.putInt(at + RecordDescriptor.LENGTH_OFFSET, length);
        segment.setMemory(at + RecordDescriptor.KIND_OFFSET, length - RecordDescriptor.KIND_OFFSET, (byte)-1);
        segment.putInt(
            at + RecordDescriptor.CRC_OFFSET,
            new RecordChecksum().of(segment.byteArray(), at, length, segment.getInt(SegmentDescriptor.CRC_OFFSET)));
        return segment.byteArray();
    }

    private static List<String> framesOf(final TableArchive tables)
    {
        final List<String> frames = new ArrayList<>();
        tables.restore(new TableArchive.Handler()
        {
            @Override
            public void onFrame(final byte type, final DirectBuffer buffer, final int offset, final int length)
            {
                frames.add(buffer.getStringWithoutLengthAscii(offset, length));
            }

            @Override
            public void onBatch(final long timeMs, final DirectBuffer buffer, final int offset)
            {
            }
        });
        return frames;
    }

    private List<String> readAll() throws IOException
    {
        try (JournalReader reader = JournalReader.open(directory))
        {
            return JournalFixture.read(reader, false);
        }
    }
}
