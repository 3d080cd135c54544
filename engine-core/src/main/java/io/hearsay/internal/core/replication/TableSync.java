package io.hearsay.internal.core.replication;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongPredicate;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.publish.Publisher;
import io.hearsay.internal.core.rings.BatchReader;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.AuthorizationRules;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.EntryFlyweight;
import io.hearsay.internal.core.table.Reconciliation;
import io.hearsay.internal.core.table.TableHealth;
import io.hearsay.internal.core.table.TableReplica;
import io.hearsay.internal.core.wire.TableSyncFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

/**
 * Schedules anti-entropy for the replicated tables, and decides when the replica is complete. Periodic syncs
 * carry the digest of the sender's replica. A node whose digest differs pulls from the sender in a sync session.
 * <p>
 * A node runs one session at a time, so that a new node downloads the tables only once. It pauses after each session in
 * proportion to the session's overhead, and does not repeat a session that changed nothing until either replica
 * changes. Replicas that cannot converge for lack of space therefore cause no traffic while they are idle.
 */
public final class TableSync
{
    private static final long MIN_PAUSE_NS = 200 * CycleClock.MS_NS;

    /** Limits the average overhead of sessions to 2 MB/s. */
    private static final long PAUSE_NS_PER_BYTE = 500;

    /** Limits the share of the duty cycle that scans of a large table take. */
    private static final long PAUSE_NS_PER_VALUE = 4_000;
    private static final long PAUSE_WHEN_FULL_NS = 3_000 * CycleClock.MS_NS;

    /** While writes are arriving, digests usually differ only by writes in flight, so sessions are this far apart. */
    private static final long BUSY_INTERVAL_NS = 2_000 * CycleClock.MS_NS;

    /** A new peer is still downloading, but it can have entries to offer if that takes longer than this. */
    private static final long NEW_PEER_GRACE_NS = 3_000 * CycleClock.MS_NS;
    private static final long CLOCK_WAIT_NS = 3_600_000 * CycleClock.MS_NS;

    /** The time until which a new node waits for every seed, before it concludes that the cluster is new. */
    private static final long SEED_DEADLINE_NS = CycleClock.START_NS + 30_000 * CycleClock.MS_NS;
    private static final long FRUITLESS_EXPIRY_NS = 600_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Timer timer;
    private final ErrorHandler errorHandler;
    private final PeerTable peers;
    private final PacketSender sender;
    private final TableReplica table;
    private final TableHealth health;
    private final LongPredicate isLive;
    private final List<Peer> livePeers;
    private final Reconciliation reconciliation;
    private final SyncRequester requester;
    private final SyncResponder responder;
    private final BatchReader reader;
    private final SyncSources sources;
    private final PeerClocks clocks;

    /**
     * The time before which this node does not conclude that no node has the tables. Members that knew its address
     * before a restart probe it once per <code>probeInterval</code>.
     */
    private final long contactDeadlineNs;

    /** A direct-mapped cache of the digest differences for which a session has changed nothing. */
    private final long[] fruitless = new long[64];
    private long fruitlessNs;
    private long nextSessionNs;
    private long finishedNs;
    private long changedNs;
    private long lastDigest;
    private long digestAtStart;
    private boolean isPeerNew;
    private long sourceId;
    private long sourceUs;
    private AuthorizationRules fruitlessRules;

    /** Is true if the latest digest from a running peer that cannot be a source differed from the local one. */
    private boolean differsFromReadOnlyPeer;

    public TableSync(
        final Env env,
        final Topology topology,
        final PeerTable peers,
        final PacketSender sender,
        final TableReplica table,
        final TableHealth health,
        final Publisher publisher,
        final SyncSources sources)
    {
        this.sources = sources;
        clocks = new PeerClocks(env.clock(), peers);
        clock = env.clock();
        timer = env.timer(TimerId.TABLE_SYNC).handler(this::onCycle).poller(this::pollTable);
        errorHandler = env.errorHandler();
        this.peers = peers;
        this.sender = sender;
        this.table = table;
        this.health = health;
        isLive = publisher.streams()::isLive;
        livePeers = publisher.streams().broadcast().members();
        reconciliation = new Reconciliation(table, sources::isDenied);
        requester = new SyncRequester(env, new SyncChannel(publisher), reconciliation, health, isLive);
        responder = new SyncResponder(env, topology, table, publisher);
        reader = new BatchReader(
            TableSyncFlyweight.BODY_OFFSET + EntryFlyweight.MAX_LENGTH,
            env.clock()::nowNs,
            this::onMessage,
            (stream, first, last) -> health.onMalformed());
        final Settings settings = env.settings();
        contactDeadlineNs = CycleClock.START_NS +
            Math.min(2 * settings.get(EngineOption.PROBE_INTERVAL), settings.get(EngineOption.PEER_TIMEOUT));
    }

