package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.IoUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests records that just fit, or just fail to fit, into the remaining space of a segment.
 */
@Timeout(120)
class SegmentBoundaryTest
{
    private static final int OVERHEAD =
        RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
    private static final long FIRST_END = SegmentDescriptor.MIN_LENGTH;

    @TempDir
    Path parent;

    private long sequence;

    /** Fills the first segment until exactly the given number of bytes remain. */
    private void fill(final JournalFixture fixture, final int left)
    {
        sequence = 0;
        long position = fixture.append(3, ++sequence, 1, 0);
        while (FIRST_END - left - position > 2 * 8_048)
        {
            position = fixture.append(3, ++sequence, 1, 8_000);
        }
        while (FIRST_END - left - position > 0)
        {
            final long rest = FIRST_END - left - position;
            // Split a large remainder in half, so that the final record is not below the minimum length.
            final long length = rest > 8_000 ? rest / 2 & -8 : rest;
            position = fixture.append(3, ++sequence, 1, (int)length - OVERHEAD);
        }
        assertEquals(FIRST_END - left, position);
    }

    @Test
    void shouldRollSegmentWithAnyRemainingSpace()
    {
        int number = 0;
        for (int left = 0; left <= 112; left += Seeded.count(56, 8))
        {
            for (int payloadLength = 0; payloadLength <= 104; payloadLength += step(payloadLength))
            {
                if (left > 64 && payloadLength % 4 != 0)
                {
                    continue;
                }
                final String description = "left " + left + ", payload " + payloadLength;
                try (JournalFixture fixture = new JournalFixture(parent.resolve("journal-" + number++ % 2)))
                {
                    check(fixture, left, payloadLength, description);
                    assertEquals(List.of(), fixture.errors, description);
                }
                IoUtil.delete(parent.resolve("journal-0").toFile(), true);
                IoUtil.delete(parent.resolve("journal-1").toFile(), true);
            }
        }
    }

    private static int step(final int payloadLength)
    {
        return payloadLength < 24 ? Seeded.count(8, 1) : Seeded.count(80, 13);
    }

    private void check(final JournalFixture fixture, final int left, final int payloadLength, final String description)
    {
        fixture.open(context -> context.syncPolicy(SyncPolicy.NONE));
        fill(fixture, left);
        final int length = OVERHEAD + payloadLength;
        final boolean isFitting = (length + 7 & -8) <= left;
        final long position = fixture.append(3, ++sequence, 1, payloadLength);
        assertEquals(
            (isFitting ? FIRST_END - left : FIRST_END + SegmentDescriptor.HEADER_LENGTH) + (length + 7 & -8),
            position,
            description);
        final List<String> records = new ArrayList<>();
        for (int i = 1; i <= sequence; i++)
        {
            records.add("3/" + i + "+1");
        }
        assertEquals(records, fixture.readAll(), description);
        assertEquals(sequence, fixture.readRange(3, 1, sequence).size(), description);

        fixture.reopen();
        assertEquals(position, fixture.journal.position(), description);
        assertEquals("3:1-" + sequence, fixture.restored(), description);
        assertTrue(fixture.append(3, ++sequence, 1, 100) > position, description);
        records.add("3/" + sequence + "+1");
        assertEquals(records, fixture.readAll(), description);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "An open file cannot be deleted or replaced.")
    void shouldNotReportRemovalOfFullyReadSegment() throws IOException
    {
        try (JournalFixture fixture = new JournalFixture(parent.resolve("journal")))
        {
            fixture.open();
            fill(fixture, 0);
            fixture.runMaintenance();
            try (JournalReader reader = JournalReader.open(fixture.directory))
            {
                final CountingHandler handler = new CountingHandler();
                while (handler.count < sequence)
                {
                    reader.poll(handler, 1);
                }
                assertEquals(FIRST_END, reader.position());
                Files.delete(fixture.segment(0));
                assertEquals(List.of(), JournalFixture.read(reader));
                assertEquals(FIRST_END, reader.position());
            }
        }
    }
}
