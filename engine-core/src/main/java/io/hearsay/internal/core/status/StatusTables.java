package io.hearsay.internal.core.status;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.discovery.SilentSeeds;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.OriginTable;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Writes statistics for monitoring tools to two tables: one with a row per peer, and one with a row per origin (message
 * stream). All rows are refreshed ten times a second, and whenever the number of live peers or origins changes. To
 * bound the work per duty cycle, a few rows are refreshed at a time in round-robin order.
 * <p>
 * A peer's row number is its integer address handle, and an origin's row number is its index. Rows that would lie
 * beyond the end of a table are omitted.
 */
public final class StatusTables
{
    /**
     * The maximum number of rows of each status table that one update refreshes. In a small cluster, every update
     * refreshes all rows.
     */
    private static final int ROWS_PER_UPDATE = 16;
    private static final int MAX_UPDATES_PER_PASS = 16;
    private static final long PASS_INTERVAL_NS = 100 * CycleClock.MS_NS;

    /** The minimum interval between passes per row, which keeps the cost of an idle node independent of its peers. */
    private static final long INTERVAL_PER_ROW_NS = 2 * CycleClock.MS_NS;
    private static final String LOCAL_LABEL = "local";
    private static final String OUTBOUND_LABEL = "outbound";
    private static final String INBOUND_LABEL = "inbound";

    private final CycleClock clock;
    private final LocalNode localNode;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final PacketTransport transport;
    private final SilentSeeds silentSeeds;
    private final CounterTable peerRows;
    private final CounterTable originRows;
    private int nextPeer;
    private int nextOrigin;
    private long passStartNs;
    private long minIntervalNs;
    private int rowsLeft;
    private int livePeerCount;
    private int originCount;

    public StatusTables(
        final Env env,
        final LocalNode localNode,
        final OriginTable origins,
        final PeerTable peers,
        final PacketSender sender,
        final PacketTransport transport,
        final SilentSeeds silentSeeds)
    {
        clock = env.clock();
        this.localNode = localNode;
        this.origins = origins;
        this.peers = peers;
        this.sender = sender;
        this.transport = transport;
        this.silentSeeds = silentSeeds;
        peerRows = env.counters().table(CounterScope.PEER);
        originRows = env.counters().table(CounterScope.ORIGIN);
    }

    void onCycle()
    {
        final int peerLimit = Math.min(peers.addressLimit(), peerRows.rowCount());
        final int originLimit = Math.min(origins.indexLimit(), originRows.rowCount());
        if (clock.nowNs() - passStartNs >= Math.max(PASS_INTERVAL_NS, minIntervalNs) ||
            peers.livePeerCount() != livePeerCount || origins.count() != originCount)
        {
            passStartNs = clock.nowNs();
            livePeerCount = peers.livePeerCount();
            originCount = origins.count();
            rowsLeft = Math.max(peerLimit, originLimit);
            minIntervalNs = rowsLeft * INTERVAL_PER_ROW_NS;
        }
        if (rowsLeft <= 0)
        {
            return;
        }

        final int count = Math.max(ROWS_PER_UPDATE, Math.max(peerLimit, originLimit) / MAX_UPDATES_PER_PASS);
        rowsLeft -= count;
        for (int i = 0; i < Math.min(count, peerLimit); i++)
        {
            nextPeer = nextPeer + 1 < peerLimit ? nextPeer + 1 : 0;
            updatePeerRow(nextPeer);
        }
        for (int i = 0; i < Math.min(count, originLimit); i++)
        {
            nextOrigin = nextOrigin + 1 < originLimit ? nextOrigin + 1 : 0;
            updateOriginRow(nextOrigin);
        }
    }

    /** Returns the time at which the current pass continues, or at which the next pass must start. */
    long nextUpdateNs()
    {
        final boolean isDue = rowsLeft > 0 || peers.livePeerCount() != livePeerCount || origins.count() != originCount;
        return isDue ? clock.nowNs() : passStartNs + Math.max(CycleClock.HOUSEKEEPING_NS, minIntervalNs);
    }

    private void updatePeerRow(final int address)
    {
        final boolean isSilentSeed = silentSeeds.contains(address);
        final boolean isIdleFlow = peers.flows().isFlow(address) && peers.at(address) == null;
        if (!peers.contains(address) || isIdleFlow || peers.wasLocal(address) ||
            peers.isAlias(address) && !isSilentSeed)
        {
            peerRows.free(address);
            return;
        }
        if (!peerRows.isAllocated(address))
        {
            peerRows.allocate(address, transport.describe(address));
        }

        final Peer peer = peers.at(address);
        peerRows.begin(address, peer == null ? 0 : peer.id());
        peerRows.set(address, CounterDescriptor.PEER_LIVE, peer != null && peers.isLive(peer));
        peerRows.set(address, CounterDescriptor.PEER_SILENT_SEED, isSilentSeed);
        if (peer != null)
        {
            peer.writeStatus(peerRows, address);
            peerRows.set(address, CounterDescriptor.PEER_PATH_MTU, sender.pathMtu(peer));
            final long lag = localNode.origin().window.highest() - peer.broadcastProgress().position();
            peerRows.set(address, CounterDescriptor.PEER_LAG, peers.isLive(peer) ? lag : 0);
            peerRows.set(
                address, CounterDescriptor.PEER_LAGGING, peers.isLive(peer) && peer.broadcastProgress().isLagging());
        }
        peerRows.end(address);
    }

    private void updateOriginRow(final int index)
    {
        final Origin origin = origins.at(index);
        if (origin == null)
        {
            originRows.free(index);
            return;
        }
        if (!originRows.isAllocated(index))
        {
            originRows.allocate(index, labelOf(origin));
        }

        originRows.begin(index, origin.isOutbound() ? origin.wireId() : origin.publisher());
        origin.writeStatus(originRows, index);
        originRows.end(index);
    }

    private String labelOf(final Origin origin)
    {
        if (origin == localNode.origin())
        {
            return LOCAL_LABEL;
        }
        if (origin.isOutbound())
        {
            return OUTBOUND_LABEL;
        }
        return origin.isPointToPoint() ? INBOUND_LABEL : "";
    }
}
