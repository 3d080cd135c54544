package io.hearsay.internal.core.push;

import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.pull.HotOrigins;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes on the broadcasts that this node receives. A message is pushed to random peers until it has traveled {@code
 * eagerHops} hops, and is advertised after that. Relaying affects only speed, so it never waits for a window: messages
 * that cannot be pushed immediately are advertised instead.
 */
public final class Relay
{
    private final Topology topology;
    private final MessageStore store;
    private final PeerTable peers;
    private final PushWriter writer;
    private final HotOrigins hotOrigins;
    private final MessageLog log;
    private final LogCursor cursor = new LogCursor((record) -> {});

    public Relay(
        final Topology topology,
        final MessageStore store,
        final PeerTable peers,
        final PushWriter writer,
        final HotOrigins hotOrigins)
    {
        this.topology = topology;
        this.store = store;
        this.peers = peers;
        this.writer = writer;
        this.hotOrigins = hotOrigins;
        log = store.log();
        log.add(cursor, log.head());
    }

    public int onCycle()
    {
        final UnsafeBuffer buffer = log.buffer();
        int packets = 0;
        for (; cursor.position() < log.head(); cursor.position(log.next(cursor.position())))
        {
            final int record = log.offset(cursor.position());
            final int batch = record + RecordDescriptor.BODY_OFFSET;
            if (RecordDescriptor.kind(buffer, record) != RecordDescriptor.BATCH ||
                RecordDescriptor.is(buffer, record, (byte)(RecordDescriptor.LOCAL | RecordDescriptor.MOVED)) ||
                BatchFlyweight.isPointToPoint(buffer, batch))
            {
                continue;
            }
            final int originIndex = RecordDescriptor.originIndex(buffer, record);
            if (BatchFlyweight.hops(buffer, batch) < topology.eagerHops() && !RecordDescriptor.is(buffer, record,
                RecordDescriptor.BY_PULL) && push(store.origins().at(originIndex), record))
            {
                packets++;
            }
            else if (!topology.isFullMesh() || topology.eagerHops() == 0 ||
                !RecordDescriptor.is(buffer, record, RecordDescriptor.FROM_ORIGIN))
            {
                hotOrigins.onNewMessages(originIndex, RecordDescriptor.source(buffer, record));
            }
        }
        return packets;
    }

    /** Returns true if all messages of the record were pushed. */
    private boolean push(final Origin origin, final int record)
    {
        final int count = BatchFlyweight.count(log.buffer(), record + RecordDescriptor.BODY_OFFSET);
        int pushed = 0;
        while (pushed < count && writer.begin())
        {
            writer.addRandomTargets(RecordDescriptor.source(log.buffer(), record), peers.addressOf(origin.publisher()));
            if (!writer.hasTargets())
            {
                break;
            }
            pushed += writer.add(record, pushed);
            writer.send(origin);
        }
        return pushed == count;
    }
}
