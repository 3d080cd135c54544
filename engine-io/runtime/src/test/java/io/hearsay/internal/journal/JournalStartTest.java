package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks that the journal stores the start position of each stream. */
class JournalStartTest
{
    @TempDir
    Path directory;

    private JournalFixture fixture;

    @BeforeEach
    void createFixture()
    {
        fixture = new JournalFixture(directory.resolve("journal"));
    }

    @AfterEach
    void closeFixture()
    {
        fixture.close();
    }

    @Test
    void shouldRestoreTimeOfEachOriginsLastMessage()
    {
        fixture.nowMs = 1_000;
        fixture.open();
        fixture.append(2, 1, 1, 5);
        fixture.nowMs = 2_000;
        fixture.fill(3, 1, 200); // The first segment is completed, so its index has the time of origin 2.
        fixture.nowMs = 3_000;
        fixture.append(4, 1, 1, 5);
        fixture.nowMs = 4_000;
        fixture.append(3, 201, 1, 5);

        fixture.reopen();

        assertEquals(1_000, fixture.restored(2).lastAppendMs());
        assertEquals(3_000, fixture.restored(4).lastAppendMs());
        assertEquals(4_000, fixture.restored(3).lastAppendMs());
    }

    @Test
    void shouldRestoreLatestStartOfEachOrigin()
    {
        fixture.open();
        start(2, 50);
        start(2, 40);
        start(-3, 7);
        fixture.append(-3, 10, 2, 5);
        fixture.append(4, 1, 1, 5);
        fixture.reopen();

        assertEquals(List.of("2:40", "-3:7"), starts(fixture));
        assertEquals("-3:8-11 2:41-40 4:1-1", fixture.restored());
        assertEquals(JournalFixture.NONE, fixture.journal.storedFrom(2));
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldRestoreStartAfterProcessCrash() throws IOException
    {
        fixture.open();
        start(2, 50);
        fixture.runMaintenance();

        // Copy the segment before any shutdown work, to get the state that a killed process leaves.
        try (JournalFixture restarted = new JournalFixture(directory.resolve("copy")))
        {
            JournalDirectory.claim(restarted.context().build()).close();
            Files.copy(fixture.segment(0), restarted.segment(0));
            restarted.open();
            assertEquals(List.of("2:50"), starts(restarted));
            assertEquals(List.of(), restarted.errors);
        }
    }

    @Test
    void shouldKeepStartsAfterRetentionRemovesTheirSegment()
    {
        for (int run = 0; run < 2; run++)
        {
            fixture.open(context -> context.retainedLength(3L * JournalFixture.SEGMENT_LENGTH));
            start(10 + run, 50);
            fixture.fill(3, 1 + 700 * run, 700 + 700 * run);
            assertTrue(fixture.journal.storedFrom(3) > 1 + 700 * run);
            fixture.journal.close();
        }
        fixture.open();

        assertEquals(List.of("10:50", "11:50"), starts(fixture));
        assertEquals(1_400, fixture.restored(3).delivered());
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldPreferStartRecordToOlderIndexEntry()
    {
        fixture.open();
        start(2, 50);
        fixture.fill(3, 1, 131);
        assertEquals(1, fixture.names(".index").size());
        start(2, 40);
        fixture.reopen();

        assertEquals(List.of("2:40"), starts(fixture));
    }

    @Test
    void shouldRecoverStartFromSegmentWhenIndexIsCorrupt()
    {
        fixture.open();
        start(2, 50);
        fixture.fill(3, 1, 131);
        fixture.abandon();
        JournalFixture.flip(fixture.directory.resolve(SegmentDescriptor.indexName(0)), 70);
        fixture.open();

        assertEquals(List.of("2:50"), starts(fixture));
        assertEquals(1, fixture.journal.damageCount());
    }

    @Test
    void shouldSkipCorruptStartRecord()
    {
        fixture.open();
        start(2, 50);
        final long corrupt = fixture.journal.position();
        start(2, 60);
        start(3, 70);
        fixture.abandon();
        JournalFixture.flip(fixture.segment(0), corrupt + RecordDescriptor.BODY_OFFSET);
        fixture.open();

        assertEquals(List.of("2:50", "3:70"), starts(fixture));
        assertEquals(1, fixture.journal.damageCount());
    }

    @Test
    void shouldHideStartsFromReaders() throws IOException
    {
        fixture.open();
        start(2, 50);
        fixture.append(2, 51, 1, 5);
        start(3, 7);

        assertEquals(List.of("2/51+1"), fixture.readAll());
        assertEquals(List.of(51L), List.copyOf(fixture.readRange(2, 1, 100)));
        assertEquals(List.of(), List.copyOf(fixture.readRange(3, 1, 100)));

        fixture.fill(4, 1, 131);
        new JournalInspector(fixture.directory, fixture.errors::add).verify();
        assertEquals(List.of(), fixture.errors);
    }

    @Test
    void shouldEvictStartOfLeastRecentlyActiveOrigin()
    {
        fixture.open();
        start(2, 20);
        start(3, 30);
        fixture.append(2, 21, 1, 5);
        start(4, 40);
        fixture.journal.close();
        fixture.open(context -> context.maxOrigins(2));

        assertEquals(List.of("2:20", "4:40"), starts(fixture));
    }

    @Test
    void shouldRejectStartWhileJournalIsFull()
    {
        fixture.open();
        long sequence = 1;
        while (fixture.journal.appendStart(2, sequence, fixture.nowMs))
        {
            assertTrue(++sequence < JournalFixture.SEGMENT_LENGTH, "The journal never became full.");
        }
        assertFalse(fixture.journal.appendStart(3, 30, fixture.nowMs));
        fixture.runMaintenance();
        start(4, 40);
        fixture.reopen();

        assertEquals(List.of("2:" + (sequence - 1), "4:40"), starts(fixture));
    }

    @Test
    void shouldRejectSequenceBelowOne()
    {
        fixture.open();
        assertThrows(IllegalArgumentException.class, () -> fixture.journal.appendStart(2, 0, fixture.nowMs));
    }

    private void start(final long origin, final long sequence)
    {
        assertTrue(fixture.journal.appendStart(origin, sequence, fixture.nowMs));
    }

    private static List<String> starts(final JournalFixture source)
    {
        return source.journal.restore().stream().filter(stream -> stream.skipped() > 0)
            .map(stream -> stream.origin() + ":" + stream.skipped()).toList();
    }
}
