package io.hearsay.internal.core.table;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.hearsay.internal.core.spi.TableArchive;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Keeps a checkpoint, and the writes that a test has journaled, on the heap. */
final class MemoryArchive implements TableArchive
{
    List<Frame> stored = List.of();
    boolean isDue;
    private final List<Consumer<Handler>> journal = new ArrayList<>();
    private List<Frame> pending;
    private int begunPosition;
    private int storedPosition;

    record Frame(byte type, byte[] bytes)
    {
    }

    void journal(final DirectBuffer entry, final long timeUs)
    {
        final int at = BatchFlyweight.HEADER_LENGTH;
        final UnsafeBuffer batch =
            new UnsafeBuffer(new byte[at + BatchFlyweight.ENTRY_HEADER_LENGTH + entry.capacity()]);
        BatchFlyweight.putHeader(batch, 0, EntryFlyweight.writer(entry, 0), 1, BatchFlyweight.TABLE_TOPIC, 1, 1);
        BatchFlyweight.entryLength(batch, at, entry.capacity());
        batch.putBytes(at + BatchFlyweight.ENTRY_HEADER_LENGTH, entry, 0, entry.capacity());
        journal.add(handler -> handler.onBatch(timeUs / 1_000, batch, 0));
    }

    @Override
    public void restore(final Handler handler)
    {
        pending = null;
        stored.forEach(frame -> handler.onFrame(frame.type, new UnsafeBuffer(frame.bytes), 0, frame.bytes.length));
        journal.subList(storedPosition, journal.size()).forEach(write -> write.accept(handler));
    }

    @Override
    public boolean isDue(final long tableLength)
    {
        return isDue;
    }

    @Override
    public boolean isWriting()
    {
        return pending != null;
    }

    @Override
    public boolean hasFailed()
    {
        return false;
    }

    @Override
    public void begin()
    {
        isDue = false;
        pending = new ArrayList<>();
        begunPosition = journal.size();
    }

    @Override
    public boolean isHalfEmpty()
    {
        return true;
    }

    @Override
    public boolean append(final byte type, final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return pending.add(new Frame(type, bytes));
    }

    @Override
    public void commit()
    {
        stored = pending;
        storedPosition = begunPosition;
        pending = null;
    }
}
