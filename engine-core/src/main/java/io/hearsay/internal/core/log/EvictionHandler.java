package io.hearsay.internal.core.log;

/**
 * Controls and observes the eviction of records from the {@link MessageLog}. All offsets refer to the log's buffer. The
 * handler is never called for padding.
 */
public interface EvictionHandler
{
    /**
     * Returns true to relocate the oldest record to the head instead of evicting it. Unacknowledged records are always
     * relocated. Kept records reduce the space that is available for new records.
     */
    boolean isKept(int offset);

    /** Called just before a record is evicted, while it can still be read. */
    void onEvict(int offset);

    /** Called with the new offset after a record has been relocated to the head of the log. */
    void onMove(int offset);
}
