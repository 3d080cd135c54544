package io.hearsay.internal.core.log;

/**
 * A handler that decides whether a record may be evicted from the {@link MessageLog}, and is notified of each eviction.
 * Records are identified by their offset in the log's buffer. The handler is never called for padding records.
 */
public interface EvictionHandler
{
    /** Returns true to move the log's oldest record to the head of the log, or false to evict it. */
    boolean isRetained(int offset);

    /** Called just before a record is evicted, while it can still be read. */
    void onEvict(int offset);

    /** Called with the new offset after a record has been relocated to the head of the log. */
    void onMove(int offset);
}
