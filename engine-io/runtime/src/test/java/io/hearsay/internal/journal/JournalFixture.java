package io.hearsay.internal.journal;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A journal with manually controlled clocks, whose maintenance runs on the test thread.
 */
final class JournalFixture implements AutoCloseable
{
    static final int SEGMENT_LENGTH = SegmentDescriptor.MIN_LENGTH;
    static final long NONE = Long.MAX_VALUE;

    final List<Throwable> errors = new ArrayList<>();
    /** The ranges that reads have reported as lost, as {@code origin:first-last}. */
    final List<String> lost = new ArrayList<>();
    final UnsafeBuffer batch = new UnsafeBuffer(new byte[RecordDescriptor.MAX_BODY_LENGTH]);
    final Path directory;
    long nowMs = 1_000_000;
    long nowNs = Long.MAX_VALUE - 5_000_000_000L; // The clock deliberately overflows in some tests.
    /** True if each payload that is read is verified against its origin and sequence number. */
    boolean isChecked = true;
    long busyCycles;
    Journal journal;

    /** Is true while the journal is open and the test has to run its maintenance. */
    private boolean isManual;

    JournalFixture(final Path directory)
    {
        this.directory = directory;
    }

    JournalBuilder context()
    {
        return new JournalBuilder(directory)
            .segmentLength(SEGMENT_LENGTH)
            .epochClock(() -> nowMs)
            .nanoClock(() -> nowNs)
            .errorHandler(errors::add)
            .manualMaintenance(true);
    }

    Journal open()
    {
        return open(context -> context);
    }

    Journal open(final UnaryOperator<JournalBuilder> options)
    {
        try
        {
            journal = options.apply(context()).open();
            isManual = true;
            runMaintenance();
            return journal;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Runs the maintenance agent until it is idle. */
    void runMaintenance()
    {
        try
        {
            for (int i = 0; journal.maintenance().doWork() > 0; i++)
            {
                busyCycles++;
                assertTrue(i < 1_000_000, "The maintenance agent never became idle.");
            }
        }
        catch (final Exception ex)
        {
            throw new AssertionError(ex);
        }
    }

    /** Encodes a batch whose payloads are derived from the origin and the sequence numbers. Returns its length. */
    int putBatch(final long origin, final long first, final int count, final int payloadLength)
    {
        BatchFlyweight.putHeader(batch, 0, origin, first, 7, 1, count);
        BatchFlyweight.publishedMs(batch, 0, nowMs);
        int at = BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            BatchFlyweight.entryLength(batch, at, payloadLength);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH;
            batch.setMemory(at, payloadLength, (byte)(origin * 31 + first + i));
            at += payloadLength;
        }

        return at;
    }

    long tryAppend(final long origin, final long first, final int count, final int payloadLength)
    {
        return journal.append(batch, 0, putBatch(origin, first, count, payloadLength), origin == 1, nowMs);
    }

    long append(final long origin, final long first, final int count, final int payloadLength)
    {
        long position = tryAppend(origin, first, count, payloadLength);
        if (position == MessageJournal.FULL)
        {
            runMaintenance();
            position = tryAppend(origin, first, count, payloadLength);
        }
        assertTrue(position > 0, "The journal is full.");
        return position;
    }

    /** Appends batches that each contain one 8,000-byte message. A segment holds 130 of these batches. */
    void fill(final long origin, final long first, final long last)
    {
        for (long sequence = first; sequence <= last; sequence++)
        {
            append(origin, sequence, 1, 8_000);
        }
        runMaintenance();
    }

    /** Appends one fragment of a message that has one byte per fragment, and returns the position of its record. */
    long appendFragment(final long origin, final long sequence, final int distance, final int index, final int count)
    {
        final int length = putBatch(origin, sequence, 1, FragmentFlyweight.HEADER_LENGTH + 1);
        BatchFlyweight.markFragment(batch, BatchFlyweight.HEADER_LENGTH);
        FragmentFlyweight.putHeader(
            batch, BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH, distance, index, count);
        final long end = journal.append(batch, 0, length, false, nowMs);
        assertTrue(end > 0, "The journal is full.");
        return end - RecordDescriptor.align(RecordDescriptor.BODY_OFFSET + length + Long.BYTES);
    }

    void reopen()
    {
        journal.close();
        open();
    }

    /** Closes the journal, so that the test can modify its files to simulate a crash. */
    void abandon()
    {
        isManual = false;
        journal.close();
    }

    /** Formats each stream's range from its last skipped to its last delivered message, such as <code>1:1-5</code>. */
    String restored()
    {
        return journal.restore().stream()
            .sorted(Comparator.comparingLong(MessageJournal.StreamPosition::origin))
            .map(stream -> stream.origin() + ":" + (stream.skipped() + 1) + "-" + stream.delivered())
            .collect(Collectors.joining(" "));
    }

    MessageJournal.StreamPosition restored(final long origin)
    {
        return journal.restore().stream().filter(stream -> stream.origin() == origin).findFirst().orElseThrow();
    }

    /** Executes a read request, verifies each message, and returns the sequence numbers in the response. */
    TreeSet<Long> readRange(final long origin, final long first, final long last)
    {
        final TreeSet<Long> sequences = new TreeSet<>();
        final boolean[] isEnd = new boolean[1];
        assertTrue(journal.requestRead(99, origin, first, last));
        for (int i = 0; !isEnd[0]; i++)
        {
            assertTrue(i < 100_000, "The read request did not complete.");
            runMaintenance();
            journal.poll(
                new MessageJournal.ReadHandler()
                {
                    @Override
                    public boolean onBatch(
                        final long token, final DirectBuffer buffer, final int offset, final int length)
                    {
                        assertEquals(99, token);
                        assertEquals(origin, BatchFlyweight.origin(buffer, offset));
                        if (isChecked)
                        {
                            check(buffer, offset, length);
                        }
                        for (int j = 0; j < BatchFlyweight.count(buffer, offset); j++)
                        {
                            sequences.add(BatchFlyweight.firstSequence(buffer, offset) + j);
                        }
                        assertEquals(
                            sequences.last(),
                            BatchFlyweight.firstSequence(buffer, offset) + BatchFlyweight.count(buffer, offset) - 1,
                            "Batches must be in sequence order");
                        return true;
                    }

                    @Override
                    public void onLost(final long stream, final long from, final long to)
                    {
                        lost.add(stream + ":" + from + "-" + to);
                    }

                    @Override
                    public void onEnd(final long token)
                    {
                        assertEquals(99, token);
                        isEnd[0] = true;
                    }
                },
                100);
        }

        return sequences;
    }

    static void check(final DirectBuffer buffer, final int offset, final int length)
    {
        final int count = BatchFlyweight.count(buffer, offset);
        int at = offset + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            final byte expected = (byte)(BatchFlyweight.origin(buffer, offset) * 31 +
                BatchFlyweight.firstSequence(buffer, offset) + i);
            final int entryLength = BatchFlyweight.entryLength(buffer, at);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH;
            final byte[] payload = new byte[entryLength];
            buffer.getBytes(at, payload);
            // All bytes equal the first byte if the payload equals itself shifted by one. This comparison is much
            // faster than a loop.
            if (entryLength > 0 &&
                (payload[0] != expected || !Arrays.equals(payload, 0, entryLength - 1, payload, 1, entryLength)))
            {
                throw new AssertionError("Corrupt payload from origin " + BatchFlyweight.origin(buffer, offset));
            }
            at += entryLength;
        }
        assertEquals(offset + length, at);
    }

