package io.hearsay.engine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Posix;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.journal.JournalHandler;
import io.hearsay.internal.journal.JournalInspector;
import io.hearsay.internal.journal.JournalReader;
import io.hearsay.internal.journal.SkipCause;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests a journal in a child process that is killed while appending, runs out of disk space, or competes with another
 * process for the journal directory.
 */
@Tag("ci")
@Timeout(180)
class JournalDeathTest
{
    private static final int KILLS = Seeded.count(2, 30);
    private static final String UNLIMITED = Long.toString(Long.MAX_VALUE);

    @TempDir
    Path parent;

    private final List<ChildJvm> children = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private final UnsafeBuffer batch = new UnsafeBuffer(new byte[8_192]);

    @AfterEach
    void stop()
    {
        children.forEach(ChildJvm::close);
        assertEquals(List.of(), errors);
    }

    private ChildJvm start(final List<String> command)
    {
        final ChildJvm child = ChildJvm.start(command);
        children.add(child);
        return child;
    }

    private ChildJvm start(final long first, final String last)
    {
        return start(JournalProcess.command(
            journal().toString(), ledger().toString(), Long.toString(first), last));
    }

    private Path journal()
    {
        return parent.resolve("journal");
    }

    private Path ledger()
    {
        return parent.resolve("ledger");
    }

    @Test
    void shouldRecoverAllWrittenRecordsAfterKill()
    {
        final long[] next = {1};
        try (ClientLedger ledger = new ClientLedger(ledger());
            JournalReader reader = reader())
        {
            final long[] read = {1};
            Seeded.run(KILLS, random ->
            {
                final ChildJvm child = start(next[0], UNLIMITED);
                assertEquals("ready", child.line());
                final long killAt = next[0] + (1L << random.nextInt(12)) + random.nextInt(16);
                Await.until(() -> ledger.accepted(0) >= killAt, "the child to append");
                child.kill();

                final long accepted = ledger.accepted(0);
                read[0] = read(reader, read[0]);
                assertTrue(read[0] > accepted, () -> "read to " + read[0] + ", accepted to " + accepted);
                next[0] = recoverAndAppend(accepted, ledger.accepted(1));
                assertEquals(next[0] - 1, read[0] = read(reader, read[0]) - 1);
                read[0]++;
            });
        }
    }

    @Test
    void shouldStayIntactIfKilledWhileRemovingSegments() throws IOException
    {
        final long[] next = {1};
        final long[] removed = new long[1];
        try (ClientLedger ledger = new ClientLedger(ledger()))
        {
            Seeded.run(Seeded.count(1, 15), random ->
            {
                final ChildJvm child = start(JournalProcess.command(
                    journal().toString(),
                    ledger().toString(),
                    Long.toString(next[0]),
                    UNLIMITED,
                    Integer.toString(3 * JournalProcess.SEGMENT_LENGTH)));
                assertEquals("ready", child.line());
                final long killAt = next[0] + Seeded.count(15_000, 5_000) + random.nextInt(1_000);
                Await.until(() -> ledger.accepted(0) >= killAt, "the child to append");
                child.kill();

                final long accepted = ledger.accepted(0);
                try (Journal journal = JournalProcess.context(journal()).errorHandler(errors::add).open())
                {
                    assertEquals(0, journal.damageCount());
                    final long last = journal.restore().get(0).delivered();
                    assertTrue(last >= accepted, () -> last + " of " + accepted);
                    removed[0] = journal.storedFrom(JournalProcess.ORIGIN);
                    assertEquals(last + 1, readFrom(removed[0]));
                    next[0] = last + 1;
                }
                catch (final IOException ex)
                {
                    throw new UncheckedIOException(ex);
                }
            });
        }
        // Retention must have deleted many segments by now.
        assertTrue(removed[0] > 10_000, () -> "stored from " + removed[0]);
        final JournalInspector inspector = new JournalInspector(journal(), errors::add);
        inspector.verify();
        assertEquals(0, inspector.damageCount());
    }

    private long readFrom(final long first) throws IOException
    {
        try (JournalReader reader = JournalReader.open(journal()))
        {
            return read(reader, first);
        }
    }

