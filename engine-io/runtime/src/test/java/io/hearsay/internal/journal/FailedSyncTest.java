package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

import io.hearsay.internal.host.Disk;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the journal on a disk that, like Linux, does not write the data of a failed sync in a later sync. */
class FailedSyncTest
{
    @TempDir
    Path directory;

    private final FailingDisk disk = new FailingDisk();
    private JournalFixture fixture;

    @BeforeEach
    void start()
    {
        fixture = new JournalFixture(directory);
        fixture.open(context -> context.disk(disk));
        fixture.append(2, 1, 1, 100);
        runForASecond();
    }

    @AfterEach
    void stop()
    {
        fixture.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWriteTheRecordsAgainAfterAFailedSync(final boolean doWritesFail) throws IOException
    {
        final long synced = fixture.journal.syncedPosition();
        disk.failsSyncs = true;
        disk.failsRewrites = doWritesFail;
        fixture.fill(2, 2, 20);
        runForASecond();
        runForASecond();
        assertTrue(fixture.journal.isWriteFailing());
        assertEquals(synced, fixture.journal.syncedPosition());

        disk.failsSyncs = false;
        disk.failsRewrites = false;
        runForASecond();

        assertEquals(fixture.journal.position(), fixture.journal.syncedPosition());
        assertEquals(0, fixture.journal.damageCount());
        assertEquals("2:1-20", restoredAfterPowerFailure());
    }

    @Test
    void shouldLetTheNextProcessSyncTheRecords() throws IOException
    {
        disk.failsSyncs = true;
        fixture.fill(2, 2, 20);
        fixture.journal.close();

        disk.failsSyncs = false;
        fixture.open(context -> context.disk(disk));

        assertEquals("2:1-20", restoredAfterPowerFailure());
    }

    @Test
    void shouldCheckpointOnlyAfterWritingTheRecordsAgain() throws IOException
    {
        disk.failsSyncs = true;
        fixture.fill(2, 2, 20);
        fixture.journal.tables().begin();
        fixture.journal.tables().commit();
        fixture.runMaintenance();
        assertTrue(fixture.journal.tables().hasFailed());

        disk.failsSyncs = false;
        runForASecond();

        assertEquals("2:1-20", restoredAfterPowerFailure());
    }

    @Test
    void shouldReportAGapIfTheKernelHasDiscardedTheRecords()
    {
        final long synced = fixture.journal.syncedPosition();
        disk.failsSyncs = true;
        disk.evictsPages = true;
        fixture.fill(2, 2, 20);
        runForASecond();
        assertFalse(fixture.journal.tables().isDue(0));

        disk.failsSyncs = false;
        runForASecond();
        fixture.append(2, 21, 1, 100);

        assertEquals(
            List.of("2/1+1", "CORRUPT " + synced + "-" + JournalFixture.SEGMENT_LENGTH, "2/21+1"), fixture.readAll());
        assertTrue(fixture.errors.toString().contains("at offset " + synced + ": The operating system discarded"));
        assertTrue(fixture.journal.tables().isDue(0), "The lost records may include table writes.");
    }

    private void runForASecond()
    {
        fixture.nowNs += JournalContext.Timing.DEFAULT_SYNC_INTERVAL_NS;
        fixture.runMaintenance();
    }

    private String restoredAfterPowerFailure() throws IOException
    {
        final byte[] durable = disk.durable.clone();
        fixture.journal.close();
        Files.write(fixture.segment(0), durable);
        fixture.open();
        return fixture.restored();
    }

    /** Tracks which bytes of the first segment have reached the device. */
    private final class FailingDisk implements Disk
    {
        private final BitSet dirty = new BitSet();
        private byte[] durable = new byte[0];
        private boolean failsSyncs;
        private boolean failsRewrites;
        private boolean evictsPages;

        @Override
        public void beforeWrite(final Path file, final long position, final long length) throws IOException
        {
            if (isSegment(file))
            {
                if (failsRewrites && position < Files.size(file))
                {
                    throw new IOException("Input/output error");
                }
                dirty.set((int)position, (int)(position + length));
            }
        }

        @Override
        public void force(final Path path, final FileChannel channel, final boolean hasMetadata) throws IOException
        {
            if (!isSegment(path))
            {
                return;
            }

            final byte[] cached = Files.readAllBytes(path);
            durable = Arrays.copyOf(durable, cached.length);
            if (failsSyncs)
            {
                dirty.clear();
                if (evictsPages)
                {
                    JournalFixture.write(path, 0, durable);
                }
                throw new IOException("Input/output error");
            }
            dirty.stream().forEach(i -> durable[i] = cached[i]);
            dirty.clear();
        }

        private boolean isSegment(final Path file)
        {
            return file.toString().startsWith(fixture.segment(0).toString());
        }
    }
}
