package io.hearsay.internal.core.table;

import static io.hearsay.internal.core.log.RecordDescriptor.aligned;

import java.nio.ByteBuffer;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;

import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import org.agrona.concurrent.UnsafeBuffer;

/** Computes checksums of a table's entries, and detects damage in a persisted table. */
final class TableIntegrity
{
    private final CRC32C crc = new CRC32C();
    private final UnsafeBuffer buffer;
    private final ByteBuffer bytes;
    private final int capacity;

    TableIntegrity(final UnsafeBuffer buffer, final int capacity)
    {
        this.buffer = buffer;
        this.capacity = capacity;
        bytes = buffer.byteBuffer() == null ? ByteBuffer.wrap(buffer.byteArray()) : buffer.byteBuffer().duplicate();
    }

    int checksum(final int entry, final int length)
    {
        final int offset = buffer.wrapAdjustment() + entry;
        bytes.limit(offset + length).position(offset);
        crc.reset();
        crc.update(bytes);
        return (int)crc.getValue();
    }

    boolean areRecordsValid()
    {
        final long head = buffer.getLong(capacity + MessageLog.HEAD_OFFSET);
        long position = buffer.getLong(capacity + MessageLog.TAIL_OFFSET);
        boolean isValid = position >= 0 && position <= head && head - position <= capacity &&
            ((position | head) & RecordDescriptor.ALIGNMENT - 1) == 0;
        while (isValid && position < head)
        {
            final int record = (int)position & capacity - 1;
            final int length = RecordDescriptor.length(buffer, record);
            isValid = length >= RecordDescriptor.ALIGNMENT && length <= Math.min(capacity - record, head - position) &&
                (RecordDescriptor.kind(buffer, record) == RecordDescriptor.PADDING ||
                    EntryFlyweight.isValid(buffer, TableDescriptor.entry(record), length - TableDescriptor.entry(0)));
            position += aligned(length);
        }

        return isValid;
    }

    /**
     * Calls the consumer with the offset of each intact table record. A record is intact if its checksum is valid and
     * no newer record has replaced it. Returns the number of records for which the consumer returned true.
     */
    int forEachIntact(final IntPredicate consumer)
    {
        int count = 0;
        int record = 0;
        while (record <= capacity - TableDescriptor.entry(EntryFlyweight.HEADER_LENGTH))
        {
            final int entry = TableDescriptor.entry(record);
            final int entryLength = TableDescriptor.entryLength(buffer, record);
            final boolean isIntact = RecordDescriptor.kind(buffer, record) == RecordDescriptor.ENTRY &&
                !RecordDescriptor.is(buffer, record, TableDescriptor.REPLACED) && entryLength <= capacity - entry &&
                EntryFlyweight.isValid(buffer, entry, entryLength) &&
                buffer.getInt(record + TableDescriptor.CHECKSUM_OFFSET) == checksum(entry, entryLength);
            count += isIntact && consumer.test(record) ? 1 : 0;
            record += isIntact ? aligned(RecordDescriptor.length(buffer, record)) : RecordDescriptor.ALIGNMENT;
        }

        return count;
    }
}
