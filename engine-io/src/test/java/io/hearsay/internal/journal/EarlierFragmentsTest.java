package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.rings.MessageAssembler;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.internal.journal.JournalFixture.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Each message in these tests has two fragments, of which the first has an odd sequence number. */
class EarlierFragmentsTest implements EarlierFragments.Listener
{
    private static final long ORIGIN = 9;
    private static final int FRAGMENT = BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
    private static final int LENGTH = FragmentFlyweight.HEADER_LENGTH + 1;

    private final UnsafeBuffer batch = new UnsafeBuffer(new byte[FRAGMENT + LENGTH]);
    private final List<String> reports = new ArrayList<>();
    private final MessageAssembler assembler = new MessageAssembler(1 << 20, length -> true, () -> 0, this);
    private JournalFixture fixture;
    private EarlierFragments earlier;
    private int scanCount;

    @BeforeEach
    void open(@TempDir final Path directory)
    {
        fixture = new JournalFixture(directory);
        fixture.open(context -> context.retainedLength(6L * SEGMENT_LENGTH));
    }

    @AfterEach
    void close()
    {
        fixture.close();
    }

    @Test
    void shouldScanOnlySegmentsThatNoIndexRulesOut() throws IOException
    {
        append(1);
        append(4);
        fixture.fill(5, 1, 500);

        assertFalse(completes(5));
        assertEquals(1, scanCount, "Only the active segment lacks an index");
        assertTrue(completes(3));
        assertTrue(completes(2));
        assertEquals(2, scanCount);
        assertEquals(List.of(), reports);
    }

    @Test
    void shouldFindFragmentsWithoutValidIndexes() throws IOException
    {
        append(1);
        fixture.fill(5, 1, 300);
        JournalFixture.flip(fixture.directory.resolve(SegmentDescriptor.indexName(0)), 70);
        Files.delete(fixture.directory.resolve(SegmentDescriptor.indexName(SEGMENT_LENGTH)));

        assertTrue(completes(2));
        assertEquals(List.of(), reports);
    }

    @Test
    void shouldReportRemovedSegmentOnlyIfItMayHaveContainedAFragment() throws IOException
    {
        append(2);
        fixture.fill(5, 1, 140);
        append(3);
        fixture.fill(5, 141, 700);

        assertTrue(completes(4));
        assertEquals(List.of(), reports);
        assertFalse(completes(1));
        assertEquals(List.of("REMOVED from 0 to " + SEGMENT_LENGTH), reports);
    }

    @Test
    void shouldNotReportRemovedSegmentWhoseIndexWasWrittenAfterLaterFragments() throws IOException
    {
        // A directory in place of the second index delays that index.
        final Path index = fixture.directory.resolve(SegmentDescriptor.indexName(SEGMENT_LENGTH));
        Files.createDirectories(index.resolve("obstacle"));
        append(2);
        fixture.fill(5, 1, 270);
        append(3);
        IoUtil.delete(index.toFile(), false);
        fixture.errors.clear();
        fixture.nowNs += TimeUnit.MINUTES.toNanos(1);
        fixture.fill(5, 271, 830);

        assertTrue(completes(4));
        assertEquals(List.of(), reports);
        assertFalse(completes(1));
        assertEquals(List.of("REMOVED from 0 to " + 2 * SEGMENT_LENGTH), reports);
    }

    @Test
    void shouldFindFragmentOfEvictedOriginAfterRestart() throws IOException
    {
        appendAndEvict();
        fixture.reopen();
        fixture.fill(5, 141, 400);

        assertTrue(completes(2));
        assertEquals(List.of(), reports);
    }

    @Test
    void shouldReportRemovedFragmentOfEvictedOrigin() throws IOException
    {
        appendAndEvict();
        fixture.fill(5, 141, 830);

        assertFalse(completes(2));
        assertEquals(List.of("REMOVED from 0 to " + 2 * SEGMENT_LENGTH), reports);
    }

