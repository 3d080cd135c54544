package io.hearsay.internal.core.table;

import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/** One mapping of table memory, in which watchers look up their keys. Not thread-safe. */
@NullMarked
final class WatchedReplica
{
    final TableReader reader;

    /** Identifies the engine. The mappings of the same engine have the same contents. */
    final int generation;

    private final NanoClock clock;
    private final UnsafeBuffer keyBytes = new UnsafeBuffer();
    private final ExpandableArrayBuffer keyEntry = new ExpandableArrayBuffer();
    private final ExpandableArrayBuffer scratch = new ExpandableArrayBuffer();

    WatchedReplica(final TableReader reader, final int generation, final NanoClock clock)
    {
        this.reader = reader;
        this.generation = generation;
        this.clock = clock;
    }

    /** Works like {@link TableReader#copyEntry}. */
    int copyEntry(final byte[] name, final WatchedKey key, final ExpandableArrayBuffer copy)
    {
        putKey(keyEntry, 0, name, key);
        return reader.copyEntry(keyEntry, copy);
    }

    boolean hasValue(final byte[] name, final WatchedKey key)
    {
        return copyEntry(name, key, scratch) != TableReader.NO_VALUE && !EntryFlyweight.isRemoved(scratch, 0) &&
            !reader.wasHidden();
    }

    /** Writes an entry without a value, and returns its length. */
    int putKey(final ExpandableArrayBuffer entry, final int flags, final byte[] name, final WatchedKey key)
    {
        keyBytes.wrap(key.bytes());
        return EntryFlyweight.put(entry, 0, flags, name, keyBytes, key.offset(), key.length());
    }

    /** Returns the time of a clock that, unlike table time, continues across engine restarts. */
    long nowUs()
    {
        return clock.nanoTime() / 1_000;
    }

    /** Converts the expiry of a stored entry to the clock of {@link #nowUs()}. */
    long deadlineUs(final ExpandableArrayBuffer entry)
    {
        return EntryFlyweight.hasExpiry(entry, 0) ?
            nowUs() + EntryFlyweight.expiry(entry, 0) - reader.nowUs() : TableReader.NO_DEADLINE;
    }
}
