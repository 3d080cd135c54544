package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;

import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.shm.Mappings;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests appending, recovery after a restart, read requests, retention and disk syncs.
 */
@Timeout(120)
class JournalTest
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
    void stop() throws IOException
    {
        fixture.close();
        assertEquals(List.of(), fixture.errors);
        Mappings.assertNoMapping(parent);
        assertEquals(List.of(), fixture.names(".tmp"));
    }

    private static TreeSet<Long> range(final long first, final long last)
    {
        return new TreeSet<>(LongStream.rangeClosed(first, last).boxed().toList());
    }

    @Test
    void shouldBeEmptyAtFirstAndAfterARestart()
    {
        fixture.open();
        assertEquals(SegmentDescriptor.HEADER_LENGTH, fixture.journal.position());
        assertEquals("", fixture.restored());
        assertEquals(Long.MAX_VALUE, fixture.journal.storedFrom(1));
        assertEquals(List.of(), fixture.readAll());
        assertEquals(new TreeSet<>(), fixture.readRange(1, 1, 10));
        fixture.reopen();
        assertEquals(SegmentDescriptor.HEADER_LENGTH, fixture.journal.position());
        assertEquals(List.of("0000000000000000.journal"), fixture.names(".journal"));
    }

    @Test
    void shouldRecoverRecordsAfterRestart()
    {
        fixture.open();
        fixture.append(1, 1, 3, 10);
        fixture.append(2, 7, 1, 0);
        fixture.append(1, 4, 1, 10);
        fixture.append(1, 5, 2, 10);
        final long position = fixture.journal.appendGap(12, fixture.nowMs);
        assertEquals(position, fixture.journal.position());

        final List<String> records = List.of("1/1+3 local", "2/7+1", "1/4+1 local", "1/5+2 local", "gap of 12");
        assertEquals(records, fixture.readAll());
        fixture.reopen();
        assertEquals(position, fixture.journal.position());
        assertEquals("1:1-6 2:1-7", fixture.restored());
        assertEquals(records, fixture.readAll());
        assertEquals(1, fixture.journal.storedFrom(1));
        assertEquals(7, fixture.journal.storedFrom(2));
        assertEquals(Long.MAX_VALUE, fixture.journal.storedFrom(3));

        assertTrue(fixture.append(2, 8, 1, 100) > position);
        assertEquals(6, fixture.readAll().size());
    }

    @Test
    void shouldAppendAcrossSegmentsAndRestarts()
    {
        fixture.open();
        long position = 0;
        for (int i = 0; i < 5; i++)
        {
            fixture.fill(5, i * 150 + 1, i * 150 + 150);
            assertTrue(fixture.journal.position() > position);
            position = fixture.journal.position();
            fixture.reopen();
            assertEquals(position, fixture.journal.position());
            assertEquals("5:1-" + (i + 1) * 150, fixture.restored());
            assertEquals(1, fixture.journal.storedFrom(5));
        }
        assertEquals(750, fixture.readAll().size());
        assertEquals(6, fixture.names(".journal").size());
        assertEquals(5, fixture.names(".index").size());
    }

    @Test
    void shouldReadRangesAcrossSegments()
    {
        fixture.open();
        for (int sequence = 1; sequence <= 400; sequence++)
        {
            fixture.append(5, sequence, 1, 8_000);
            fixture.append(6, 2 * sequence, 1, 0);
        }
        assertEquals(range(1, 400), fixture.readRange(5, 1, 400));
        assertEquals(range(17, 17), fixture.readRange(5, 17, 17));
        assertEquals(range(390, 400), fixture.readRange(5, 390, 500));
        assertEquals(range(100, 399), fixture.readRange(5, 100, 399));
        assertEquals(new TreeSet<>(), fixture.readRange(5, 401, Long.MAX_VALUE));
        assertEquals(new TreeSet<>(), fixture.readRange(7, 1, Long.MAX_VALUE));
        assertEquals(new TreeSet<>(), fixture.readRange(6, 7, 7));
        assertEquals(400, fixture.readRange(6, 1, Long.MAX_VALUE).size());
        fixture.reopen();
        assertEquals(range(1, 400), fixture.readRange(5, 1, 400));
        for (int sequence = 1; sequence <= 400; sequence += 10)
        {
            assertEquals(range(sequence, sequence + 9), fixture.readRange(5, sequence, sequence + 9));
        }
        // Request the ranges in descending order, so that the latest bookmark is always beyond the range.
        for (int sequence = 391; sequence >= 1; sequence -= 10)
        {
            assertEquals(range(sequence, sequence + 9), fixture.readRange(5, sequence, sequence + 9));
        }
    }

    @Test
    void shouldReadRecordsAppendedJustBeforeRequest()
    {
        fixture.open();
        fixture.append(5, 1, 3, 10);
        assertEquals(range(1, 3), fixture.readRange(5, 1, 1));
        fixture.append(5, 4, 3, 10);
        assertEquals(range(4, 6), fixture.readRange(5, 5, 6));
    }

    @Test
    void shouldRedeliverResponsesUnderBackPressure()
    {
        fixture.open();
        fixture.fill(5, 1, 300);
        assertTrue(fixture.journal.requestRead(1, 5, 1, 300));
        assertTrue(fixture.journal.requestRead(2, 5, 300, 300));
        fixture.runMaintenance();
        final List<String> taken = new ArrayList<>();
        final int[] attempts = new int[1];
        final MessageJournal.ReadHandler handler = new MessageJournal.ReadHandler()
        {
            @Override
            public boolean onBatch(final long token, final DirectBuffer buffer, final int offset, final int length)
            {
                if (attempts[0]++ % 3 != 2)
                {
                    return false;
                }
                taken.add(token + " " + buffer.getByte(offset + 15));
                return true;
            }

            @Override
            public void onEnd(final long token)
            {
                taken.add(token + " end");
            }
        };
        while (taken.size() < 303)
        {
            final int before = taken.size();
            final int count = fixture.journal.poll(handler, 2);
            assertEquals(before + count, taken.size());
            assertTrue(count <= 2);
            fixture.runMaintenance();
        }
        assertEquals("1 1", taken.get(0));
        assertEquals("1 2", taken.get(1));
        assertEquals("1 end", taken.get(300));
        assertEquals("2 " + (byte)300, taken.get(301));
        assertEquals("2 end", taken.get(302));
        assertEquals(0, fixture.journal.poll(handler, 10));
    }

    @Test
    void shouldLimitReadRequestsInFlight()
    {
        fixture.open();
        int count = 0;
        while (fixture.journal.requestRead(count, 5, 1, 1))
        {
            count++;
        }
        assertEquals(64, count);
        fixture.runMaintenance();
        final List<Long> sentinel = new ArrayList<>();
        final MessageJournal.ReadHandler handler = new MessageJournal.ReadHandler()
        {
            @Override
            public boolean onBatch(final long token, final DirectBuffer buffer, final int offset, final int length)
            {
                throw new AssertionError();
            }

            @Override
            public void onEnd(final long token)
            {
                sentinel.add(token);
            }
        };
        assertEquals(64, fixture.journal.poll(handler, 100));
        assertEquals(63L, sentinel.get(63));
        assertTrue(fixture.journal.requestRead(0, 5, 1, 1));
    }

    @Test
    void shouldRejectAppendsWhileTheQueueIsFull() throws Exception
    {
        fixture.journal = fixture.context().open();
        long sequence = 1;
        while (fixture.tryAppend(1, sequence, 1, 8_000) != MessageJournal.FULL)
        {
            sequence++;
        }
        final long position = fixture.journal.position();
        assertEquals(SegmentDescriptor.HEADER_LENGTH, fixture.journal.writtenPosition());

        fixture.runMaintenance();

        assertEquals(position, fixture.journal.writtenPosition());
        assertTrue(fixture.tryAppend(1, sequence, 1, 8_000) > position);
        assertEquals(sequence - 1, fixture.readAll().size());
    }

    /** The engine would otherwise take a small record for the end of the outage, and wait for the journal again. */
    @Test
    void shouldRejectSmallRecordsOnceLargeRecordDidNotFit() throws Exception
    {
        fixture.journal = fixture.context().open();
        fixture.runMaintenance();
        for (long sequence = 1; fixture.tryAppend(1, sequence, 1, 8_000) != MessageJournal.FULL;)
        {
            sequence++;
        }

        assertEquals(MessageJournal.FULL, fixture.journal.appendGap(1, 1));
        fixture.runMaintenance();
        assertTrue(fixture.journal.appendGap(1, 1) > 0);
    }

    @Test
    void shouldRestoreOnlyFinalLossesEvenAfterTheirSegmentIsRemoved()
    {
        fixture.open(context -> context.retainedLength(3 * JournalFixture.SEGMENT_LENGTH));
        fixture.append(5, 1, 1, 1);
        assertTrue(fixture.journal.appendLost(5, 2, 3, true, fixture.nowMs));
        assertTrue(fixture.journal.appendLost(5, 4, 9, false, fixture.nowMs));
        assertTrue(fixture.journal.appendLost(6, 1, 7, true, fixture.nowMs));
        fixture.fill(7, 1, 500);

        fixture.reopen();

        assertEquals("5:4-3 6:8-7 7:1-500", fixture.restored());
    }

    @Test
    void shouldRemoveOldestSegmentsAboveSizeLimit()
    {
        fixture.open(context -> context.retainedLength(4 * JournalFixture.SEGMENT_LENGTH));
        fixture.fill(5, 1, 1_000);
        assertEquals(4, fixture.names(".journal").size());
        assertEquals(4L * JournalFixture.SEGMENT_LENGTH, fixture.journal.totalLength());
        assertEquals(4, fixture.names(".index").size());
        final long storedFrom = fixture.journal.storedFrom(5);
        assertEquals(4 * 130 + 1, storedFrom);
        assertEquals(range(storedFrom, 1_000), fixture.readRange(5, 1, 1_000));
        assertEquals(Long.MAX_VALUE, fixture.journal.storedFrom(4));

        fixture.reopen();
        assertEquals("5:1-1000", fixture.restored());
        assertEquals(storedFrom, fixture.journal.storedFrom(5));
        final List<String> found = fixture.readAll();
        assertEquals("5/" + storedFrom + "+1", found.get(0));
    }

    @Test
    void shouldReportOriginAsNotStoredAfterSegmentRemoval()
    {
        fixture.open(context -> context.retainedLength(2 * JournalFixture.SEGMENT_LENGTH));
        fixture.append(9, 1, 5, 10);
        fixture.append(8, 10, 1, 10);
        fixture.fill(5, 1, 150);
        assertEquals(1, fixture.journal.storedFrom(9));
        fixture.append(8, 20, 1, 10);
        fixture.fill(5, 151, 300);
        assertEquals(Long.MAX_VALUE, fixture.journal.storedFrom(9));
        assertEquals(11, fixture.journal.storedFrom(8));
        assertEquals(new TreeSet<>(), fixture.readRange(9, 1, 5));
        fixture.reopen();
        assertTrue(fixture.restored().contains("8:1-20 9:1-5"), fixture.restored());
        assertEquals(Long.MAX_VALUE, fixture.journal.storedFrom(9));
        assertEquals(20, fixture.journal.storedFrom(8));
    }

    @Test
    void shouldExpireOldSegmentsButKeepActiveSegmentAndHistory()
    {
        fixture.open(context -> context.retainedMs(10_000));
        fixture.fill(5, 1, 150);
        fixture.nowMs += 6_000;
        fixture.fill(5, 151, 300);
        assertEquals(3, fixture.names(".journal").size());
        fixture.nowMs += 5_000;
        fixture.runMaintenance();
        assertEquals(2, fixture.names(".journal").size());
        fixture.nowMs += 100_000;
        fixture.runMaintenance();
        assertEquals(1, fixture.names(".journal").size());
        assertEquals(1, fixture.names(".index").size());
        fixture.reopen();
        assertEquals("5:1-300", fixture.restored());
        assertEquals(1, fixture.names(".index").size());
        fixture.fill(5, 301, 500);
        assertEquals(List.of("0000000000100000.index", "0000000000200000.index"), fixture.names(".index"));
        assertEquals("5:1-500", fixture.restored());
    }

    @Test
    void shouldEvictLeastRecentlyActiveOrigins()
    {
        fixture.open(context -> context.maxOrigins(3));
        fixture.append(1, 1, 1, 0);
        fixture.append(2, 1, 1, 0);
        fixture.append(3, 1, 1, 0);
        fixture.append(1, 2, 1, 0);
        fixture.append(4, 1, 1, 0);
        fixture.append(4, 10, 1, 0);
        fixture.append(4, 20, 1, 0);
        fixture.append(4, 30, 1, 0);
        fixture.runMaintenance();
        assertEquals("1:1-2 3:1-1 4:1-30", fixture.restored());
        assertEquals(Long.MAX_VALUE, fixture.journal.storedFrom(2));
        fixture.journal.close();
        fixture.open(context -> context.maxOrigins(2));
        assertEquals("1:1-2 4:1-30", fixture.restored());
    }

    @Test
    void shouldServeStoredOriginsWhenOriginLimitIsExceeded()
    {
        fixture.open(context -> context.maxOrigins(50));
        for (int origin = 10; origin < 500; origin++)
        {
            fixture.append(origin, 1, 1, origin % 10 == 0 ? 8_000 : 4_000);
            fixture.append(5, origin, 1, 0);
        }
        checkStoredOrigins(50);
        fixture.journal.close();
        fixture.open(context -> context.maxOrigins(50));
        checkStoredOrigins(50);
        fixture.journal.close();
        fixture.open(context -> context.maxOrigins(30));
        checkStoredOrigins(30);
    }

    private void checkStoredOrigins(final int count)
    {
        final TreeSet<Long> stored = new TreeSet<>();
        for (long origin = 0; origin < 510; origin++)
        {
            if (fixture.journal.storedFrom(origin) != Long.MAX_VALUE)
            {
                stored.add(origin);
                assertTrue(fixture.readRange(origin, 1, 499).contains(origin == 5 ? 499L : 1L), "origin " + origin);
            }
        }
        final TreeSet<Long> expected = range(501 - count, 499);
        expected.add(5L);
        assertEquals(expected, stored);
        assertEquals(range(10, 499), fixture.readRange(5, fixture.journal.storedFrom(5), 499));
    }

    @Test
    void shouldSyncAccordingToPolicy()
    {
        fixture.open(context -> context.syncPolicy(SyncPolicy.EACH_BATCH));
        final long batch = fixture.append(1, 1, 1, 100);
        assertTrue(fixture.journal.syncedPosition() < batch);
        fixture.runMaintenance();
        assertEquals(batch, fixture.journal.syncedPosition());
        fixture.journal.close();

        fixture.open(context -> context.syncPolicy(SyncPolicy.INTERVAL).syncIntervalNs(1_000));
        fixture.append(1, 2, 1, 100);
        fixture.nowNs += 1_000;
        fixture.runMaintenance();
        final long interval = fixture.journal.syncedPosition();
        assertEquals(fixture.journal.position(), interval);
        fixture.append(1, 3, 1, 100);
        fixture.nowNs += 999;
        fixture.runMaintenance();
        assertEquals(interval, fixture.journal.syncedPosition());
        fixture.nowNs += 1;
        fixture.runMaintenance();
        assertEquals(fixture.journal.position(), fixture.journal.syncedPosition());
        fixture.append(1, 4, 1, 100);
        fixture.journal.close();
        assertEquals(fixture.journal.position(), fixture.journal.syncedPosition());

        fixture.open(context -> context.syncPolicy(SyncPolicy.NONE));
        final long none = fixture.journal.syncedPosition();
        fixture.fill(1, 5, 200);
        fixture.nowNs += Long.MAX_VALUE;
        fixture.runMaintenance();
        assertEquals(none, fixture.journal.syncedPosition());
        assertEquals(1, fixture.names(".index").size());
    }

    @Test
    void shouldWakeTheAgentOnceWhenARequestedPositionIsDurable()
    {
        long sequence = 0;
        for (final SyncPolicy policy : SyncPolicy.values())
        {
            final List<Long> durablePositions = new ArrayList<>();
            final Journal journal = fixture.open(context -> context.syncPolicy(policy));
            journal.agentWaker(() -> durablePositions.add(journal.durablePosition()));
            fixture.append(1, ++sequence, 1, 10);
            fixture.runMaintenance();

            journal.append(fixture.batch, 0, fixture.putBatch(1, ++sequence, 1, 10), true, fixture.nowMs);
            journal.requestSync(journal.position());
            assertEquals(List.of(), durablePositions, policy.toString());
            fixture.runMaintenance();
            fixture.runMaintenance();

            assertEquals(List.of(journal.position()), durablePositions, policy.toString());
            fixture.close();
        }
    }

    /** A killed process leaves segments that were written but not synced to disk. */
    @Test
    void shouldSyncRecoveredSegments() throws IOException
    {
        fixture.open(context -> context.syncPolicy(SyncPolicy.NONE));
        fixture.fill(5, 1, 300);
        final long position = fixture.journal.position();
        fixture.journal.close();
        for (final String name : fixture.names(".index"))
        {
            Files.delete(fixture.directory.resolve(name));
        }

        fixture.open(context -> context.syncPolicy(SyncPolicy.INTERVAL));
        assertEquals(position, fixture.journal.position());
        assertEquals(position, fixture.journal.syncedPosition());
        assertEquals(2, fixture.names(".index").size());
        fixture.journal.close();

        Files.delete(fixture.directory.resolve(fixture.names(".index").get(0)));
        fixture.journal = fixture.context().syncPolicy(SyncPolicy.INTERVAL).open();
        assertEquals(2, fixture.names(".index").size());
        assertEquals(2 * JournalFixture.SEGMENT_LENGTH, fixture.journal.syncedPosition());
        fixture.runMaintenance();
        assertEquals(position, fixture.journal.syncedPosition());
    }

    @Test
    void shouldFailAndKeepItsRecordsAfterMaintenanceThreadFails() throws IOException
    {
        final AtomicReference<Error> fault = new AtomicReference<>();
        fixture.journal = new JournalBuilder(fixture.directory)
            .segmentLength(JournalFixture.SEGMENT_LENGTH)
            .errorHandler(fixture.errors::add)
            .nanoClock(() ->
            {
                if (fault.get() != null)
                {
                    throw fault.get();
                }
                return fixture.nowNs;
            }).open();
        assertTrue(fixture.tryAppend(1, 1, 1, 100) > 0);
        Await.until(() -> fixture.journal.writtenPosition() == fixture.journal.position(), "the write");
        fault.set(new AssertionError("Injected failure."));
        Await.until(() -> Thread.getAllStackTraces().keySet().stream()
            .noneMatch(thread -> thread.getName().equals("hearsay-journal")), "the maintenance thread to terminate");

        assertTrue(fixture.journal.isFailed());
        assertEquals(1, fixture.errors.size());
        fixture.errors.clear();
        fault.set(null);
        fixture.journal.close();
        assertEquals(1, fixture.readAll().size());
    }

    @Test
    void shouldRunMaintenanceOnDedicatedThread() throws IOException
    {
        fixture.journal = new JournalBuilder(fixture.directory)
            .segmentLength(JournalFixture.SEGMENT_LENGTH).errorHandler(fixture.errors::add).open();
        assertTrue(Thread.getAllStackTraces().keySet().stream()
            .anyMatch(thread -> thread.getName().equals("hearsay-journal") && thread.isDaemon()));
        for (int sequence = 1; sequence <= 1_000; sequence++)
        {
            final int next = sequence;
            Await.until(() -> fixture.tryAppend(1, next, 1, 8_000) > 0, "free space in the journal");
        }
        fixture.journal.close();
        assertEquals(1_000, fixture.readAll().size());
        assertTrue(Thread.getAllStackTraces().keySet().stream()
            .noneMatch(thread -> thread.getName().equals("hearsay-journal")));
    }
}
