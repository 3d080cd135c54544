package io.hearsay.internal.journal;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

import io.hearsay.internal.core.spi.MessageJournal.StreamPosition;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.DirectBuffer;

/**
 * The state of one stream after the records that the journal has scanned. Not thread-safe.
 * <p>
 * A record that does not advance the stream is ignored. Recovery relies on this, because the state in an index can
 * already include some of the records that follow its segment.
 */
final class StreamState
{
    /** The length of the state in an index, excluding the origin and the extension. */
    static final int LENGTH = 7 * Long.BYTES;

    /** The length of the state's entry in the first extension of an index. */
    static final int EXTENSION_LENGTH = Long.BYTES;

    /** The number of messages after its latest fragment at which an incomplete message counts as abandoned. */
    static final int MAX_FRAGMENT_DISTANCE = 65_536;

    /** The lowest sequence number that an application can receive, because message 1 is a member record. */
    private static final long FIRST_APPLICATION_SEQUENCE = 2;

    final long origin;

    /** The end of the last batch, final loss or skipped range, or 0 if the stream has only a start position. */
    private long last;
    private long skipped;
    private long beganMs = Long.MAX_VALUE;
    private long lastMs = Long.MAX_VALUE;
    private long incompleteFrom;
    private long incompletePosition;
    private long latestFragment;
    private long reported;

    StreamState(final long origin)
    {
        this.origin = origin;
    }

    StreamPosition position()
    {
        return new StreamPosition(
            origin, last > 0 ? last : skipped, incompleteFrom, skipped, beganMs, lastMs, reported);
    }

    /** Returns the sequence number of the first fragment of the incomplete message, or 0 if there is none. */
    long incompleteFrom()
    {
        return incompleteFrom;
    }

    /** Returns the journal position of the record that contains {@link #incompleteFrom()}. */
    long incompletePosition()
    {
        return incompletePosition;
    }

    /** Applies a record of this stream. A batch that has fragments must have been read completely. */
    void onRecord(final RecordCursor cursor)
    {
        if (cursor.kind() == RecordDescriptor.BATCH)
        {
            onBatch(cursor);
        }
        else if (cursor.kind() == RecordDescriptor.SKIPPED)
        {
            skipTo(cursor.streamSequence());
            lastMs = cursor.timeMs();
        }
        else if (cursor.kind() == RecordDescriptor.LOST && !cursor.isFinalLoss())
        {
            reported = Math.max(reported, cursor.lastLost());
            // A state needs a position, and 1 skips no message.
            if (last == 0)
            {
                skipped = Math.max(1, skipped);
            }
        }
        else if (cursor.kind() == RecordDescriptor.START && last == 0)
        {
            skipped = cursor.streamSequence();
        }
        else
        {
            final long sequence = cursor.kind() == RecordDescriptor.START ? cursor.streamSequence() : cursor.lastLost();
            if (sequence > last)
            {
                skipped = sequence;
            }
            skipTo(sequence);
        }
    }

    private void skipTo(final long sequence)
    {
        if (sequence > last)
        {
            last = sequence;
            skipped = Math.min(skipped, sequence);
            incompleteFrom = 0;
        }
    }

    private void onBatch(final RecordCursor cursor)
    {
        if (cursor.lastSequence() <= last)
        {
            return;
        }

        if (cursor.hasFragments())
        {
            onFragments(cursor);
        }
        if (cursor.firstSequence() <= FIRST_APPLICATION_SEQUENCE)
        {
            // The append time limits the error if the publisher's clock is ahead.
            beganMs = Math.min(cursor.timeMs(), BatchFlyweight.publishedMs(cursor.buffer(), cursor.bodyOffset()));
        }
        // A provisional start position is not replaced if the stream starts at its first message.
        skipped = Math.min(skipped, cursor.firstSequence() - 1);
        last = cursor.lastSequence();
        reported = 0; // A report that followed a false status must not hide a later loss.
        lastMs = cursor.timeMs();
        if (last - latestFragment >= MAX_FRAGMENT_DISTANCE)
        {
            incompleteFrom = 0;
        }
    }

    private void onFragments(final RecordCursor cursor)
    {
        final DirectBuffer buffer = cursor.buffer();
        int entry = cursor.bodyOffset() + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; cursor.hasEntry(i); i++)
        {
            if (BatchFlyweight.isFragment(buffer, entry))
            {
                final int fragment = entry + BatchFlyweight.ENTRY_HEADER_LENGTH;
                latestFragment = cursor.firstSequence() + i;
                if (FragmentFlyweight.distance(buffer, fragment) == 0)
                {
                    incompleteFrom = latestFragment;
                    incompletePosition = cursor.position();
                }
                else if (FragmentFlyweight.isLast(buffer, fragment, BatchFlyweight.entryLength(buffer, entry)))
                {
                    incompleteFrom = 0;
                }
            }
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }
    }

    void write(final DataOutput out) throws IOException
    {
        out.writeLong(last);
        out.writeLong(skipped);
        out.writeLong(lastMs);
        out.writeLong(incompleteFrom);
        out.writeLong(incompletePosition);
        out.writeLong(latestFragment);
        out.writeLong(reported);
    }

    void writeExtension(final DataOutput out) throws IOException
    {
        out.writeLong(beganMs);
    }

    void readExtension(final DataInput in) throws IOException
    {
        beganMs = in.readLong();
    }

    /** Reads the state from an index, and returns false if it is inconsistent. */
    boolean read(final DataInput in) throws IOException
    {
        last = in.readLong();
        skipped = in.readLong();
        lastMs = in.readLong();
        incompleteFrom = in.readLong();
        incompletePosition = in.readLong();
        latestFragment = in.readLong();
        reported = in.readLong();
        return skipped >= 0 && (last == 0 ? skipped > 0 : skipped <= last) && incompletePosition >= 0 &&
            incompleteFrom >= 0 && incompleteFrom <= latestFragment && latestFragment <= last && reported >= 0;
    }
}
