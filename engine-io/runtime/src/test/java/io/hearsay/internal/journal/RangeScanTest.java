package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RangeScanTest
{
    private static final int SEGMENT_LENGTH = 32 * 1024 * 1024;
    private static final int PAYLOAD_LENGTH = 640;
    private static final int COUNT = 40_000;

    @TempDir
    Path directory;

    @Test
    void shouldNotScanWholeSegmentForEachRequestOfPeerThatCatchesUp()
    {
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.open(context -> context.segmentLength(SEGMENT_LENGTH));
            for (int sequence = 1; sequence <= COUNT; sequence++)
            {
                fixture.append(2, sequence, 1, PAYLOAD_LENGTH);
            }
            assertEquals(Set.of(COUNT / 2L), fixture.readRange(2, COUNT / 2, COUNT / 2));

            // Each maintenance cycle scans at most 1 MiB.
            final long cyclesBefore = fixture.busyCycles;
            final int reads = 100;
            for (long sequence = COUNT / 2; sequence < COUNT / 2 + reads; sequence++)
            {
                assertEquals(Set.of(sequence), fixture.readRange(2, sequence, sequence));
            }
            final long cycles = fixture.busyCycles - cyclesBefore;
            assertTrue(cycles <= 3 * reads, cycles + " cycles");
        }
    }

    @Test
    void shouldReportEachCorruptMessageAsLostInEveryRead()
    {
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.open();
            final long[] positions =
                LongStream.rangeClosed(1, 5).map(sequence -> fixture.append(2, sequence, 1, 100)).toArray();
            fixture.append(3, 1, 1, 100);
            fixture.runMaintenance();
            List.of(0, 2, 4).forEach(i -> JournalFixture.flip(fixture.segment(0), positions[i] - 50));

            assertEquals(Set.of(1L), fixture.readRange(3, 1, 1));
            assertEquals(List.of(), fixture.errors);
            for (int i = 0; i < 2; i++)
            {
                fixture.lost.clear();
                assertEquals(Set.of(2L, 4L), fixture.readRange(2, 1, 5));
                assertEquals(List.of("2:1-1", "2:3-3", "2:5-5"), fixture.lost);
            }
            assertTrue(fixture.errors.get(1).getMessage().contains("lost messages 3 to 3"), fixture.errors.toString());
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A symbolic link requires privileges.")
    void shouldReportALossForADeletedSegmentButNotForAFailedRead() throws IOException
    {
        try (JournalFixture fixture = new JournalFixture(directory.resolve("journal")))
        {
            fixture.open();
            fixture.fill(2, 1, 200);
            // A cyclic link makes the read fail with an I/O error, although the segment is intact.
            final Path aside = Files.move(fixture.directory, directory.resolve("aside"));
            Files.createSymbolicLink(fixture.directory, fixture.directory);
            assertEquals(Set.of(), fixture.readRange(2, 1, 10));
            assertEquals(List.of(), fixture.lost);

            Files.delete(fixture.directory);
            Files.move(aside, fixture.directory);
            Files.delete(fixture.segment(0));
            assertEquals(Set.of(), fixture.readRange(2, 1, 10));
            assertEquals(List.of("2:1-10"), fixture.lost);
        }
    }

    @Test
    void shouldIgnoreRecordsThatAreOutOfOrder()
    {
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.open();
            for (final long sequence : new long[]{1, 3, 2, 3, 4, 1})
            {
                fixture.append(2, sequence, 1, 1);
            }
            fixture.reopen();

            assertEquals(Set.of(1L, 3L, 4L), fixture.readRange(2, 1, 9));
            assertEquals("2:1-4", fixture.restored());
        }
    }

    @Test
    void shouldFindEveryRangeOfInterleavedStreamsWhileSegmentsGrow()
    {
        final Random random = new Random(1);
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.open();
            final TreeSet<Long> stored = new TreeSet<>();
            for (long sequence = 1; sequence <= 2_000; sequence += 1 + random.nextInt(2))
            {
                fixture.append(2, sequence, 1, random.nextInt(PAYLOAD_LENGTH));
                fixture.append(3, sequence, 1, random.nextInt(PAYLOAD_LENGTH));
                stored.add(sequence);

                final long first = 1 + random.nextLong(sequence + 20);
                final long last = first + random.nextInt(20);
                assertEquals(
                    stored.subSet(first, true, last, true), fixture.readRange(2 + random.nextInt(2), first, last));
            }
            assertEquals(List.of(), fixture.lost);
        }
    }
}