    /** Advances the sessions in both directions. The timer is stopped when the node starts to leave. */
    private int onCycle()
    {
        if (table.digest() != lastDigest)
        {
            lastDigest = table.digest();
            changedNs = clock.nowNs();
        }
        if (timer.await(contactDeadlineNs) && !peers.expectsOtherNodes() && !sources.isAdmitting().getAsBoolean())
        {
            // A node whose clock is wrong also appears to be alone, so a former cluster member waits longer.
            if (!table.hasSynced() || clock.nowNs() - CycleClock.START_NS >= CLOCK_WAIT_NS)
            {
                table.confirmClock();
            }
            complete();
        }
        // Only a seed may found a cluster alone. Any other node is more likely to be cut off from an existing one.
        if (!table.isComplete() && timer.await(SEED_DEADLINE_NS) && peers.peerCount() == 0 &&
            peers.discovery().isSeed())
        {
            completeWithoutSource();
        }

        if (!table.isComplete() && hasPeersButNoSource() && !mayHaveSyncedPeer())
        {
            completeWithoutWriter();
        }

        final int work = responder.onCycle() + requester.onCycle();
        if (requester.state() == SyncRequester.State.FINISHED)
        {
            onFinished();
        }
        else if (requester.state() == SyncRequester.State.FAILED)
        {
            nextSessionNs = clock.nowNs() + MIN_PAUSE_NS;
            requester.reset();
        }
        final boolean isIdle = requester.state() == SyncRequester.State.IDLE;
        if (isIdle && health.checkProgress(isLive, !livePeers.isEmpty()) ||
            clock.nowNs() - fruitlessNs >= FRUITLESS_EXPIRY_NS || fruitlessRules != sources.authorization().rules())
        {
            fruitlessRules = sources.authorization().rules();
            fruitlessNs = clock.nowNs();
            Arrays.fill(fruitless, 0);
        }
        table.isCatchingUp(!isIdle || health.isMissingWrite());
        timer.armDeferrable(CycleClock.HOUSEKEEPING_NS);
        if (!isIdle || !responder.isIdle())
        {
            timer.retry();
        }
        return work;
    }

    private void pollTable()
    {
        if (table.digest() != lastDigest || !table.isComplete() || health.isMissingWrite())
        {
            timer.armDeferrable(0);
        }
    }

    /** Compares a peer's digest with the local one, and starts a session if one is due. */
    public void onDigest(final Peer peer, final long digest)
    {
        table.confirmClock();
        final long difference = difference(digest);
        if (!sources.contains(peer.id()))
        {
            differsFromReadOnlyPeer = peer.isNew() ? differsFromReadOnlyPeer : digest != table.digest();
        }
        else if (digest == table.digest())
        {
            health.onCaughtUp(peer.id());
            onCompared(peer.isNew(), true);
        }
        else if (fruitless[slot(difference)] == difference)
        {
            onCompared(peer.isNew(), !health.isMissingWrite());
        }
        else if (isSessionDue(peer))
        {
            digestAtStart = table.digest();
            isPeerNew = peer.isNew();
            requester.start(peer.id());
            timer.wake();
        }
    }

    private boolean isSessionDue(final Peer peer)
    {
        final long nowNs = clock.nowNs();
        final boolean isBusy = nowNs - changedNs < MIN_PAUSE_NS && nowNs - finishedNs < BUSY_INTERVAL_NS;
        return requester.state() == SyncRequester.State.IDLE && nowNs >= nextSessionNs && peers.isLive(peer) &&
            !requester.isAvoided(peer.id()) &&
            !(table.isComplete() && (isBusy || peer.isNew() && nowNs - peer.liveSinceNs() < NEW_PEER_GRACE_NS));
    }

