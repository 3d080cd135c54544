package io.hearsay.internal.core.log;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MessageLogTest
{
    private static final int HEADER = RecordDescriptor.BODY_OFFSET;

    private static final int KEPT_ORIGIN = 77;

    private final List<Integer> evicted = new ArrayList<>();
    private final List<Integer> moved = new ArrayList<>();
    private final MessageLog log = new MessageLog(MessageLog.MIN_CAPACITY, new EvictionHandler()
    {
        @Override
        public boolean isRetained(final int offset)
        {
            return log.buffer().getInt(offset + RecordDescriptor.ORIGIN_INDEX_OFFSET) == KEPT_ORIGIN;
        }

        @Override
        public void onEvict(final int offset)
        {
            evicted.add(offset);
        }

        @Override
        public void onMove(final int offset)
        {
            moved.add(offset);
        }
    });

    @Test
    void shouldRejectInvalidCapacities()
    {
        final EvictionHandler none = null;
        assertThrows(IllegalArgumentException.class, () -> new MessageLog(MessageLog.MIN_CAPACITY / 2, none));
        assertThrows(IllegalArgumentException.class, () -> new MessageLog(MessageLog.MIN_CAPACITY + 8, none));
    }

    @Test
    void shouldRelocateRecordsThatTheHandlerKeeps()
    {
        final int offset = log.claim(HEADER + 100);
        log.append(offset, HEADER + 100, RecordDescriptor.BATCH, 0, KEPT_ORIGIN, 0);
        for (int i = 0; i < 1_000; i++)
        {
            assertTrue(append(1_000, 0) >= 0);
        }

        assertTrue(moved.size() > 5, "moved " + moved.size() + " times");
        final int last = moved.get(moved.size() - 1);
        assertEquals(KEPT_ORIGIN, log.buffer().getInt(last + RecordDescriptor.ORIGIN_INDEX_OFFSET));
        assertEquals(HEADER + 100, RecordDescriptor.length(log.buffer(), last));
    }

    @Test
    void shouldEvictAheadOfTimeOnlyWhatHasBeenRead()
    {
        final LogCursor cursor = new LogCursor();
        log.add(cursor, log.head());
        int count = 0;
        while (append(1_000, 0) >= 0)
        {
            count++;
        }

        log.prepareAppend();
        assertEquals(List.of(), evicted);

        cursor.position(log.head());
        assertTrue(append(1_000, 0) >= 0);
        log.prepareAppend();
        final int evictedCount = evicted.size();
        assertTrue(append(MessageLog.MAX_RECORD_LENGTH / 2, 0) >= 0);
        assertEquals(evictedCount, evicted.size());
        assertTrue(evictedCount < count / 2, evictedCount + " of " + count + " records were evicted.");
    }

    @Test
    void shouldNotEvictUnreadRecords()
    {
        final LogCursor cursor = new LogCursor();
        log.add(cursor, log.head());
        int appended = 0;
        while (append(1_000, 0) >= 0)
        {
            appended++;
        }

        assertTrue(appended >= 40, "appended " + appended);
        assertEquals(log.tail(), log.slowestPosition());
        assertFalse(log.hasCapacity(1_000));
        assertTrue(evicted.isEmpty());
        cursor.position(log.next(cursor.position()));
        assertEquals(log.next(log.tail()), log.slowestPosition());
        assertTrue(log.hasCapacity(1_000));
        assertEquals(1, evicted.size());
        assertTrue(append(1_000, 0) >= 0);
        assertTrue(append(1_000, 0) < 0);
        log.remove(cursor);
        assertTrue(append(1_000, 0) >= 0);
    }

    @Test
    void shouldNotAdvanceHeadOnClaim()
    {
        final long head = log.head();
        assertEquals(0, log.claim(100));
        assertEquals(0, log.claim(200));
        assertEquals(head, log.head());
        assertEquals(head, log.tail());
        assertFalse(log.evictOldest());
    }

    @Test
    void shouldReportFullAfterOneLapOfRetainedRecords()
    {
        int appended = 0;
        while (append(1_000, KEPT_ORIGIN) >= 0)
        {
            assertTrue(++appended <= log.usableLength() / 1_000);
        }

        assertTrue(evicted.isEmpty());
        assertEquals(appended, moved.size(), "each record is moved once before the claim fails");
    }

    @Test
    void shouldPadTheEndAndWrap()
    {
        while (log.offset(log.head()) + 1_000 <= log.capacity())
        {
            append(1_000, 0);
        }

        final long end = log.head();
        final long position = append(MessageLog.MAX_RECORD_LENGTH, 0);
        assertEquals(0, log.offset(position));
        assertTrue(position > end);
        assertEquals(RecordDescriptor.PADDING, RecordDescriptor.kind(log.buffer(), log.offset(end)));
        assertEquals(position, log.next(end));
        final int before = evicted.size();
        while (log.tail() < position)
        {
            assertTrue(log.evictOldest());
        }
        assertFalse(evicted.subList(before, evicted.size()).contains(log.offset(end)), "padding must not be reported");
    }

    @Test
    void shouldRelocateUnackedRecordsUntilReleased()
    {
        final long position = append(500, KEPT_ORIGIN);
        log.buffer().setMemory(log.offset(position) + HEADER, 500 - HEADER, (byte)7);
        while (moved.isEmpty())
        {
            append(1_000, 0);
        }

        final int to = moved.get(0);
        assertTrue(RecordDescriptor.is(log.buffer(), to, RecordDescriptor.MOVED));
        assertEquals(7, log.buffer().getByte(to + HEADER));
        assertEquals(7, log.buffer().getByte(to + 499));
        assertFalse(evicted.contains(log.offset(position)));
        log.buffer().putInt(to + RecordDescriptor.ORIGIN_INDEX_OFFSET, 0);
        while (!evicted.contains(to))
        {
            append(1_000, 0);
        }
        assertEquals(1, moved.size());
    }

    @Test
    void shouldAcceptTheLargestRecordWhileHalfOfTheLogIsUnacked()
    {
        Seeded.run(Seeded.count(3, 20), (random) ->
        {
            final MessageLogModel model = new MessageLogModel(MessageLog.MIN_CAPACITY);
            for (int i = 0; i < 300; i++)
            {
                final int maxUnacked = MessageLog.MIN_CAPACITY / 2 - model.retainedLength() - HEADER;
                final int length = Math.min(
                    maxUnacked, HEADER + 8 + random.nextInt(MessageLog.MAX_RECORD_LENGTH - HEADER - 7));
                final boolean isUnacked = random.nextBoolean() && length >= HEADER + 8;
                assertTrue(model.append(isUnacked ? length : MessageLog.MAX_RECORD_LENGTH, isUnacked), "append " + i);
            }
            model.verify();
        });
    }

    @Test
    void shouldBehaveLikeAListUnderRandomOperations()
    {
        Seeded.run(Seeded.count(3, 10), (random) ->
        {
            final MessageLogModel model = new MessageLogModel(MessageLog.MIN_CAPACITY << random.nextInt(3));
            for (int i = 0; i < 10_000; i++)
            {
                model.step(random);
                if (i % 512 == 0)
                {
                    model.verify();
                }
            }
            model.verify();
            assertTrue(model.evictedCount() > 1_000 && model.movedCount() > 10,
                "evicted " + model.evictedCount() + ", moved " + model.movedCount());
        });
    }

    private long append(final int length, final int originIndex)
    {
        final int offset = log.claim(length);
        return offset < 0 ? offset : log.append(offset, length, RecordDescriptor.BATCH, 0, originIndex, 0);
    }
}
