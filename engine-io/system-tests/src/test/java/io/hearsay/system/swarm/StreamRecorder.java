package io.hearsay.system.swarm;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.Hearsay;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.system.check.History;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Subscriber;
import io.hearsay.system.fixture.CompromisedMember;
import org.agrona.DirectBuffer;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads an application's broadcasts and table writes from the log of its engine, in the order of the stream. Callbacks
 * cannot show that order, because watchers and listeners run concurrently.
 */
final class StreamRecorder
{
    private static final byte[] TABLE = Application.TABLE.getBytes(UTF_8);
    private static final List<TopicName> TOPICS =
        List.of(TopicName.of(Subscriber.EVENTS), TopicName.of(Subscriber.BULK));

    private final History history;
    private final NodeHistory node;
    private final MessageLog log;
    private final DirectBuffer buffer;
    private final long clientId;
    private final LogCursor cursor = new LogCursor(this::onRecord);

    /** A removal has no payload with an ID, so every entry counts as the latest write to its key. */
    private final Map<String, Operation> latestWrites = new HashMap<>();

    /** The last sequence number that has been read of each stream, because the log can relocate a record. */
    private final Map<Long, Long> readSequences = new HashMap<>();

    /** The write to which further fragments belong, or null. */
    private Operation currentWrite;

    StreamRecorder(final History history, final NodeHistory node, final Hearsay hearsay)
    {
        this.history = history;
        this.node = node;
        final CompromisedMember member = new CompromisedMember(hearsay);
        clientId = member.client().api().id();
        log = member.engine().store.log();
        buffer = log.buffer();
        cursor.preventsEviction(false);
        log.add(cursor, log.head());
    }

    /** Must be called before a write is offered. */
    void onWrite(final Operation write)
    {
        poll();
        latestWrites.put(write.key(), write);
    }

    /** Reads the new records. The engine must be running. */
    void poll()
    {
        for (; cursor.position() < log.head(); cursor.position(log.next(cursor.position())))
        {
            onRecord(log.offset(cursor.position()));
        }
    }

    private void onRecord(final int record)
    {
        final int batch = record + RecordDescriptor.BODY_OFFSET;
        if (RecordDescriptor.kind(buffer, record) != RecordDescriptor.BATCH ||
            !RecordDescriptor.isPublishedBy(buffer, record, clientId) || BatchFlyweight.isPointToPoint(buffer, batch))
        {
            return;
        }

        final long origin = BatchFlyweight.origin(buffer, batch);
        if (BatchFlyweight.firstSequence(buffer, batch) > readSequences.getOrDefault(origin, 0L))
        {
            readSequences.put(origin, BatchFlyweight.lastSequence(buffer, batch));
            int entry = batch + BatchFlyweight.HEADER_LENGTH;
            for (int i = BatchFlyweight.count(buffer, batch); i > 0; i--)
            {
                onEntry(BatchFlyweight.entryTopic(buffer, batch, entry), entry);
                entry = BatchFlyweight.skipEntries(buffer, entry, 1);
            }
        }
    }

    private void onEntry(final int topic, final int entry)
    {
        final int end = BatchFlyweight.skipEntries(buffer, entry, 1);
        int offset = entry + BatchFlyweight.ENTRY_HEADER_LENGTH;
        boolean isStart = true;
        if (BatchFlyweight.hasTopic(buffer, entry))
        {
            offset += BatchFlyweight.TOPIC_LENGTH;
        }
        else if (BatchFlyweight.isFragment(buffer, entry))
        {
            isStart = FragmentFlyweight.offsetInMessage(buffer, offset) == 0;
            offset += FragmentFlyweight.HEADER_LENGTH;
        }

        if (topic == BatchFlyweight.TABLE_TOPIC)
        {
            if (isStart)
            {
                currentWrite = writeAt(offset, end);
            }
            if (currentWrite != null)
            {
                node.stream.add(currentWrite);
            }
        }
        else if (isStart)
        {
            onBroadcast(topic, offset, end);
        }
    }

    private Operation writeAt(final int offset, final int end)
    {
        if (!EntryFlyweight.hasName(buffer, offset, end - offset, TABLE))
        {
            return null;
        }
        return latestWrites.get(buffer.getStringWithoutLengthUtf8(
            offset + EntryFlyweight.HEADER_LENGTH + TABLE.length, EntryFlyweight.keyLength(buffer, offset)));
    }

    private void onBroadcast(final int topic, final int offset, final int end)
    {
        for (final TopicName name : TOPICS)
        {
            if (name.number() == topic)
            {
                int id = 0;
                for (int i = name.valueOffset(buffer, offset, end - offset); buffer.getByte(i) != ':'; i++)
                {
                    id = 10 * id + buffer.getByte(i) - '0';
                }
                node.stream.add(history.operations.get(id));
            }
        }
    }
}