    private void onFinished()
    {
        requester.reset();
        finishedNs = clock.nowNs();
        if (table.digest() == digestAtStart && !reconciliation.hasDeferred() &&
            (!reconciliation.hasRejected() || health.isMissingWrite()))
        {
            final long difference = difference(reconciliation.remote().digest());
            fruitless[slot(difference)] = difference;
        }
        if (!reconciliation.hasRejected())
        {
            health.onCaughtUp(requester.peerId());
        }
        onCompared(isPeerNew, !reconciliation.hasRejected());
        final long pauseNs = MIN_PAUSE_NS + requester.overheadLength() * PAUSE_NS_PER_BYTE +
            table.valueCount() * PAUSE_NS_PER_VALUE;
        nextSessionNs = clock.nowNs() +
            (reconciliation.hasRejected() ? PAUSE_WHEN_FULL_NS + pauseNs : table.isComplete() ? pauseNs : 0);
    }

    /** Completes the initial sync once this node has everything that an established peer had, if there is any. */
    private void onCompared(final boolean isNew, final boolean hasEverything)
    {
        if (!isNew)
        {
            table.onSynced();
        }
        if (hasEverything && !table.isComplete() && !isNew)
        {
            complete();
        }
        else if (hasEverything && !table.isComplete() && !mayHaveSyncedPeer())
        {
            completeWithoutSource();
        }
    }

    private boolean hasPeersButNoSource()
    {
        for (int i = 0; i < livePeers.size(); i++)
        {
            if (sources.contains(livePeers.get(i).id()))
            {
                return false;
            }
        }
        return !livePeers.isEmpty();
    }

    /** A read-only replica waits for a writer as long as for a seed, unless it has the same tables as its peers. */
    private void completeWithoutWriter()
    {
        final boolean awaitsWriter = differsFromReadOnlyPeer && sources.isReadOnlyReplica();
        if (awaitsWriter && !timer.await(SEED_DEADLINE_NS))
        {
            return;
        }

        if (awaitsWriter || differsFromReadOnlyPeer && table.writerCount() == 0 &&
            sources.authorization().hasTableWriters())
        {
            errorHandler.onError(new Warning(Warning.Code.NO_SYNC_SOURCE,
                "Starting without the tables of the other members, " +
                "because none of them may write tables, which the source of a sync must. Keep a member with the " +
                "write-tables permission running, or give it a journal."));
        }
        completeWithoutSource();
    }

    private void completeWithoutSource()
    {
        if (!table.hasSynced() && peers.discovery().hasSilentSeed())
        {
            errorHandler.onError(new Warning(Warning.Code.NEW_CLUSTER,
                "Starting a new cluster, because these seeds have not " +
                "responded for 30 s: " + peers.describeSilentSeeds() + ". If they are running, check the network, " +
                "the key and the cluster name. Their tables will be merged once they respond."));
        }
        complete();
    }

    private void complete()
    {
        if (!table.isComplete())
        {
            table.complete();
            sender.onInitialSyncComplete();
        }
    }

    /**
     * Returns true if another node may have a complete copy of the tables. This is the case if a live peer has finished
     * its initial sync, if a newly discovered address has not responded yet, if a seed of a new node is still
     * silent, or if a member may not have had time to make contact.
     */
    private boolean mayHaveSyncedPeer()
    {
        for (int i = 0; i < peers.candidateCount(); i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer == null || !peer.isNew() && sources.contains(peer.id()))
            {
                return true;
            }
        }

        return clock.nowNs() < contactDeadlineNs ||
            clock.nowNs() < SEED_DEADLINE_NS && !table.hasSynced() && peers.discovery().hasSilentSeed();
    }

    /** Combines a peer's digest with the local digest into a value that is never 0. */
    private long difference(final long digest)
    {
        return Long.rotateLeft(digest, 1) ^ table.digest() | Long.MIN_VALUE;
    }

    private int slot(final long difference)
    {
        return (int)difference & fruitless.length - 1;
    }

    /** Handles the next batch of a peer's point-to-point stream. */
    public void onBatch(final Origin stream, final DirectBuffer buffer, final int batch)
    {
        timer.wake();
        sourceId = stream.publisher();
        sourceUs = clocks.nowUs(sourceId, buffer, batch);
        reader.read(stream.id(), buffer, batch);
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length)
    {
        if (!TableSyncFlyweight.isValid(buffer, offset, length))
        {
            health.onMalformed();
        }
        else if (TableSyncFlyweight.type(buffer, offset) == TableSyncFlyweight.REQUEST)
        {
            responder.onRequest(sourceId, buffer, offset, length);
        }
        else
        {
            requester.onResponse(sourceId, sourceUs, buffer, offset, length);
        }
    }
}
