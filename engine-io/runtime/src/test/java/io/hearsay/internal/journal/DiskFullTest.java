package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.host.Disk;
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
 * Tests the journal with a full disk, a locked directory and an invalid configuration.
 */
@Timeout(60)
class DiskFullTest
{
    private static final long RETRY_NS = 1_000_000_000L;

    @TempDir
    Path parent;

    private JournalFixture fixture;
    private boolean isFull;
    private int attempts;
    private long volumeLength = Long.MAX_VALUE;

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

    private Journal open(final UnaryOperator<JournalBuilder> options)
    {
        return fixture.open(context -> options.apply(context.retryIntervalNs(RETRY_NS).disk(new Disk()
        {
            @Override
            public void beforeWrite(final Path file, final long position, final long length) throws IOException
            {
                if (isFull)
                {
                    attempts++;
                    JournalFixture.write(file, position, new byte[(int)length / 2]);
                    throw new IOException("No space left on device");
                }
            }

            @Override
            public long usableSpace(final Path path)
            {
                return volumeLength - fixture.names(".journal").size() * (long)JournalFixture.SEGMENT_LENGTH;
            }
        })));
    }

    private long fillUp(final long firstSequence)
    {
        long sequence = firstSequence;
        while (fixture.tryAppend(2, sequence, 1, 8_000) != MessageJournal.FULL)
        {
            sequence++;
            fixture.runMaintenance();
        }
        return sequence;
    }

    @Test
    void shouldReportFullDiskOnceAndResumeWhenSpaceIsFreed()
    {
        final Journal journal = open(context -> context);
        long sequence = 1;
        for (int episode = 1; episode <= 3; episode++)
        {
            isFull = true;
            sequence = fillUp(sequence);
            assertTrue(journal.isWriteFailing());
            assertEquals(episode, fixture.errors.size());
            final String message = fixture.errors.get(episode - 1).getMessage();
            assertTrue(message.startsWith("Journal " + fixture.directory + " cannot be written "), message);
            assertTrue(message.contains(": No space left on device. "), message);
            final int before = attempts;
            fixture.nowNs += RETRY_NS - 1;
            fixture.runMaintenance();
            assertEquals(before, attempts);
            fixture.nowNs += 1;
            fixture.runMaintenance();
            assertEquals(before + 1, attempts);
            assertEquals(episode, fixture.errors.size());
            assertEquals(MessageJournal.FULL, journal.appendGap(1, 1), "A short record must not seem a recovery");

            isFull = false;
            fixture.nowNs += RETRY_NS;
            fixture.runMaintenance();
            assertFalse(journal.isWriteFailing());
            assertTrue(journal.appendGap(3, 5) > 0);
            fixture.runMaintenance();
        }
        assertEquals(sequence - 1 + 3, fixture.readAll().size());
        fixture.reopen();
        assertEquals("2:1-" + (sequence - 1), fixture.restored());
        assertEquals(3, fixture.errors.size());
    }

    @Test
    void shouldLeaveAQuarterOfASmallVolumeFree()
    {
        volumeLength = 12L * JournalFixture.SEGMENT_LENGTH;
        open(context -> context.segmentLength(64 << 20));

        for (int sequence = 1; sequence < 3_000; sequence += 100)
        {
            fixture.fill(2, sequence, sequence + 99);
            fixture.nowNs += RETRY_NS;
            fixture.runMaintenance();
        }

        assertEquals(9, fixture.names(".journal").size());
        assertEquals(1, fixture.errors.size());
        assertTrue(fixture.errors.get(0).getMessage().contains("volume is nearly full"));
    }

    @Test
    void shouldOpenAndServeReadsOnFullDisk()
    {
        open(context -> context);
        fixture.fill(2, 1, 200);
        fixture.close();
        isFull = true;
        final Journal journal = open(context -> context);
        assertEquals("2:1-200", fixture.restored());
        assertEquals(200, fixture.readRange(2, 1, 200).size());
        fixture.fill(2, 201, 201);
        assertTrue(journal.isWriteFailing());
        assertEquals(200, fixture.readRange(2, 1, 201).size());
    }

    @Test
    void shouldRetainSegmentUntilIndexWriteSucceeds() throws IOException
    {
        fixture.open(context -> context.retainedLength(1));
        // Make the index write fail by creating a nonempty directory with the index file's name.
        final Path index = fixture.directory.resolve(SegmentDescriptor.indexName(0));
        Files.createDirectory(index);
        Files.createFile(index.resolve("in the way"));
        fixture.fill(2, 1, 200);
        assertEquals(1, fixture.errors.size(), fixture.errors.toString());
        fixture.nowNs += 10 * RETRY_NS;
        fixture.fill(2, 201, 300);
        assertEquals(1, fixture.errors.size(), fixture.errors.toString());
        assertTrue(Files.exists(fixture.segment(0)));
        assertEquals(300, fixture.readRange(2, 1, 300).size());

        Files.delete(index.resolve("in the way"));
        Files.delete(index);
        fixture.nowNs += 10 * RETRY_NS;
        fixture.runMaintenance();
        assertFalse(Files.exists(fixture.segment(0)));
        assertEquals(1, fixture.names(".journal").size());
        fixture.reopen();
        assertEquals("2:1-300", fixture.restored());
    }

    @Test
    void shouldRejectSecondWriterInSameProcess() throws IOException
    {
        fixture.open();
        fixture.append(2, 1, 1, 0);
        for (int i = 0; i < 2; i++)
        {
            final IOException ex = assertThrows(IOException.class, () -> fixture.context().open());
            assertTrue(
                ex.getMessage().contains(fixture.directory + ": is already locked by this process"), ex.getMessage());
        }
        fixture.append(2, 2, 1, 0);
        fixture.reopen();
        assertEquals("2:1-2", fixture.restored());
    }

    @Test
    void shouldRejectInvalidConfiguration()
    {
        for (final JournalBuilder context : List.of(
            fixture.context().segmentLength(1 << 19),
            fixture.context().segmentLength(3 << 20),
            fixture.context().segmentLength(1 << 29),
            fixture.context().retainedLength(-1),
            fixture.context().retainedMs(0),
            fixture.context().syncIntervalNs(0),
            fixture.context().retryIntervalNs(0),
            fixture.context().maxOrigins(0),
            fixture.context().maxOrigins(1 << 21)))
        {
            assertThrows(IllegalArgumentException.class, () -> context.open());
        }
        assertFalse(Files.exists(fixture.directory));
    }

    @Test
    void shouldExpireSegmentsWhileDiskIsFull()
    {
        open(context -> context.retainedMs(1_000));
        fixture.fill(2, 1, 200);
        isFull = true;
        fixture.fill(2, 201, 210);
        assertTrue(fixture.journal.isWriteFailing());
        for (int i = 0; i < 3; i++)
        {
            fixture.nowNs += RETRY_NS;
            fixture.nowMs += 1_000;
            fixture.runMaintenance();
        }
        assertTrue(Files.exists(fixture.directory.resolve(SegmentDescriptor.indexName(0))));
        assertFalse(Files.exists(fixture.segment(0)));
        assertEquals(1, fixture.errors.size(), fixture.errors.toString());
    }
}
