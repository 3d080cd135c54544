package io.hearsay.internal.alloc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.journal.JournalBuilder;
import io.hearsay.internal.journal.SyncPolicy;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that the agent's journal calls do not allocate while the maintenance thread creates and removes segments.
 */
@Timeout(120)
class JournalAllocationTest implements MessageJournal.ReadHandler
{
    private static final int APPENDS = 20_000;
    private static final int ORIGINS = 100;
    private static final int MAX_BATCHES = 18;

    private final UnsafeBuffer batch = new UnsafeBuffer(ByteBuffer.allocateDirect(1_024));
    private final List<Throwable> errors = new ArrayList<>();
    private long sequence;
    private long batchesRead;
    private long readsCompleted;
    private long lowestStored;

    @Test
    void shouldAllocateNothingOnAgentThread(@TempDir final Path directory) throws IOException
    {
        try (Journal journal = new JournalBuilder(directory)
            .segmentLength(1024 * 1024)
            .maxOrigins(ORIGINS / 2)
            .retainedLength(4 * 1024 * 1024)
            .syncPolicy(SyncPolicy.NONE)
            .errorHandler(errors::add).open())
        {
            exchange(journal);
            exchange(journal); // Warm up until the retention policy starts to remove segments.
            Allocation.assertEndsAtZero(MAX_BATCHES, () -> exchange(journal));

            Await.until(() -> journal.position() > 3 * journal.totalLength() | poll(journal), "segments to be removed");
            assertTrue(batchesRead > 0 && readsCompleted > 0 && lowestStored > 1);
        }
        assertEquals(List.of(), errors);
    }

    private boolean poll(final Journal journal)
    {
        return journal.poll(this, 1) < 0;
    }

    private void exchange(final Journal journal)
    {
        for (int i = 0; i < APPENDS; i++)
        {
            sequence++;
            final int length = putBatch(sequence);
            while (journal.append(batch, 0, length, false, sequence) == MessageJournal.FULL)
            {
                journal.poll(this, 16);
            }
            if (sequence % 64 == 0)
            {
                journal.requestRead(sequence, 0, sequence - 10, sequence);
                journal.appendGap(1, sequence);
                journal.appendStart(ORIGINS + sequence, sequence, sequence);
            }
            journal.poll(this, 16);
            final long from = journal.storedFrom(origin(sequence));
            if (from != Long.MAX_VALUE)
            {
                lowestStored = from;
            }
        }
    }

    /** Alternates between origin 0, which is never evicted, and other origins that are evicted repeatedly. */
    private static long origin(final long sequence)
    {
        return sequence % 2 == 0 ? 0 : sequence % ORIGINS;
    }

    private int putBatch(final long sequence)
    {
        BatchFlyweight.putHeader(batch, 0, origin(sequence), sequence, 1, 1, 1);
        BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH, 400);
        return BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH + 400;
    }

    @Override
    public boolean onBatch(final long token, final DirectBuffer buffer, final int offset, final int length)
    {
        batchesRead++;
        return batchesRead % 5 != 0;
    }

    @Override
    public void onEnd(final long token)
    {
        readsCompleted++;
    }
}
