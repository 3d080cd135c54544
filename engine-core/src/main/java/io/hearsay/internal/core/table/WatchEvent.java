package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.NullMarked;

/** Receives the entry of a watcher's next change. The caller reuses one instance. Not thread-safe. */
@NullMarked
public final class WatchEvent
{
    final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    int length;
    long deadlineUs;
    boolean isRestored;

    /** The kinds of events. Only {@link #VALUE} and {@link #REMOVAL} have an entry. */
    public enum Type
    {
        VALUE,

        /** The entry is a tombstone, whose flags give the cause. */
        REMOVAL,
        SNAPSHOT_START,
        SNAPSHOT_END,

        /** The entries that the node's initial sync has fetched have been delivered. */
        INITIAL_SYNC,

        /** A pending key has turned out to be unchanged. */
        SKIPPED,

        /** No key is pending, but further calls of {@link ChangeFeed#read} may find some without a new write. */
        SEARCHING,

        /** No key is pending. */
        NONE
    }

    /** Returns the buffer that has the entry at offset 0. */
    public DirectBuffer buffer()
    {
        return buffer;
    }

    public int length()
    {
        return length;
    }

    /** Returns the time on the feed's clock at which a value expires, or {@link TableReader#NO_DEADLINE}. */
    public long deadlineUs()
    {
        return deadlineUs;
    }

    /** Returns true if a value is ephemeral and replaces a previous engine's value, which it may only repeat. */
    public boolean isRestored()
    {
        return isRestored;
    }
}