    /** Reads to the end of the journal, and returns a description of each record or skipped range. */
    static List<String> read(final JournalReader reader)
    {
        return read(reader, true);
    }

    static List<String> read(final JournalReader reader, final boolean isChecked)
    {
        final List<String> found = new ArrayList<>();
        final JournalHandler handler = new JournalHandler()
        {
            @Override
            public void onBatch(
                final long position,
                final boolean isLocal,
                final long timeMs,
                final DirectBuffer buffer,
                final int offset,
                final int length)
            {
                if (isChecked)
                {
                    check(buffer, offset, length);
                }
                found.add(BatchFlyweight.origin(buffer, offset) + "/" + BatchFlyweight.firstSequence(buffer, offset) +
                    "+" + BatchFlyweight.count(buffer, offset) + (isLocal ? " local" : ""));
            }

            @Override
            public void onGap(final long position, final long count, final long timeMs)
            {
                found.add("gap of " + count);
            }

            @Override
            public void onLost(
                final long position, final long origin, final long first, final long last, final long timeMs)
            {
                assertTrue(first > 0 && first <= last);
                found.add("lost " + origin + "/" + first + "-" + last);
            }

            @Override
            public void onSkip(final long position, final long nextPosition, final SkipCause cause)
            {
                assertTrue(nextPosition > position);
                found.add(cause + " " + position + "-" + nextPosition);
            }
        };
        try
        {
            for (int i = 0; reader.poll(handler, 100) > 0; i++)
            {
                assertTrue(i < 1_000_000, "The reader never reached the end of the journal.");
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        return found;
    }

    /** Writes the queued records, and reads them. */
    List<String> readWritten(final JournalReader reader)
    {
        runMaintenance();
        return read(reader);
    }

    List<String> readAll()
    {
        if (isManual)
        {
            runMaintenance();
        }
        try (JournalReader reader = JournalReader.open(directory))
        {
            return read(reader);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    List<String> names(final String suffix)
    {
        try (var files = Files.list(directory))
        {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(suffix)).sorted()
                .toList();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    Path segment(final long firstPosition)
    {
        return directory.resolve(SegmentDescriptor.segmentName(firstPosition));
    }

    static void write(final Path file, final long offset, final byte... bytes)
    {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw"))
        {
            access.seek(offset);
            access.write(bytes);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    static void flip(final Path file, final long offset)
    {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw"))
        {
            access.seek(offset);
            final int value = access.read();
            access.seek(offset);
            access.write(value ^ 0x10);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    static void truncate(final Path file, final long length)
    {
        try (RandomAccessFile access = new RandomAccessFile(file.toFile(), "rw"))
        {
            access.setLength(length);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void close()
    {
        isManual = false;
        if (journal != null)
        {
            journal.close();
        }
    }
}
