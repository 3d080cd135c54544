package io.hearsay.internal.core.pull;

import java.util.function.Predicate;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Tells a random peer each <code>syncInterval</code> what this node holds: origins with missing messages first, then
 * those that changed since they were last named, then the others in rotation. The digest of the table rides along. New
 * peers hear of the table and this node at once.
 */
public final class PeriodicSync
{
    private static final int MAX_CHECKED = 1_024;

    /** Interval of syncs that name nothing but the table. */
    private static final long TABLE_INTERVAL_NS = 1_000_000_000L;

    private final NodeState node;
    private final SyncWriter writer;
    private final long intervalNs;
    private final int[] target = new int[1];
    private long dueNs;
    private int urgent;
    private int other;
    private long tableNs;

    public PeriodicSync(final NodeState node, final SyncWriter writer, final long startNs)
    {
        this.node = node;
        this.writer = writer;
        intervalNs = node.settings.get(EngineOption.SYNC_INTERVAL);
        // a random phase keeps nodes that start together apart
        dueNs = startNs + 1 + (long)(node.random.nextDouble() * intervalNs);
    }

    public int onCycle()
    {
        if (!node.sender.isReady(node.nowNs))
        {
            return 0;
        }

        final int newcomer = node.peers.pollNewcomer();
        if (newcomer != PacketTransport.NULL_ADDRESS && !node.table.isEmpty())
        {
            greet(newcomer);
            return 1;
        }
        if (dueNs - node.nowNs > 0)
        {
            return 0;
        }

        dueNs = Math.max(dueNs + intervalNs, node.nowNs + intervalNs / 2);
        if (!node.table.isComplete() && !node.peers.isAnybodyMissed())
        {
            node.onTableComplete();
        }
        writer.begin();
        if (!node.table.isEmpty())
        {
            writer.addTable();
        }
        final int tableLength = writer.length();
        urgent = add(urgent, (origin) -> origin.window.firstHole() != null);
        urgent = add(urgent, (origin) -> origin.isChanged);
        other = add(other, (origin) -> true);
        final boolean isTableDue = !node.table.isComplete() || node.nowNs - tableNs >= TABLE_INTERVAL_NS;
        if (writer.length() == tableLength && (tableLength == 0 || !isTableDue) ||
            node.peers.select(target, 1, PacketTransport.NULL_ADDRESS, PacketTransport.NULL_ADDRESS) == 0)
        {
            return 0;
        }

        tableNs = node.nowNs;
        writer.seal();
        if (writer.sendTo(target[0]))
        {
            node.counters.increment(CounterDescriptor.PERIODIC_SYNCS_SENT);
        }
        return 1;
    }

    /** A new peer need not wait for a sync to learn what the table and this node have. */
    private void greet(final int address)
    {
        writer.begin();
        writer.addTable();
        writer.add(node.own, true, true);
        writer.seal();
        writer.sendTo(address);
    }

    /**
     * Add origins in rotation while there is room.
     *
     * @param from index of the origin that was checked last.
     * @return index of the origin that was checked last now.
     */
    private int add(final int from, final Predicate<Origin> condition)
    {
        final int limit = node.origins.indexLimit();
        int index = from;
        for (int i = 0; i < Math.min(limit, MAX_CHECKED) && writer.hasRoom(); i++)
        {
            index = index + 1 < limit ? index + 1 : 0;
            final Origin origin = node.origins.at(index);
            if (origin != null && !origin.isPointToPoint() && condition.test(origin) && !writer.contains(origin))
            {
                origin.isChanged = false;
                writer.add(origin, false, node.origins.count() == 1);
            }
        }

        return index;
    }
}
