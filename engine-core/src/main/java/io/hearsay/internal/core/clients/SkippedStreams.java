package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.ids.SecretHash;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.spi.MessageJournal;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;

/**
 * Remembers the streams whose messages were left out of the journal, until the journal has recorded that they were
 * received. Without that record, a restart at any later time would fetch and deliver the messages again.
 * <p>
 * Only the contiguous prefix of a stream is recorded, so that a message that is still missing is requested after a
 * restart. Each stream allocates one entry per outage.
 */
final class SkippedStreams
{
    private final OriginTable origins;
    private final MessageJournal journal;
    private final int capacity;
    private final Long2ObjectHashMap<Stream> byId = new Long2ObjectHashMap<>();
    private final ArrayList<Stream> streams = new ArrayList<>();

    SkippedStreams(final OriginTable origins, final MessageJournal journal, final int capacity)
    {
        this.origins = origins;
        this.journal = journal;
        this.capacity = capacity;
    }

    /** Adds a skipped batch. Streams beyond the capacity are ignored, as the journal's history could not hold them. */
    void add(final long originId, final long lastSequence)
    {
        Stream stream = byId.get(SecretHash.mix(originId));
        if (stream == null)
        {
            if (streams.size() >= capacity)
            {
                return;
            }
            stream = new Stream(originId);
            byId.put(SecretHash.mix(originId), stream);
            streams.add(stream);
        }
        stream.skipped = Math.max(stream.skipped, lastSequence);
    }

    boolean isEmpty()
    {
        return streams.isEmpty();
    }

    /** Appends a record for each stream whose received prefix has grown, until the journal is full. */
    void record(final long nowMs)
    {
        for (int i = streams.size() - 1; i >= 0; i--)
        {
            final Stream stream = streams.get(i);
            final Origin origin = origins.find(stream.id); // A stream is not evicted while it has holes.
            final long received =
                origin == null ? stream.skipped : Math.min(stream.skipped, origin.window.contiguous());
            if (received > stream.recorded)
            {
                if (!journal.appendSkipped(stream.id, received, nowMs))
                {
                    return;
                }
                stream.recorded = received;
            }
            if (stream.recorded == stream.skipped)
            {
                byId.remove(SecretHash.mix(stream.id));
                ArrayListUtil.fastUnorderedRemove(streams, i);
            }
        }
    }

    private static final class Stream
    {
        private final long id;

        /** The highest sequence number that was left out of the journal. */
        private long skipped;

        /** The sequence number up to which the journal knows that the stream was received. */
        private long recorded;

        private Stream(final long id)
        {
            this.id = id;
        }
    }
}
