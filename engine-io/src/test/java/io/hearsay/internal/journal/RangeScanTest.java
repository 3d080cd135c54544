package io.hearsay.internal.journal;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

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
    void shouldNotScanWholeSegmentForEachMessageThatWasStoredOutOfOrder()
    {
        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.open(context -> context.segmentLength(SEGMENT_LENGTH));
            for (int sequence = 1; sequence < COUNT; sequence += 2)
            {
                fixture.append(2, sequence + 1, 1, PAYLOAD_LENGTH);
                fixture.append(2, sequence, 1, PAYLOAD_LENGTH);
            }
            assertEquals(Set.of((long)COUNT), fixture.readRange(2, COUNT, COUNT));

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
    void shouldFindEveryRangeOfShuffledStreamsWhileSegmentsGrow()
    {
        final Random random = new Random(1);
        final List<Long> order = LongStream.rangeClosed(1, 5_000).boxed().collect(Collectors.toList());
        for (int i = 0; i < order.size(); i++)
        {
            Collections.swap(order, i, Math.min(order.size() - 1, i + random.nextInt(50)));
        }

        try (JournalFixture fixture = new JournalFixture(directory))
        {
            fixture.open();
            final TreeSet<Long> stored = new TreeSet<>();
            for (final long sequence : order)
            {
                fixture.append(2, sequence, 1, random.nextInt(PAYLOAD_LENGTH));
                fixture.append(3, sequence, 1, random.nextInt(PAYLOAD_LENGTH));
                stored.add(sequence);

                final long first = 1 + random.nextLong(sequence + 20);
                final long last = first + random.nextInt(20);
                assertEquals(
                    stored.subSet(first, true, last, true), fixture.readRange(2 + random.nextInt(2), first, last));
            }
        }
    }
}