    @Test
    void shouldNotReportRemovedSegmentAfterEvictionOfLongDepartedOrigins() throws IOException
    {
        fixture.close();
        fixture.open(context -> context.retainedLength(6L * SEGMENT_LENGTH).maxOrigins(4_097));
        for (int i = 0; i < 5_000; i++)
        {
            fixture.append(100 + i, 1, 1, 1);
        }
        fixture.fill(5, 1, 830);
        append(1);

        assertTrue(completes(2));
        assertEquals(List.of(), reports);
    }

    @Test
    void shouldReportRemovedFragmentThatAMergedRangeCovers() throws IOException
    {
        fixture.close();
        fixture.open(context -> context.retainedLength(6L * SEGMENT_LENGTH).maxRanges(1));
        append(3);
        fixture.fill(5, 1, 270);
        append(1);
        append(5);
        fixture.fill(5, 271, 830);

        assertFalse(completes(4));
        assertEquals(List.of("REMOVED from 0 to " + 2 * SEGMENT_LENGTH), reports);
    }

    @Test
    void shouldReportFragmentThatIsRemovedAfterTheScan() throws IOException
    {
        append(1);
        append(3);
        assertTrue(completes(4));
        fixture.fill(5, 1, 700);

        assertFalse(completes(2));
        assertEquals(List.of("REMOVED from 64 to 65"), reports);
    }

    @Test
    void shouldReportCorruptFragment() throws IOException
    {
        append(1);
        final long end = fixture.journal.position();
        append(3);
        JournalFixture.flip(fixture.segment(0), 100);

        assertFalse(completes(2));
        assertTrue(completes(4));
        assertEquals(List.of("CORRUPT from 64 to " + end), reports);
    }

    @Test
    void shouldReportMessagesBeyondTheLimitOfIncompleteMessages() throws IOException
    {
        for (int i = 0; i <= EarlierFragments.MAX_EXTENTS; i++)
        {
            append(2L * i + 1);
        }

        completes(2);

        assertEquals(1, reports.size());
        assertFalse(completes(Long.parseLong(reports.get(0)) + 1));
        assertTrue(completes(2L * EarlierFragments.MAX_EXTENTS + 2));
    }

    @Override
    public void onIncomplete(final long origin, final long first, final long last)
    {
        reports.add(Long.toString(first));
    }

    @Override
    public void onSkip(final long position, final long nextPosition, final SkipCause cause)
    {
        reports.add(cause + " from " + position + " to " + nextPosition);
    }

    /** Passes a fragment to a reader that starts where the journal ended at the first call. */
    private boolean completes(final long sequence) throws IOException
    {
        if (earlier == null)
        {
            earlier = new EarlierFragments(fixture.directory, fixture.journal.position(), assembler, this);
        }
        encode(sequence);
        while (!earlier.load(ORIGIN, sequence, batch, FRAGMENT, LENGTH))
        {
            assertTrue(++scanCount < 100);
        }
        return assembler.add(ORIGIN, sequence, batch, FRAGMENT, LENGTH);
    }

    /** Appends a first fragment, and completes its segment with an index that does not list the origin. */
    private void appendAndEvict()
    {
        fixture.close();
        fixture.open(context -> context.retainedLength(6L * SEGMENT_LENGTH).maxOrigins(1));
        append(1);
        fixture.fill(5, 1, 140);
    }

    private void append(final long sequence)
    {
        encode(sequence);
        assertTrue(fixture.journal.append(batch, 0, batch.capacity(), false, fixture.nowMs) > 0);
        fixture.runMaintenance();
    }

    private void encode(final long sequence)
    {
        final int index = (int)(sequence - 1) % 2;
        BatchFlyweight.putHeader(batch, 0, ORIGIN, sequence, 0, 1, 1);
        BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH, LENGTH);
        BatchFlyweight.markFragment(batch, BatchFlyweight.HEADER_LENGTH);
        FragmentFlyweight.putHeader(batch, FRAGMENT, index, index, 2);
    }
}
