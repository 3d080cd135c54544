package io.hearsay.internal.core.log;

/**
 * Controls and observes the eviction of records from the {@link MessageLog}. All offsets refer to the log's buffer. The
 * handler is never called for padding.
 */
public interface EvictionHandler
{
    /**
     * Returns true if the oldest record must be moved to the head of the log instead of being evicted. A moved record
     * continues to occupy log space. Unacknowledged records are always moved, without a call to this method.
     */
    boolean isKept(int offset);

    /** Called just before a record is evicted, while it can still be read. */
    void onEvict(int offset);

    /** Called with the new offset after a record has been relocated to the head of the log. */
    void onMove(int offset);
}
