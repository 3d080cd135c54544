package io.hearsay.internal.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.FuzzBytes;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.shm.FuzzedFile;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that a journal with arbitrarily corrupted files can still be read, recovered and appended to, and that only
 * the corrupted records are lost. An input is a list of mutations, each with a kind, a file, an offset and data. Some
 * mutations recompute the checksum to exercise the validation that follows the checksum test.
 */
class JournalFuzzer
{
    private static final int MAX_CHANGES = 6;
    private static final int SEQUENCES = 320;
    private static final int LARGE = 8_000;
    private static final int FLIP = 0;
    private static final int OVERWRITE = 1;
    private static final int TRUNCATE = 2;
    private static final int DELETE = 3;
    private static final int SWAP = 4;
    private static final int FORGE = 5;

    private static final Path PARENT = newDirectory();
    private static final TreeMap<String, byte[]> FILES = makeFiles();

    private boolean isForged;

    private static Path newDirectory()
    {
        try
        {
            return FuzzedFile.newDirectory();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Creates two completed segments with their indexes, and one partially filled segment. */
    private static TreeMap<String, byte[]> makeFiles()
    {
        try (JournalFixture fixture = new JournalFixture(PARENT.resolve("good")))
        {
            fixture.open(context -> context.syncPolicy(SyncPolicy.NONE));
            for (int sequence = 1; sequence <= SEQUENCES; sequence++)
            {
                fixture.append(2, sequence, 1, sequence % 16 == 0 ? sequence : LARGE);
                if (sequence % 10 == 0)
                {
                    fixture.journal.appendStart(3 + sequence / 10, sequence - 1, fixture.nowMs);
                    fixture.append(3 + sequence / 10, sequence, 3, 5);
                    fixture.journal.appendSkipped(2, sequence, fixture.nowMs);
                    fixture.journal.appendLost(1, sequence, sequence + 1, false, fixture.nowMs);
                }
            }
            fixture.runMaintenance();
            fixture.abandon();
            final TreeMap<String, byte[]> files = new TreeMap<>();
            for (final String suffix : new String[]{".journal", ".index"})
            {
                for (final String name : fixture.names(suffix))
                {
                    files.put(name, Files.readAllBytes(fixture.directory.resolve(name)));
                }
            }
            assertEquals(5, files.size());
            return files;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldRecoverFromArbitraryCorruption(final byte[] input) throws IOException
    {
        final Path directory = PARENT.resolve("corrupt");
        IoUtil.delete(directory.toFile(), true);
        Files.createDirectory(directory);
        Files.createFile(directory.resolve(ClusterMarker.fileName("")));
        isForged = false;
        final TreeMap<String, byte[]> files = new TreeMap<>(FILES);
        final FuzzBytes bytes = new FuzzBytes(input);
        for (int i = 0; i < MAX_CHANGES && !bytes.isEmpty(); i++)
        {
            change(files, bytes);
        }
        for (final var file : files.entrySet())
        {
            Files.write(directory.resolve(file.getKey()), file.getValue());
        }

        try
        {
            FormatVersions.verify(directory);
        }
        catch (final FileSystemException ignore)
        {
            assertThrows(FileSystemException.class, new JournalBuilder(directory)::open);
            return;
        }
        check(directory);
    }

    private void change(final TreeMap<String, byte[]> files, final FuzzBytes bytes)
    {
        final int kind = bytes.below(FORGE + 1);
        final List<String> names = List.copyOf(files.keySet());
        if (names.isEmpty())
        {
            return;
        }
        final String name = names.get(bytes.below(names.size()));
        final byte[] content = files.get(name).clone();
        final int record = record(content, bytes.nextShort());
        final int at = Math.min(Math.max(0, content.length - 1), record + bytes.below(64));
        switch (kind)
        {
            case FLIP -> content[at] ^= (byte)(1 << bytes.below(8));
            case OVERWRITE -> overwrite(content, at, bytes);
            case TRUNCATE -> files.put(name, Arrays.copyOf(content, at));
            case DELETE -> files.remove(name);
            case SWAP -> files.put(names.get(bytes.below(names.size())), content);
            default ->
            {
                isForged = true;
                overwrite(content, at, bytes);
                forge(name, content, record);
            }
        }
        if (kind == FLIP || kind == OVERWRITE || kind == FORGE)
        {
            files.put(name, content);
        }
        // Copying one file over another keeps its checksums valid, but can make an index disagree with its segment.
        isForged |= kind == SWAP;
    }

    private static void overwrite(final byte[] content, final int at, final FuzzBytes bytes)
    {
        final byte[] change = bytes.next(1 + bytes.below(16));
        System.arraycopy(change, 0, content, at, Math.min(change.length, content.length - at));
    }

    /** Selects a mutation offset, which is usually the start of a record and otherwise arbitrary. */
    private static int record(final byte[] content, final int choice)
    {
        if (content.length < SegmentDescriptor.MIN_LENGTH || choice % 8 == 0)
        {
            return content.length == 0 ? 0 : choice * 31 % content.length & -8;
        }

        final UnsafeBuffer buffer = new UnsafeBuffer(content);
        int at = SegmentDescriptor.HEADER_LENGTH;
        for (int i = choice / 8; i > 0; i--)
        {
            final int length = buffer.getInt(at);
            if (length <= 0 || length > RecordDescriptor.MAX_LENGTH || at + length + 64 > content.length)
            {
                at = SegmentDescriptor.HEADER_LENGTH;
            }
            else
            {
                at += RecordDescriptor.align(length);
            }
        }
        return at;
    }

    private static void forge(final String name, final byte[] content, final int record)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(content);
        if (name.endsWith(".index"))
        {
            if (content.length > 4)
            {
                final int crc = crc(content, 0, content.length - 4);
                buffer.putInt(content.length - 4, Integer.reverseBytes(crc));
            }
        }
        else if (content.length >= SegmentDescriptor.MIN_LENGTH)
        {
            buffer.putInt(SegmentDescriptor.CRC_OFFSET, crc(content, 0, SegmentDescriptor.CRC_OFFSET));
            final int length = buffer.getInt(record);
            if (length > RecordDescriptor.BODY_OFFSET && length < content.length - record)
            {
                buffer.putInt(record + RecordDescriptor.CRC_OFFSET,
                    crc(content, record + RecordDescriptor.TIME_OFFSET, record + length) ^
                        buffer.getInt(SegmentDescriptor.CRC_OFFSET));
            }
        }
    }

    private static int crc(final byte[] content, final int from, final int to)
    {
        final CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.wrap(content, from, to - from));
        return (int)crc.getValue();
    }

    private void check(final Path directory)
    {
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            final List<String> before = readAll(directory);
            fixture.open(context -> context.syncPolicy(SyncPolicy.NONE));
            fixture.errors.forEach(ex -> assertTrue(
                ex instanceof Warning warning && warning.code() == Warning.Code.JOURNAL_DAMAGED, ex.toString()));
            final long position = fixture.journal.position();
            final List<String> expected = new ArrayList<>(before);
            if (!isForged)
            {
                checkRestored(fixture);
            }
            fixture.isChecked = !isForged;
            fixture.readRange(2, 1, Long.MAX_VALUE);
            fixture.readRange(5, 1, Long.MAX_VALUE);
            for (int sequence = 1; sequence <= 200; sequence++)
            {
                assertTrue(fixture.append(1, sequence, 1, LARGE) > position);
                expected.add("1/" + sequence + "+1 local");
            }
            fixture.runMaintenance();
            final List<String> after = readAll(directory);
            after.removeIf(each -> each.contains(" ") && !each.endsWith("local"));
            expected.removeIf(each -> each.contains(" ") && !each.endsWith("local"));
            if (!isForged)
            {
                assertEquals(expected, after);
                assertEquals(200, fixture.readRange(1, 1, Long.MAX_VALUE).size());
                fixture.reopen();
                assertTrue(fixture.restored().startsWith("1:1-200"), fixture.restored());
            }
            else
            {
                assertTrue(after.size() >= 200);
                fixture.reopen();
            }
            assertTrue(fixture.journal.position() > position);
        }
    }

    private List<String> readAll(final Path directory)
    {
        try (JournalReader reader = JournalReader.open(directory))
        {
            final List<String> found = new ArrayList<>();
            reader.seekToTime(0);
            reader.seekToBeginning();
            found.addAll(JournalFixture.read(reader, !isForged));
            return found;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Asserts that the recovered positions cover only messages that were appended. */
    private static void checkRestored(final JournalFixture fixture)
    {
        for (final MessageJournal.StreamPosition stream : fixture.journal.restore())
        {
            final long origin = stream.origin();
            if (origin == 1) // This stream has only losses that are not final, which must skip no message.
            {
                assertTrue(stream.delivered() == 1 && stream.reported() <= SEQUENCES + 1, stream::toString);
                continue;
            }
            assertTrue(origin == 2 || origin > 3 && origin <= 3 + SEQUENCES / 10, stream::toString);
            assertTrue(stream.delivered() >= 1 && stream.delivered() <= SEQUENCES + 2, stream::toString);
            assertTrue(stream.skipped() == 0 || stream.skipped() == 10 * (origin - 3) - 1, stream::toString);
        }
    }

    static List<byte[]> seeds()
    {
        final List<byte[]> seeds = new ArrayList<>();
        seeds.add(new byte[0]);
        for (int kind = 0; kind <= FORGE; kind++)
        {
            for (int file = 0; file < 5; file++)
            {
                for (final int record : new int[]{1, 0x181})
                {
                    for (final int delta : new int[]{0, 20, 32, 36})
                    {
                        seeds.add(new byte[]{
                            (byte)kind, (byte)file, (byte)(record >> 8), (byte)record, (byte)delta, 3, 1, 2, 3, 4});
                    }
                }
            }
        }
        // The stride has no common factor with the loop lengths, so the short run still varies each parameter.
        return IntStream.range(0, seeds.size()).filter(i -> i % Seeded.count(17, 1) == 0).mapToObj(seeds::get).toList();
    }
}
