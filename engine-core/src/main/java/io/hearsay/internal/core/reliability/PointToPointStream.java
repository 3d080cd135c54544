package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.failuredetection.ExpectedPeers;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerProgress;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The messages from this node to one destination, which is the stream's only member. A client is notified of each of
 * its messages that is not confirmed. Instances are reused.
 * <p>
 * The engine buffers these messages while the destination is busy. If applications had to retry instead, two of them
 * could deadlock, because each might stop receiving while it waits to send to the other.
 */
final class PointToPointStream extends OutboundStream
{
    private final MessageStore store;
    private final ExpectedPeers expected;
    private final EngineCounters counters;

    PointToPointStream(final Env env, final MessageStore store, final ExpectedPeers expected)
    {
        super(env, store);
        this.store = store;
        this.expected = expected;
        counters = env.counters();
    }

    @Override
    public PeerProgress progressOf(final Peer member)
    {
        return member.pointToPointProgress();
    }

    @Override
    Vacancy vacancy()
    {
        return expected.contains(origin().wireId()) ? Vacancy.WAITING : Vacancy.ABANDONED;
    }

    @Override
    boolean onSettled(final long last, final boolean isConfirmed)
    {
        final UnsafeBuffer buffer = store.log().buffer();
        if (isConfirmed)
        {
            assert isReceivedByAll(last) : "A message was confirmed although its destination is missing it";
            counters.add(CounterDescriptor.MESSAGES_CONFIRMED, last - settled());
            return true;
        }
        final int record = store.index().get(origin().index(), last);
        final long clientId = buffer.getLong(record + RecordDescriptor.CLIENT_OFFSET);
        final long reported = origin().reportedMessage();
        final int count = countUnreported(buffer, record);
        if (count > 0 && !store.appendReport(clientId, origin().wireId(), 1, count, causeOf(buffer, record)))
        {
            origin().markReported(reported);
            return false;
        }
        counters.add(CounterDescriptor.MESSAGES_UNDELIVERABLE, count);
        return true;
    }

    /** A batch can mix topics, and any one-way message in it determines the cause. */
    private static int causeOf(final UnsafeBuffer buffer, final int record)
    {
        final int batch = record + RecordDescriptor.BODY_OFFSET;
        int entry = batch + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < BatchFlyweight.count(buffer, batch); i++)
        {
            final int cause = DeliveryDescriptor.undeliverableCause(BatchFlyweight.entryTopic(buffer, batch, entry));
            if (cause == DeliveryDescriptor.GAP_CAUSE_UNDELIVERABLE)
            {
                return cause;
            }
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }
        return DeliveryDescriptor.GAP_CAUSE_CALL_UNDELIVERABLE;
    }

    /** Counts the messages in a record that have not been reported yet. All fragments of a message count as one. */
    private int countUnreported(final UnsafeBuffer buffer, final int record)
    {
        final long first = RecordDescriptor.first(buffer, record);
        int entry = record + RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;
        int count = 0;
        for (int i = 0; i < BatchFlyweight.count(buffer, record + RecordDescriptor.BODY_OFFSET); i++)
        {
            if (BatchFlyweight.isFragment(buffer, entry))
            {
                final long message = first + i -
                    FragmentFlyweight.distance(buffer, entry + BatchFlyweight.ENTRY_HEADER_LENGTH);
                count += message == origin().reportedMessage() ? 0 : 1;
                origin().markReported(message);
            }
            else
            {
                count++;
            }
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }
        return count;
    }
}
