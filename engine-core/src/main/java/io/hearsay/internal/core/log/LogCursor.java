package io.hearsay.internal.core.log;

import java.util.function.IntConsumer;

/**
 * The position of one reader in the {@link MessageLog}. A cursor normally prevents the eviction of records that it has
 * not read. While it does not, the log advances it past the evicted records.
 */
public final class LogCursor
{
    private final IntConsumer unreadEvictionHandler;
    private long position;
    private boolean preventsEviction = true;

    /** Creates a cursor that always prevents the eviction of unread records. */
    public LogCursor()
    {
        this(null);
    }

    /**
     * Creates a cursor that can allow the eviction of unread records.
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
        return preventsEviction;
    }

    public void preventsEviction(final boolean isPrevented)
    {
        assert isPrevented || unreadEvictionHandler != null : "Unread records would be evicted without a report";
        preventsEviction = isPrevented;
    }

    void onUnreadEvicted(final int offset)
    {
        unreadEvictionHandler.accept(offset);
    }
}
