package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.RttStats;
import io.hearsay.internal.core.pull.SyncWriter;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.table.TableReplica;
import org.agrona.collections.IntArrayList;

/** Replies to a sync if this node knows newer messages than the peer, or if the peer still needs the tables. */
public final class SyncReplier
{
    private final CycleClock clock;
    private final RttStats rtt;
    private final OriginTable origins;
    private final PacketSender sender;
    private final TableReplica table;
    private final SyncWriter writer;
    private final IntArrayList replyOrigins = new IntArrayList(16, Origin.NONE);

    public SyncReplier(
        final CycleClock clock,
        final RttStats rtt,
        final OriginTable origins,
        final PacketSender sender,
        final TableReplica table,
        final SyncWriter writer)
    {
        this.clock = clock;
        this.rtt = rtt;
        this.origins = origins;
        this.sender = sender;
        this.table = table;
        this.writer = writer;
    }

    /** Starts the reply to the next sync. */
    void begin()
    {
        replyOrigins.clear();
    }

    void add(final Origin origin)
    {
        replyOrigins.addInt(origin.index());
    }

    void reply(final Peer peer)
    {
        // The table digest lets a joining peer start its download without waiting for a periodic sync.
        final boolean includesTableDigest = peer.isNew() && table.isComplete();
        final boolean isEmpty = replyOrigins.isEmpty() && !includesTableDigest;
        final boolean isTooSoon = clock.nowNs() - peer.lastSyncSentNs() < rtt.syncIntervalNs();
        if (isEmpty || isTooSoon || !sender.isReady(clock.nowNs()))
        {
            return;
        }
        writer.begin();
        if (includesTableDigest)
        {
            writer.addDigests();
            writer.addTableLength();
        }
        for (int i = 0; i < replyOrigins.size() && writer.hasCapacity(); i++)
        {
            final Origin origin = origins.at(replyOrigins.getInt(i));
            if (origin != null && !origin.isPointToPoint())
            {
                writer.add(origin);
            }
        }
        if (writer.length() > 0)
        {
            writer.seal();
            writer.sendTo(peer.address());
        }
    }
}
