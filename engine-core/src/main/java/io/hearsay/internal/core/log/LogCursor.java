package io.hearsay.internal.core.log;

import java.util.function.IntConsumer;

/**
 * The position of one reader in the {@link MessageLog}. A normal cursor prevents the eviction of unread records. An
 * observer cursor does not, and is pushed forward when the tail reaches it.
 */
public final class LogCursor
{
    private final IntConsumer overtakenHandler;
    private long position;

    /** Creates a cursor that prevents the eviction of unread records. */
    public LogCursor()
    {
        this(null);
    }

    /**
     * Creates an observer cursor.
     *
     * @param overtakenHandler receives the offset of each unread record, except padding, that is being evicted or
     *     relocated. The record is still readable during the call.
     */
    public LogCursor(final IntConsumer overtakenHandler)
    {
        this.overtakenHandler = overtakenHandler;
    }

    public long position()
    {
        return position;
    }

    public void position(final long newPosition)
    {
        position = newPosition;
    }

    boolean preventsEviction()
    {
        return overtakenHandler == null;
    }

    void onOvertaken(final int offset)
    {
        overtakenHandler.accept(offset);
    }
}