    private JournalReader reader()
    {
        try
        {
            Files.createDirectories(journal());
            return JournalReader.open(journal());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /**
     * Recovers the journal and appends one record. The journal must contain every record that was known to be written.
     */
    private long recoverAndAppend(final long accepted, final long position)
    {
        try (Journal journal = JournalProcess.context(journal()).errorHandler(errors::add).open())
        {
            final long last = journal.restore().stream().mapToLong(MessageJournal.StreamPosition::delivered).sum();
            assertTrue(last >= accepted, () -> last + " of " + accepted);
            assertTrue(journal.position() >= position, () -> journal.position() + " of " + position);
            assertEquals(1, journal.storedFrom(JournalProcess.ORIGIN));
            final long sequence = last + 1;
            Await.until(
                () -> journal.append(batch, 0, JournalProcess.putBatch(batch, sequence), true, 0) > 0, "free capacity");
            return sequence + 1;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Verifies that the messages from a sequence number onward are contiguous and intact. Returns the next number. */
    private long read(final JournalReader reader, final long first)
    {
        final long[] next = {first};
        final UnsafeBuffer expected = new UnsafeBuffer(new byte[8_192]);
        final JournalHandler handler = new JournalHandler()
        {
            @Override
            public void onBatch(
                final long position,
                final boolean isLocal,
                final long timeMs,
                final DirectBuffer buffer,
                final int offset,
                final int length)
            {
                assertEquals(next[0], BatchFlyweight.firstSequence(buffer, offset));
                assertEquals(JournalProcess.putBatch(expected, next[0]), length);
                final UnsafeBuffer found = new UnsafeBuffer(buffer, offset, length);
                assertEquals(0, found.compareTo(new UnsafeBuffer(expected, 0, length)));
                next[0]++;
            }

            @Override
            public void onGap(final long position, final long count, final long timeMs)
            {
                throw new AssertionError("a gap at " + position);
            }

            @Override
            public void onSkip(final long position, final long nextPosition, final SkipCause cause)
            {
                throw new AssertionError(cause + " at " + position + " to " + nextPosition);
            }
        };
        try
        {
            while (reader.poll(handler, 1_000) > 0)
            {
                // Read to the end of the journal.
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        return next[0];
    }

    @Test
    void shouldReadWhileAnotherProcessWrites()
    {
        final ChildJvm child = start(1, "20000");
        assertEquals("ready", child.line());
        try (JournalReader reader = reader())
        {
            final long[] next = {1};
            Await.until(() -> (next[0] = read(reader, next[0])) > 20_000, "all records to be read");
        }
        assertEquals("done", child.line());
        assertEquals(0, child.exitCode());
    }

    @Test
    void shouldKeepLockAfterFailedOpenInSameProcess() throws IOException
    {
        try (Journal journal = JournalProcess.context(journal()).errorHandler(errors::add).open())
        {
            final Path link = Posix.symlink(parent.resolve("link"), journal());
            for (final Path path : new Path[]{journal(), link})
            {
                assertThrows(IOException.class, () -> JournalProcess.context(path).open());
                final ChildJvm child = start(1, "1");
                final String line = child.line();
                assertTrue(line.contains("is locked by another process"), line);
            }
            assertEquals(0, journal.damageCount());
        }
        final ChildJvm child = start(1, "1");
        assertEquals("ready", child.line());
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Requires a POSIX shell.")
    void shouldReportFullDiskAndKeepRunning()
    {
        // Simulate a full disk by limiting the file size to half a segment.
        final List<String> command = new ArrayList<>(List.of(
            "bash", "-c", "ulimit -f 512; exec \"$@\"", "bash"));
        command.addAll(JournalProcess.command(
            journal().toString(), ledger().toString(), "1", UNLIMITED));
        try (ClientLedger ledger = new ClientLedger(ledger()))
        {
            final ChildJvm child = start(command);
            final List<String> lines = List.of(child.line(), child.line());
            assertTrue(lines.contains("ready"), lines.toString());
            assertTrue(lines.stream().anyMatch(line -> line.startsWith("error ")), lines.toString());
            assertTrue(child.isAlive());
            child.kill();
            assertTrue(recoverAndAppend(ledger.accepted(0), ledger.accepted(1)) < 1_000);
        }
        final ChildJvm next = start(1_000, "1010");
        assertEquals("ready", next.line());
        assertEquals("done", next.line());
    }
}
