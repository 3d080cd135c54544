package io.hearsay.internal.core.counters;

import io.hearsay.internal.core.spi.Printable;
import org.agrona.BitUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.jspecify.annotations.NullMarked;

import java.lang.invoke.VarHandle;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The shared memory in which one writer publishes its {@link Condition}s. The writer alternates between two halves, so
 * a reader gets a complete list even if the writer is paused or has died. Fields use native byte order.
 * <pre>
 *  +---------------------------------------------------------------+
 *  |     version (8), whose lowest bit selects the current half    |
 *  +---------------------------------------------------------------+
 *  |     half 0: row count (8), and rows aligned to 8 bytes       ...
 *  +---------------------------------------------------------------+
 *  |     half 1                                                   ...
 *  +---------------------------------------------------------------+
 *
 *  Row: member ID (8), start in ms (8), topic (4), 1 = problem (4), code length (4), text length (4), and the code and
 *  the text in UTF-8.
 * </pre>
 * Each reader needs its own instance.
 */
@NullMarked
public final class ConditionTable
{
    private static final int HALF_LENGTH = 32 * 1024 - Long.BYTES;

    public static final int LENGTH = 2 * (HALF_LENGTH + Long.BYTES);

    private static final int VERSION_OFFSET = 0;
    private static final int MEMBER_OFFSET = 0;
    private static final int SINCE_OFFSET = MEMBER_OFFSET + Long.BYTES;
    private static final int TOPIC_OFFSET = SINCE_OFFSET + Long.BYTES;
    private static final int PROBLEM_OFFSET = TOPIC_OFFSET + Integer.BYTES;
    private static final int CODE_LENGTH_OFFSET = PROBLEM_OFFSET + Integer.BYTES;
    private static final int TEXT_LENGTH_OFFSET = CODE_LENGTH_OFFSET + Integer.BYTES;
    private static final int HEADER_LENGTH = TEXT_LENGTH_OFFSET + Integer.BYTES;
    private static final int MAX_READ_ATTEMPTS = 100;

    private final AtomicBuffer buffer;
    private long readVersion;
    private List<Condition> readRows = List.of();

    /** Wraps {@link #LENGTH} bytes. A shorter buffer is an empty table, as in the file of an engine of version 1.0. */
    public ConditionTable(final AtomicBuffer buffer)
    {
        this.buffer = buffer;
    }

    /** Replaces the rows. The last rows are omitted if they do not fit. */
    public void write(final List<Condition> rows)
    {
        final long version = buffer.getLong(VERSION_OFFSET) + 1;
        final int half = halfOffset(version);
        // A reader of this half must see the previous version before it sees a change.
        VarHandle.storeStoreFence();
        int offset = half + Long.BYTES;
        int count = 0;
        for (final Condition row : rows)
        {
            final byte[] code = row.code().getBytes(StandardCharsets.UTF_8);
            final byte[] text = row.text().getBytes(StandardCharsets.UTF_8);
            final int length = BitUtil.align(HEADER_LENGTH + code.length + text.length, Long.BYTES);
            if (offset + length > half + HALF_LENGTH)
            {
                break;
            }
            buffer.putLong(offset + MEMBER_OFFSET, row.memberId());
            buffer.putLong(offset + SINCE_OFFSET, row.sinceMs());
            buffer.putInt(offset + TOPIC_OFFSET, row.topic());
            buffer.putInt(offset + PROBLEM_OFFSET, row.isProblem() ? 1 : 0);
            buffer.putInt(offset + CODE_LENGTH_OFFSET, code.length);
            buffer.putInt(offset + TEXT_LENGTH_OFFSET, text.length);
            buffer.putBytes(offset + HEADER_LENGTH, code);
            buffer.putBytes(offset + HEADER_LENGTH + code.length, text);
            offset += length;
            count++;
        }
        buffer.putLong(half, count);
        buffer.putLongRelease(VERSION_OFFSET, version);
    }

    /** Returns the rows, up to the first corrupt one. It allocates only if they have changed. */
    public List<Condition> read()
    {
        for (int i = 0; i < MAX_READ_ATTEMPTS && buffer.capacity() >= LENGTH; i++)
        {
            final long version = buffer.getLongVolatile(VERSION_OFFSET);
            if (version == readVersion)
            {
                break;
            }
            final List<Condition> rows = parse(halfOffset(version));
            VarHandle.acquireFence();
            if (version == buffer.getLongVolatile(VERSION_OFFSET))
            {
                readVersion = version;
                readRows = rows;
            }
        }
        return readRows;
    }

    private List<Condition> parse(final int half)
    {
        final List<Condition> rows = new ArrayList<>();
        final long count = buffer.getLong(half);
        final int limit = half + HALF_LENGTH;
        for (int offset = half + Long.BYTES; rows.size() < count && offset + HEADER_LENGTH <= limit;)
        {
            final int codeLength = buffer.getInt(offset + CODE_LENGTH_OFFSET);
            final int textLength = buffer.getInt(offset + TEXT_LENGTH_OFFSET);
            if (codeLength <= 0 || textLength < 0 || (long)codeLength + textLength > limit - offset - HEADER_LENGTH)
            {
                break;
            }
            rows.add(new Condition(
                Printable.of(buffer.getStringWithoutLengthUtf8(offset + HEADER_LENGTH, codeLength)),
                buffer.getInt(offset + PROBLEM_OFFSET) != 0,
                buffer.getLong(offset + MEMBER_OFFSET),
                buffer.getInt(offset + TOPIC_OFFSET),
                buffer.getLong(offset + SINCE_OFFSET),
                Printable.of(buffer.getStringWithoutLengthUtf8(offset + HEADER_LENGTH + codeLength, textLength))));
            offset += BitUtil.align(HEADER_LENGTH + codeLength + textLength, Long.BYTES);
        }
        return List.copyOf(rows);
    }

    private static int halfOffset(final long version)
    {
        return Long.BYTES + (int)(version & 1) * HALF_LENGTH;
    }
}
