package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a saved position is accepted by the journal that it was saved from, and by no other. */
class ResumePositionTest
{
    /** This many records fill one segment and begin another. */
    private static final int COUNT = 133;

    @TempDir
    private Path parent;
    private JournalFixture fixture;

    /** The position after each step of a reader, which includes the end of the first segment. */
    private final List<Long> saved = new ArrayList<>();

    @BeforeEach
    void savePositions() throws IOException
    {
        fixture = new JournalFixture(parent.resolve("journal"));
        fixture.open();
        fixture.fill(2, 1, COUNT);
        try (JournalReader reader = JournalReader.open(fixture.directory))
        {
            while (reader.poll(new CountingHandler(), 1) > 0)
            {
                saved.add(ResumePosition.of(reader.position(), reader.checksumBefore(reader.position())));
            }
        }
        assertEquals(COUNT + 1, saved.size());
    }

    @AfterEach
    void close()
    {
        fixture.close();
    }

    @Test
    void shouldAcceptEveryPositionAfterRestart() throws IOException
    {
        fixture.reopen();
        fixture.fill(2, COUNT + 1, COUNT + 2);

        assertEquals(saved.stream().sorted().distinct().toList(), saved);
        assertEquals(List.of("2/134+1", "2/135+1"), resume(saved.get(COUNT)));
        for (final long position : saved)
        {
            seek(position).close();
        }
    }

    @Test
    void shouldRejectEveryPositionInAnotherJournalWithTheSameLayout()
    {
        fixture.abandon();
        IoUtil.delete(fixture.directory.toFile(), false);
        fixture.nowMs++;
        fixture.open();
        fixture.fill(2, 1, COUNT + 2);

        for (final long position : saved)
        {
            assertThrows(IOException.class, () -> resume(position));
        }
    }

    @Test
    void shouldAcceptPositionAfterRecordThatHasBecomeCorrupt() throws IOException
    {
        final long last = saved.get(COUNT - 1);
        JournalFixture.flip(
            fixture.segment(JournalFixture.SEGMENT_LENGTH),
            ResumePosition.position(last, 0) - JournalFixture.SEGMENT_LENGTH - 100);

        assertEquals(List.of("2/133+1"), resume(last));
    }

    @Test
    void shouldReportSkipForPositionInRemovedOrTruncatedSegment() throws IOException
    {
        JournalFixture.truncate(fixture.segment(0), 1_000);
        assertTrue(resume(saved.get(5)).get(0).startsWith("CORRUPT "));

        Files.delete(fixture.segment(0));
        assertTrue(resume(saved.get(5)).get(0).startsWith("REMOVED "));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, (1L << 48) - 1, 1L << 48, SegmentDescriptor.MAX_POSITION})
    void shouldRestoreTheHighBitsFromTheEndOfTheJournal(final long position)
    {
        final int checksum = ResumePosition.shorten(-1);
        final long value = ResumePosition.of(position, checksum);

        assertEquals(position, ResumePosition.position(value, position + (1L << 46)));
        assertEquals(position, ResumePosition.position(value, Math.max(0, position - (1L << 46))));
        assertEquals(checksum, ResumePosition.checksum(value));
        assertEquals(position, ResumePosition.position(position, 0));
    }

    private List<String> resume(final long position) throws IOException
    {
        try (JournalReader reader = seek(position))
        {
            return JournalFixture.read(reader);
        }
    }

    private JournalReader seek(final long position) throws IOException
    {
        final JournalReader reader = JournalReader.open(fixture.directory);
        reader.seekWithin(position);
        return reader;
    }
}
