package io.hearsay.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.journal.JournalBuilder;
import io.hearsay.internal.journal.SyncPolicy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A child process that appends to a journal and records in a ledger file how far it has been written.
 * Each message's length and contents are derived from its sequence number.
 */
public final class JournalProcess
{
    static final long ORIGIN = 5;
    static final int SEGMENT_LENGTH = 1024 * 1024;

    private static final int MAX_PAYLOAD_LENGTH = 3_000;

    private JournalProcess()
    {
    }

    static List<String> command(final String... args)
    {
        final List<String> command = ChildJvm.command(JournalProcess.class, args);
        command.addAll(1, ChildJvm.moduleFlags());
        return command;
    }

    static JournalBuilder context(final Path directory)
    {
        return new JournalBuilder(directory).segmentLength(SEGMENT_LENGTH).syncPolicy(SyncPolicy.NONE);
    }

    static int putBatch(final UnsafeBuffer batch, final long sequence)
    {
        final int length = (int)(sequence * 7_919 % MAX_PAYLOAD_LENGTH);
        BatchFlyweight.putHeader(batch, 0, ORIGIN, sequence, 1, 1, 1);
        BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH, length);
        final int at = BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
        batch.setMemory(at, length, (byte)(sequence | 1));
        return at + length;
    }

    /**
     * Appends messages until the last sequence number is reached or the process is killed.
     *
     * @param args the journal directory, the ledger file, the first and last sequence numbers, and optionally the
     *     retained length in bytes.
     */
    public static void main(final String[] args)
    {
        ChildJvm.endWithParent();
        try (ClientLedger ledger = new ClientLedger(Path.of(args[1])))
        {
            final JournalBuilder context = context(Path.of(args[0])).retryIntervalNs(1_000_000).errorHandler(ex ->
            {
                System.out.println("error " + ex.getMessage());
                System.out.flush();
            });
            final Journal journal =
                (args.length > 4 ? context.retainedLength(Long.parseLong(args[4])) : context).open();
            final UnsafeBuffer batch = new UnsafeBuffer(new byte[MAX_PAYLOAD_LENGTH + 100]);
            final long last = Long.parseLong(args[3]);
            long sequence = Long.parseLong(args[2]);
            final Queue<long[]> unwritten = new ArrayDeque<>();
            System.out.println("ready");
            System.out.flush();
            while (sequence <= last)
            {
                if (journal.append(batch, 0, putBatch(batch, sequence), true, sequence) != MessageJournal.FULL)
                {
                    unwritten.add(new long[]{sequence++, journal.position()});
                }
                while (!unwritten.isEmpty() && unwritten.peek()[1] <= journal.writtenPosition())
                {
                    ledger.accepted(0, unwritten.peek()[0]);
                    ledger.accepted(1, unwritten.remove()[1]);
                }
            }
            journal.close();
            System.out.println("done");
        }
        catch (final IOException ex)
        {
            System.out.println("failed " + ex);
            System.exit(1);
        }
        System.exit(0);
    }
}
