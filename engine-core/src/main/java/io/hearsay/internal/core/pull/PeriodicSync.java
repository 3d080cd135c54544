package io.hearsay.internal.core.pull;

import java.util.function.Predicate;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.table.TableStore;

/**
 * Drives anti-entropy by sending a sync packet to a random peer every <code>syncInterval</code>, and to each new peer
 * immediately. The packet contains the digest of the replicated table and advertises the messages that this node can
 * provide.
 * <p>
 * The messages are listed by origin (publisher). Origins from which this node is missing messages come first, followed
 * by origins with new messages. The remaining origins follow in round-robin order.
 */
public final class PeriodicSync
{
    private static final int MAX_CHECKED = 1_024;

    /**
     * The minimum interval between anti-entropy packets that carry only the digest of the replicated table. This
     * interval applies only after this node has obtained its first complete copy of the table.
     */
    private static final long TABLE_INTERVAL_NS = 1_000_000_000L;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final TableStore table;
    private final EngineCounters counters;
    private final SyncWriter writer;
    private final long intervalNs;
    private final int[] target = new int[1];
    private long dueNs;
    private int urgent;
    private int other;
    private long tableNs;

    public PeriodicSync(
        final CycleClock clock,
        final LocalNode localNode,
        final OriginTable origins,
        final PeerTable peers,
        final PacketSender sender,
        final TableStore table,
        final RandomGenerator random,
        final Settings settings,
        final EngineCounters counters,
        final SyncWriter writer,
        final long startNs)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.origins = origins;
        this.peers = peers;
        this.sender = sender;
        this.table = table;
        this.counters = counters;
        this.writer = writer;
        intervalNs = settings.get(EngineOption.SYNC_INTERVAL);
        // A random initial delay prevents nodes that start together from all sending their anti-entropy packets at the
        // same time.
        dueNs = startNs + 1 + (long)(random.nextDouble() * intervalNs);
    }

    public int onCycle()
    {
        if (!sender.isReady(clock.nowNs()))
        {
            return 0;
        }

        final int newcomer = peers.pollNewcomer();
        if (newcomer != PacketTransport.NULL_ADDRESS && !table.isEmpty())
        {
            sendInitialSync(newcomer);
            return 1;
        }
        if (dueNs - clock.nowNs() > 0)
        {
            return 0;
        }

        dueNs = Math.max(dueNs + intervalNs, clock.nowNs() + intervalNs / 2);
        if (!table.isComplete() && !peers.expectsOtherNodes())
        {
            table.complete();
            sender.onInitialSyncComplete();
        }
        writer.begin();
        if (!table.isEmpty())
        {
            writer.addTable();
        }
        final int tableLength = writer.length();
        urgent = add(urgent, (origin) -> origin.window.firstHole() != null);
        urgent = add(urgent, (origin) -> origin.sync.isChanged());
        other = add(other, (origin) -> true);
        final boolean isTableDue = !table.isComplete() || clock.nowNs() - tableNs >= TABLE_INTERVAL_NS;
        if (writer.length() == tableLength && (tableLength == 0 || !isTableDue) ||
            peers.select(target, 1, PacketTransport.NULL_ADDRESS, PacketTransport.NULL_ADDRESS) == 0)
        {
            return 0;
        }

        tableNs = clock.nowNs();
        writer.seal();
        if (writer.sendTo(target[0]))
        {
            counters.increment(CounterDescriptor.PERIODIC_SYNCS_SENT);
        }
        return 1;
    }

    /**
     * Sends a new peer the digest of the replicated table and the available sequence ranges of this node's broadcasts,
     * without waiting for the next periodic sync.
     */
    private void sendInitialSync(final int address)
    {
        writer.begin();
        writer.addTable();
        writer.add(localNode.origin(), true, true);
        writer.seal();
        writer.sendTo(address);
    }

    /**
     * Fills a sync packet, which advertises the message ranges that this node can provide. Visits the publishers in
     * round-robin order until the packet is full, and adds the ranges of each publisher that satisfies
     * <code>condition</code>.
     *
     * @param from the index of the last publisher that the previous call visited.
     * @return the index of the last publisher that this call visited.
     */
    private int add(final int from, final Predicate<Origin> condition)
    {
        final int limit = origins.indexLimit();
        int index = from;
        for (int i = 0; i < Math.min(limit, MAX_CHECKED) && writer.hasCapacity(); i++)
        {
            index = index + 1 < limit ? index + 1 : 0;
            final Origin origin = origins.at(index);
            if (origin != null && !origin.isPointToPoint() && condition.test(origin) && !writer.contains(origin))
            {
                origin.sync.clearChanged();
                writer.add(origin, false, origins.count() == 1);
            }
        }

        return index;
    }
}
