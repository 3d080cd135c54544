package io.hearsay.internal.core.log;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;

import org.agrona.concurrent.UnsafeBuffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Applies operations to a {@link MessageLog} and checks it against a list of the expected records.
 */
final class MessageLogModel implements EvictionHandler
{
    private static final int HEADER = RecordDescriptor.BODY_OFFSET;
    private static final int ID_LENGTH = Integer.BYTES;

    private final MessageLog log;
    private final ArrayDeque<Record> records = new ArrayDeque<>();
    private final List<LogCursor> cursors = new ArrayList<>();
    private int nextId;
    private int evictedCount;
    private int movedCount;

    MessageLogModel(final int capacity)
    {
        log = new MessageLog(capacity, this);
    }

    private static final class Record
    {
        private int id;
        private int offset;
        private int length;
        private boolean isUnacked;
        private boolean isMoved;
    }

    int evictedCount()
    {
        return evictedCount;
    }

    int movedCount()
    {
        return movedCount;
    }

    int retainedLength()
    {
        return records.stream().mapToInt((record) -> record.isUnacked ? RecordDescriptor.aligned(record.length) : 0)
            .sum();
    }

    void step(final SplittableRandom random)
    {
        final int maxBody = MessageLog.MAX_RECORD_LENGTH - HEADER;
        switch (random.nextInt(16))
        {
            case 0:
                addOrRemoveCursor(random);
                break;

            case 1:
            case 2:
                acknowledge(random);
                break;

            case 3:
                log.evictOldest();
                break;

            case 4:
            case 5:
            case 6:
            case 7:
                advance(random);
                break;

            default:
                final int bits = random.nextInt(14);
                final int length = HEADER + ID_LENGTH + Math.min(random.nextInt(1 << bits), maxBody - ID_LENGTH);
                final boolean isUnacked = random.nextInt(3) == 0 && retainedLength() + length <= log.capacity() / 2;
                append(length, isUnacked);
                break;
        }
        assertTrue(log.head() - log.tail() <= log.capacity());
    }

    boolean append(final int length, final boolean isUnacked)
    {
        final boolean hasCapacity = log.hasCapacity(length);
        final int offset = log.claim(length);
        if (offset < 0)
        {
            assertEquals(log.tail(), log.slowestPosition(), "only a cursor may cause a claim to fail");
            return false;
        }

        assertTrue(hasCapacity, "a claim succeeded although the log reported no capacity");
        assertTrue(offset + RecordDescriptor.aligned(length) <= log.capacity());
        final Record record = new Record();
        record.id = nextId++;
        record.offset = offset;
        record.length = length;
        record.isUnacked = isUnacked;
        fill(record);
        log.append(offset, length, RecordDescriptor.BATCH, 0, record.id, ~record.id);
        records.add(record);
        return true;
    }

    void verify()
    {
        final Iterator<Record> expected = records.iterator();
        long position = log.tail();
        while (position < log.head())
        {
            final int offset = log.offset(position);
            if (RecordDescriptor.kind(log.buffer(), offset) != RecordDescriptor.PADDING)
            {
                final Record record = expected.next();
                assertEquals(record.offset, offset);
                verify(record);
            }
            position = log.next(position);
        }
        assertEquals(log.head(), position);
        assertFalse(expected.hasNext());
        for (final LogCursor cursor : cursors)
        {
            assertTrue(cursor.position() >= log.tail(), "an unread record was evicted");
        }
    }

    @Override
    public void onEvict(final int offset)
    {
        final Record record = records.poll();
        assertNotNull(record);
        assertEquals(record.offset, offset, "the oldest record must be evicted first");
        assertFalse(record.isUnacked, "an unacknowledged record was evicted");
        verify(record);
        evictedCount++;
    }

    @Override
    public boolean isRetained(final int offset)
    {
        assertEquals(records.element().offset, offset);
        return records.element().isUnacked;
    }

    @Override
    public void onMove(final int offset)
    {
        final Record record = records.poll();
        assertNotNull(record);
        assertTrue(record.isUnacked);
        record.offset = offset;
        record.isMoved = true;
        verify(record);
        records.add(record);
        movedCount++;
    }

    private void addOrRemoveCursor(final SplittableRandom random)
    {
        if (cursors.size() < 3 && random.nextBoolean())
        {
            final LogCursor cursor = new LogCursor();
            log.add(cursor, random.nextBoolean() ? log.tail() : log.head());
            cursors.add(cursor);
        }
        else if (!cursors.isEmpty())
        {
            log.remove(cursors.remove(random.nextInt(cursors.size())));
        }
    }

    private void acknowledge(final SplittableRandom random)
    {
        final List<Record> unacked = records.stream().filter((record) -> record.isUnacked).toList();
        if (!unacked.isEmpty())
        {
            final Record record = unacked.get(random.nextInt(unacked.size()));
            record.isUnacked = false;
        }
    }

    private void advance(final SplittableRandom random)
    {
        for (final LogCursor cursor : cursors)
        {
            for (int i = random.nextInt(8); i > 0 && cursor.position() < log.head(); i--)
            {
                cursor.position(log.next(cursor.position()));
            }
        }
    }

    private void fill(final Record record)
    {
        final UnsafeBuffer buffer = log.buffer();
        for (int i = HEADER; i < record.length; i++)
        {
            buffer.putByte(record.offset + i, (byte)(record.id * 31 + i));
        }
    }

    private void verify(final Record record)
    {
        final UnsafeBuffer buffer = log.buffer();
        assertEquals(record.length, RecordDescriptor.length(buffer, record.offset));
        assertEquals(record.id, RecordDescriptor.originIndex(buffer, record.offset));
        assertEquals(~record.id, RecordDescriptor.source(buffer, record.offset));
        assertEquals(record.isMoved, RecordDescriptor.is(buffer, record.offset, RecordDescriptor.MOVED));
        for (int i = HEADER; i < record.length; i++)
        {
            if (buffer.getByte(record.offset + i) != (byte)(record.id * 31 + i))
            {
                throw new AssertionError("record " + record.id + " is corrupt at " + i);
            }
        }
    }
}
