package io.hearsay.internal.core.log;

import java.util.function.IntConsumer;

/**
 * The position of one reader in the {@link MessageLog}. A normal cursor prevents the eviction of records that it has
 * not read. An observer cursor allows their eviction, and the log then advances the cursor past the evicted records.
 */
public final class LogCursor
{
    private final IntConsumer unreadEvictionHandler;
    private long position;

    /** Creates a cursor for reading the log. The log does not evict a record until this cursor has read it. */
    public LogCursor()
    {
        this(null);
    }

    /**
     * Creates an observer cursor, which does not prevent the eviction of unread records.
     *
     * @param unreadEvictionHandler receives the offset of each unread record that is being evicted or relocated. The
     *     record is still readable during the call. The handler is not called for padding.
     */
    public LogCursor(final IntConsumer unreadEvictionHandler)
    {
        this.unreadEvictionHandler = unreadEvictionHandler;
    }

    public long position()
    {
        return position;
    }

    public void position(final long newPosition)
    {
        position = newPosition;
    }

    public boolean preventsEviction()
    {
        return unreadEvictionHandler == null;
    }

    void onUnreadEvicted(final int offset)
    {
        unreadEvictionHandler.accept(offset);
    }
}
