package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.internal.platform.Platform;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests reading a journal from different start positions while it is being written.
 */
@Timeout(60)
class JournalReaderTest
{
    @TempDir
    Path parent;

    private JournalFixture fixture;

    @BeforeEach
    void start()
    {
        fixture = new JournalFixture(parent.resolve("journal"));
        fixture.open(context -> context.retainedLength(3 * JournalFixture.SEGMENT_LENGTH));
    }

    @AfterEach
    void stop()
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
    }

    private static List<String> messages(final int first, final int last)
    {
        return IntStream.rangeClosed(first, last).mapToObj(sequence -> "2/" + sequence + "+1").toList();
    }

    @Test
    void shouldReadNewlyAppendedRecords() throws IOException
    {
        try (JournalReader reader = JournalReader.open(fixture.directory))
        {
            assertEquals(List.of(), fixture.readWritten(reader));
            for (int sequence = 1; sequence <= 400; sequence++)
            {
                final long position = fixture.append(2, sequence, 1, 8_000);
                assertEquals(messages(sequence, sequence), fixture.readWritten(reader));
                assertEquals(position, reader.position());
                assertEquals(List.of(), fixture.readWritten(reader));
                if (sequence % 100 == 30)
                {
                    fixture.reopen();
                }
            }
        }
    }

    @Test
    void shouldSeekToAnyPosition() throws IOException
    {
        fixture.append(2, 1, 1, 10);
        final long first = fixture.append(2, 2, 1, 10);
        final long[] positions = new long[200];
        for (int sequence = 3; sequence < positions.length; sequence++)
        {
            positions[sequence] = fixture.append(2, sequence, 1, 8_000);
        }
        try (JournalReader reader = JournalReader.open(fixture.directory))
        {
            for (int sequence = 3; sequence < positions.length; sequence++)
            {
                reader.seek(positions[sequence]);
                assertEquals(messages(sequence + 1, 199), fixture.readWritten(reader));
            }
            for (int delta = 0; delta <= 16; delta += 8)
            {
                reader.seek(first + delta);
                assertEquals(messages(delta == 0 ? 3 : 4, 199), fixture.readWritten(reader));
            }
            reader.seek(0);
            assertEquals(messages(1, 199), fixture.readWritten(reader));
            reader.seek(-5);
            assertEquals(messages(1, 199), fixture.readWritten(reader));
            reader.seek(Long.MAX_VALUE);
            assertEquals(List.of(), fixture.readWritten(reader));
            reader.seekToBeginning();
            assertEquals(199, fixture.readWritten(reader).size());
        }
    }

    @Test
    void shouldSeekToTime() throws IOException
    {
        for (int sequence = 1; sequence <= 300; sequence++)
        {
            fixture.nowMs = 1_000 + 10 * sequence;
            fixture.append(2, sequence, 1, 8_000);
        }
        fixture.runMaintenance();
        final int oldest = fixture.readAll().size();
        try (JournalReader reader = JournalReader.open(fixture.directory))
        {
            for (int sequence = 301 - oldest; sequence <= 300; sequence += 7)
            {
                reader.seekToTime(1_000 + 10 * sequence);
                assertEquals(messages(sequence, 300), fixture.readWritten(reader));
                reader.seekToTime(1_001 + 10 * sequence);
                assertEquals(messages(sequence + 1, 300), fixture.readWritten(reader));
            }
            reader.seekToTime(0);
            assertEquals(messages(301 - oldest, 300), fixture.readWritten(reader));
            reader.seekToTime(5_000);
            assertEquals(List.of(), fixture.readWritten(reader));
            fixture.nowMs = 4_999;
            fixture.append(2, 301, 1, 0);
            assertEquals(List.of(), fixture.readWritten(reader));
            fixture.nowMs = 5_000;
            fixture.append(2, 302, 1, 0);
            fixture.nowMs = 4_000;
            fixture.append(2, 303, 1, 0);
            assertEquals(messages(302, 303), fixture.readWritten(reader));
        }
    }

    @Test
    void shouldReportRangesRemovedByRetention() throws IOException
    {
        fixture.fill(2, 1, 100);
        try (JournalReader reader = JournalReader.open(fixture.directory);
            JournalReader late = JournalReader.open(fixture.directory))
        {
            assertEquals(100, fixture.readWritten(reader).size());
            fixture.fill(2, 101, 600);
            assertEquals(Platform.hasPosixFiles() ? 3 : 4, fixture.names(".journal").size());
            final List<String> found = fixture.readWritten(reader);
            fixture.nowNs += TimeUnit.SECONDS.toNanos(1);
            fixture.runMaintenance();
            assertEquals(3, fixture.names(".journal").size());
            assertEquals(messages(101, 130), found.subList(0, 30), "An open segment stays readable");
            assertEquals("REMOVED 1048576-2097152", found.get(30));
            assertEquals(messages(261, 600), found.subList(31, found.size()));

            final List<String> foundLate = JournalFixture.read(late);
            assertEquals("REMOVED 0-2097152", foundLate.get(0));
            assertEquals(messages(261, 600), foundLate.subList(1, foundLate.size()));
        }
    }

    @Test
    void shouldRetryDeletionOfRemovedSegment() throws IOException
    {
        fixture.fill(2, 1, 200);
        Files.delete(fixture.segment(0));
        final Path obstacle = Files.createDirectories(fixture.segment(0).resolve("obstacle"));
        fixture.fill(2, 201, 600);
        fixture.nowNs += TimeUnit.SECONDS.toNanos(1);
        fixture.runMaintenance();
        assertEquals(1, fixture.errors.size(), fixture.errors::toString);
        fixture.errors.clear();

        Files.delete(obstacle);
        fixture.nowNs += TimeUnit.SECONDS.toNanos(1);
        fixture.runMaintenance();
        assertFalse(Files.exists(fixture.segment(0)));
    }

    @Test
    void shouldRespectPollLimit() throws IOException
    {
        fixture.fill(2, 1, 200);
        final CountingHandler handler = new CountingHandler();
        try (JournalReader reader = JournalReader.open(fixture.directory))
        {
            int polled = 1;
            while (polled > 0)
            {
                final int before = handler.count;
                polled = reader.poll(handler, 3);
                assertTrue(polled <= 3 && handler.count - before <= polled);
            }
        }
        assertEquals(200, handler.count);
    }

    @Test
    void shouldRejectMissingDirectory()
    {
        assertThrows(IOException.class, () -> JournalReader.open(parent.resolve("nothing")));
    }
}
