package io.hearsay.internal.core.pull;

import java.util.function.Predicate;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.table.TableReplica;

import static io.hearsay.internal.core.options.ProtocolParameters.SYNC_INTERVAL_NS;

/**
 * Drives anti-entropy by sending a sync packet to a random peer every sync interval, and to each new peer
 * immediately. The packet contains the digests of the replicated table and of the members, and advertises the messages
 * that this node can provide.
 * <p>
 * The messages are listed by origin (publisher). Origins from which this node is missing messages come first, followed
 * by origins with new messages. The remaining origins follow in round-robin order.
 * <p>
 * As in the Trickle algorithm (RFC 6206), the interval grows while nothing changes, and any change resets it.
 */
public final class PeriodicSync
{
    private static final int MAX_CHECKED = 1_024;
    private static final int EARLY_SYNCS = 4;

    /** The number of syncs without a change after which the interval grows. They repair the loss of a last message. */
    private static final int QUIET_SYNCS = 10;
    private static final long QUIET_INTERVAL_NS = 5 * SYNC_INTERVAL_NS;

    /**
     * The minimum interval between anti-entropy packets that carry only the digest of the replicated table. This
     * interval applies only after this node has obtained its first complete copy of the table.
     */
    private static final long TABLE_INTERVAL_NS = 1_000_000_000L;

    private final CycleClock clock;
    private final Timer timer;
    private final OriginTable origins;
    private final MessageLog log;
    private final PeerTable peers;
    private final PacketSender sender;
    private final TableReplica table;
    private final EngineCounters counters;
    private final SyncWriter writer;
    private final int[] target = new int[1];
    private long dueNs;

    /**
     * The number of further syncs that are sent early, at doubling intervals, while the initial table sync is
     * incomplete.
     */
    private int earlySyncs;
    private int urgent;
    private int other;
    private long tableNs;
    private long fingerprint;
    private long peerChangeCount;
    private int quietCount;

    public PeriodicSync(
        final Env env,
        final MessageStore store,
        final PeerTable peers,
        final PacketSender sender,
        final TableReplica table,
        final SyncWriter writer,
        final long startNs)
    {
        clock = env.clock();
        timer = env.timer(TimerId.SYNC).handler(this::onCycle).poller(this::pollInput);
        origins = store.origins();
        log = store.log();
        this.peers = peers;
        this.sender = sender;
        this.table = table;
        counters = env.counters();
        this.writer = writer;
        // A random initial delay prevents nodes that start together from all sending their anti-entropy packets at the
        // same time.
        dueNs = startNs + 1 + (long)(env.random().nextDouble() * SYNC_INTERVAL_NS);
    }

    private int onCycle()
    {
        if (quietCount > 0 && fingerprint != fingerprint())
        {
            quietCount = 0;
            dueNs = Math.min(dueNs, clock.nowNs() + SYNC_INTERVAL_NS);
        }
        if (!sender.isReady(clock.nowNs()))
        {
            return 0;
        }

        int newcomers = 0;
        for (int address = peers.pollNewcomer(); address != PacketTransport.NULL_ADDRESS;)
        {
            newcomers += sendInitialSync(peers.at(address));
            address = sender.isReady(clock.nowNs()) ? peers.pollNewcomer() : PacketTransport.NULL_ADDRESS;
        }
        if (newcomers > 0 && !table.isComplete())
        {
            earlySyncs = EARLY_SYNCS;
            dueNs = Math.min(dueNs, clock.nowNs() + (SYNC_INTERVAL_NS >> earlySyncs));
        }
        if (newcomers > 0 || !sender.isReady(clock.nowNs()) || !timer.await(dueNs))
        {
            return newcomers;
        }

        earlySyncs = table.isComplete() ? 0 : Math.max(0, earlySyncs - 1);
        writer.begin();
        writer.addDigests();
        final int tableLength = writer.length();
        urgent = add(urgent, (origin) -> origin.window.hasHoles());
        urgent = add(urgent, (origin) -> origin.sync.isChanged());
        scheduleNext(writer.length() == tableLength && table.isComplete());
        other = add(other, (origin) -> true);
        final boolean isTableDue = !table.isComplete() || clock.nowNs() - tableNs >= TABLE_INTERVAL_NS;
        if (writer.length() == tableLength && !isTableDue ||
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

    private void pollInput()
    {
        final boolean hasInput = peers.hasNewcomer() || quietCount == QUIET_SYNCS && fingerprint != fingerprint();
        timer.arm(hasInput ? clock.nowNs() : dueNs);
    }

    /** Resets the interval, because the set of live peers has changed. */
    public void onPeersChanged()
    {
        peerChangeCount++;
    }

    private void scheduleNext(final boolean isQuiet)
    {
        quietCount = isQuiet ? Math.min(quietCount + 1, QUIET_SYNCS) : 0;
        fingerprint = fingerprint();
        final long nextNs = quietCount == QUIET_SYNCS ? QUIET_INTERVAL_NS : SYNC_INTERVAL_NS;
        dueNs = earlySyncs > 0 ?
            clock.nowNs() + (SYNC_INTERVAL_NS >> earlySyncs) : Math.max(dueNs + nextNs, clock.nowNs() + nextNs / 2);
    }

    /** Returns a number that changes with the messages, the table and the live peers. */
    private long fingerprint()
    {
        return log.head() + table.digest() + peerChangeCount;
    }

    /** Sends a peer that has just become live its start position, the digests and the status of other streams. */
    private int sendInitialSync(final Peer peer)
    {
        if (peer == null || !peers.isLive(peer))
        {
            return 0;
        }
        writer.begin();
        writer.addDigests();
        writer.addLocalStreams(peer);
        other = add(other, (origin) -> true);
        writer.sendWithAckRequest(peer);
        return 1;
    }

    /**
     * Visits the broadcast streams in round-robin order until the sync packet is full, and adds the status of each
     * stream that satisfies <code>condition</code>.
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
                writer.add(origin);
            }
        }

        return index;
    }
}
