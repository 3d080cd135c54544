package io.hearsay.internal.core.membership;

import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.replication.TablePublisher;
import io.hearsay.internal.core.table.MemberEntry;
import org.agrona.ExpandableArrayBuffer;

/** Broadcasts the table entry that describes this node whenever that entry or this node's ID changes. */
final class MemberAnnouncer
{
    private static final long MIN_INTERVAL_NS = CycleClock.MS_NS;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final TablePublisher tablePublisher;
    private MemberEntry entry;
    /** The node ID under which this node last published its description. */
    private long announcedId;
    private boolean isDue = true;
    private long announcedNs;

    MemberAnnouncer(
        final CycleClock clock, final LocalNode localNode, final TablePublisher tablePublisher, final MemberEntry entry)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.tablePublisher = tablePublisher;
        this.entry = entry;
    }

    MemberEntry entry()
    {
        return entry;
    }

    void replace(final MemberEntry newEntry)
    {
        entry = newEntry;
        isDue = true;
    }

    void onEntryRemoved(final long nodeId)
    {
        isDue |= nodeId == localNode.id();
    }

    /** Queues this node's description for broadcast if a broadcast is due. Returns true if it was queued. */
    boolean announce(final ExpandableArrayBuffer buffer)
    {
        if (announcedId == localNode.id() && (!isDue || clock.nowNs() - announcedNs < MIN_INTERVAL_NS))
        {
            return false;
        }

        announcedId = localNode.id();
        announcedNs = clock.nowNs();
        isDue = !tablePublisher.publish(buffer, entry.put(buffer, 0, announcedId));
        return !isDue;
    }
}
