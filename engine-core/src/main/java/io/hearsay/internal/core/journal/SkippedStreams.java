package io.hearsay.internal.core.journal;

import java.util.LinkedHashMap;
import java.util.Map;

import io.hearsay.internal.core.spi.MessageJournal;

/**
 * Remembers the streams whose messages were left out of the journal, until the journal has recorded that they were
 * received. Without that record, a restart at any later time would fetch and deliver the messages again.
 */
final class SkippedStreams
{
    private final MessageJournal journal;
    private final int capacity;
    private final Map<Long, Long> lastById = new LinkedHashMap<>();

    SkippedStreams(final MessageJournal journal, final int capacity)
    {
        this.journal = journal;
        this.capacity = capacity;
    }

    /** Adds a skipped batch. Streams beyond the capacity are ignored, as the journal's history could not hold them. */
    void add(final long originId, final long lastSequence)
    {
        if (lastById.size() < capacity || lastById.containsKey(originId))
        {
            lastById.put(originId, lastSequence);
        }
    }

    /** Appends a record for each stream, and returns false if the journal is full. */
    boolean record(final long nowMs)
    {
        lastById.entrySet().removeIf(stream -> journal.appendSkipped(stream.getKey(), stream.getValue(), nowMs));
        return lastById.isEmpty();
    }
}
