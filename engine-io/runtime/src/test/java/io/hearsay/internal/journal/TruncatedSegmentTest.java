package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.hearsay.internal.core.testing.Posix;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests truncating a segment file while it is being written. The journal must report the loss and continue in the next
 * segment.
 */
@Timeout(60)
class TruncatedSegmentTest
{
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

    @ParameterizedTest
    @CsvSource({"NONE,0", "NONE,4096", "NONE,200000", "INTERVAL,0", "INTERVAL,200000", "EACH_BATCH,4096"})
    void shouldContinueInNextSegment(final SyncPolicy policy, final long length) throws IOException
    {
        fixture.open(context -> context.syncPolicy(policy));
        for (int sequence = 1; sequence <= 40; sequence++)
        {
            fixture.append(5, sequence, 1, 8_000);
        }
        fixture.runMaintenance();
        fixture.append(5, 41, 1, 8_000);
        JournalFixture.truncate(fixture.segment(0), length);
        fixture.runMaintenance();
        fixture.append(5, 42, 1, 8_000);
        assertTrue(fixture.journal.position() > JournalFixture.SEGMENT_LENGTH);
        fixture.fill(5, 43, 300);
        assertEquals(1, fixture.journal.damageCount());
        assertEquals(1, fixture.errors.size(), fixture.errors.toString());
        assertTrue(fixture.errors.get(0).getMessage().contains("was truncated"), fixture.errors.toString());
        assertEquals(100, fixture.readRange(5, 201, 300).size());

        fixture.reopen();
        assertTrue(fixture.restored().endsWith("-300"), fixture.restored());
        assertEquals(100, fixture.readRange(5, 201, 300).size());
    }

    @Test
    void shouldCloseImmediatelyAfterTruncation()
    {
        fixture.open();
        for (int sequence = 1; sequence <= 40; sequence++)
        {
            fixture.append(5, sequence, 1, 8_000);
        }
        fixture.runMaintenance();
        JournalFixture.truncate(fixture.segment(0), 4_096);
        fixture.journal.close();
        assertEquals(1, fixture.journal.damageCount());
        assertEquals(1, fixture.errors.size(), fixture.errors.toString());
    }

    @Test
    void shouldTolerateTruncatedIndexes()
    {
        fixture.open(context -> context.retainedLength(6L * JournalFixture.SEGMENT_LENGTH));
        for (int origin = 1_000; origin < 3_000; origin++)
        {
            fixture.append(origin, 1, 1, 0);
        }
        fixture.fill(5, 1, 600);
        for (final String index : fixture.names(".index"))
        {
            JournalFixture.truncate(fixture.directory.resolve(index), 0);
        }
        assertEquals(0, fixture.readRange(1_000, 1, 1).size() + fixture.readRange(2_999, 1, 1).size());
        assertTrue(fixture.journal.damageCount() > 0);
        assertTrue(fixture.readRange(5, 1, 600).contains(600L));
        fixture.fill(5, 601, 2_000);
        assertEquals(6, fixture.names(".journal").size());
        fixture.reopen();
        assertTrue(fixture.restored().startsWith("5:1-2000 1000:1-1 "), fixture.restored());
        assertEquals(2_000, fixture.readRange(5, fixture.journal.storedFrom(5), 2_000).last());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "An open file cannot be deleted or replaced.")
    void shouldKeepSyncingWhenSegmentFileIsReplaced(final boolean isLink) throws IOException
    {
        fixture.open();
        fixture.fill(5, 1, 1);
        for (int sequence = 2; sequence <= 131; sequence++)
        {
            fixture.append(5, sequence, 1, 8_000);
        }
        assertTrue(fixture.journal.position() > JournalFixture.SEGMENT_LENGTH);
        final Path moved = Files.move(fixture.segment(0), parent.resolve("moved"));
        if (isLink)
        {
            Posix.symlink(fixture.segment(0), moved);
        }
        else
        {
            Files.createDirectory(fixture.segment(0));
        }
        fixture.fill(5, 132, 2_000);
        fixture.nowNs += 1_000_000_000L;
        fixture.runMaintenance();
        assertEquals(fixture.journal.position(), fixture.journal.syncedPosition());
    }
}
