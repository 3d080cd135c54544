package io.hearsay.engine;

import java.nio.file.Path;
import java.util.List;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.journal.JournalBuilder;
import io.hearsay.internal.journal.SyncPolicy;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Verifies that a peer that keeps changing its node ID cannot exhaust the heap through the journal. The journal must
 * keep appending and restart successfully with a 64 MiB heap.
 */
@Tag("long")
@Timeout(120)
class ManyOriginsTest
{
    private static final int SEGMENT_LENGTH = 4 * 1024 * 1024;
    private static final int ORIGINS = 600_000;

    @Test
    void shouldBoundHeapUsageWithManyOrigins(@TempDir final Path directory)
    {
        for (final String first : List.of("1", Integer.toString(ORIGINS + 1)))
        {
            final List<String> command = ChildJvm.command(ManyOriginsTest.class, directory.toString(), first);
            command.addAll(1, ChildJvm.moduleFlags());
            try (ChildJvm process = ChildJvm.start(command))
            {
                assertEquals("all appended, the last one is stored", process.line());
                assertEquals(0, process.exitCode());
            }
        }
    }

    /**
     * Appends one empty message for each of many publishers.
     *
     * @param args the journal directory and the first publisher's node ID.
     */
    public static void main(final String[] args) throws Exception
    {
        ChildJvm.endWithParent();
        final long first = Long.parseLong(args[1]);
        final UnsafeBuffer batch = new UnsafeBuffer(new byte[100]);
        try (Journal journal = new JournalBuilder(Path.of(args[0]))
            .segmentLength(SEGMENT_LENGTH)
            .syncPolicy(SyncPolicy.NONE)
            .errorHandler(ManyOriginsTest::fail)
            .manualMaintenance(true).open())
        {
            for (long origin = first; origin < first + ORIGINS; origin++)
            {
                BatchFlyweight.putHeader(batch, 0, origin, 1, 1, 1, 1);
                BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH, 0);
                final int length = BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
                while (journal.append(batch, 0, length, false, 1) == MessageJournal.FULL)
                {
                    journal.maintenance().doWork();
                }
            }
            while (journal.maintenance().doWork() > 0)
            {
                // Run journal maintenance until it has processed all appended records.
            }
            System.out.println("all appended, the last one is " +
                (journal.storedFrom(first + ORIGINS - 1) == 1 ? "stored" : "lost"));
        }
    }

    private static void fail(final Throwable ex)
    {
        System.out.println(ex);
        Runtime.getRuntime().halt(1);
    }
}
