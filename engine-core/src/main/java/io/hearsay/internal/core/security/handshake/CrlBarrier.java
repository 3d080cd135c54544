package io.hearsay.internal.core.security.handshake;

import java.util.List;
import java.util.Objects;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.DiscoveredAddresses;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.wire.ControlFlyweight;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Keeps a starting node from accepting any peer until it has had the chance to learn that the peer is revoked. Until
 * then, the node only completes handshakes and asks each node for its CRLs. Neither side becomes a peer by that, so the
 * running members do not wait for this node.
 * <p>
 * Any number of seeds may be revoked, and respond that they have no CRL. The barrier therefore opens early only when
 * every seed has confirmed this node's CRLs, which a seed does only after its own barrier has opened. Otherwise, the
 * other nodes get the time in which they probe a restarted node. A node that is one of two seeds always waits.
 */
public final class CrlBarrier
{
    private static final long QUERY_INTERVAL_NS = 100 * CycleClock.MS_NS;
    private static final int MAX_HELD = 1_024;

    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final Credentials credentials;
    private final ControlSender sender;
    private final Long2ObjectHashMap<Held> heldById = new Long2ObjectHashMap<>();
    private final Int2ObjectHashMap<Held> heldBySeed = new Int2ObjectHashMap<>();

    /** The time after which a node without seeds concludes that it is alone. The barrier opens before that. */
    private final long contactTimeoutNs;

    private final long peerTimeoutNs;
    private long heldNs;

    /**
     * The time that this node has spent on its own part of handshakes, which is seconds in a new JVM with little CPU.
     * It extends the wait for other nodes, but only up to a limit, because any sender can cause that work.
     */
    private long busyNs;
    private long busySinceNs = CycleClock.NEVER;
    private boolean isOpen;

    private static final class Held
    {
        private int address;
        private long queriedNs;
        private long respondedNs = CycleClock.NEVER;
        private boolean isCompared;
    }

    CrlBarrier(final Env env, final PeerTable peers, final Credentials credentials, final ControlSender sender)
    {
        clock = env.clock();
        timer = env.timer(TimerId.CRL_BARRIER).handler(this::onCycle);
        this.peers = peers;
        this.credentials = credentials;
        this.sender = sender;
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
        contactTimeoutNs = env.settings().contactTimeoutNs();
    }

    /** Returns true if a node with a session may not become a peer yet, and asks it for its CRLs. */
    public boolean hold(final int address, final long nodeId)
    {
        if (isOpen)
        {
            return false;
        }

        if (!heldById.containsKey(nodeId) && heldById.size() < MAX_HELD)
        {
            final Held added = new Held();
            added.address = address;
            peers.pin(address);
            heldById.put(nodeId, added);
            heldNs = clock.nowNs();
            timer.wake();
        }
        return true;
    }

    /** Works like {@link #hold} for a node that has responded to a handshake with an address, which may be a seed. */
    boolean holdResponder(final int address, final long nodeId)
    {
        if (hold(address, nodeId) && heldById.containsKey(nodeId))
        {
            heldBySeed.put(address, heldById.get(nodeId));
            timer.wake();
        }
        return !isOpen;
    }

    /** Returns true while a node that was held may be about to become a peer, or others have had too little time. */
    public boolean isAdmitting()
    {
        return clock.nowNs() - heldNs < peerTimeoutNs ||
            clock.nowNs() < clock.firstCycleNs() + contactTimeoutNs + busyNs;
    }

    /**
     * Records that a node's CRLs have been applied, or that the node is waiting for CRLs itself.
     *
     * @param isCompared true if the node has confirmed that this node is missing none of the cluster's CRLs.
     */
    public void onResponse(final long nodeId, final boolean isCompared)
    {
        final Held held = heldById.get(nodeId);
        if (held != null)
        {
            held.respondedNs = Math.min(held.respondedNs, clock.nowNs());
            held.isCompared |= isCompared;
            timer.wake();
        }
    }

    private int onCycle()
    {
        if (isOpen)
        {
            return 0;
        }

        measureBusyTime();
        isOpen = isDue();
        heldById.forEach(isOpen ? this::release : this::query);
        if (isOpen)
        {
            heldById.clear();
            heldBySeed.clear();
        }
        else
        {
            timer.arm(clock.nowNs() + QUERY_INTERVAL_NS);
        }
        return 0;
    }

    private void measureBusyTime()
    {
        final boolean isBusy = credentials.pendingCount() > 0;
        if (isBusy && busySinceNs != CycleClock.NEVER)
        {
            busyNs = Math.min(busyNs + clock.nowNs() - busySinceNs, peerTimeoutNs);
        }
        busySinceNs = isBusy ? clock.nowNs() : CycleClock.NEVER;
    }

    private boolean isDue()
    {
        final DiscoveredAddresses discovery = peers.discovery();
        final List<Held> seeds = discovery.seeds().mapToObj(heldBySeed::get).toList();
        if (discovery.hasConclusiveResult() && seeds.size() > (discovery.isSeed() ? 1 : 0) &&
            seeds.stream().allMatch(seed -> seed != null && seed.isCompared))
        {
            return true;
        }

        // A node eventually stops waiting for its seeds, so that it can join through other members.
        final long seedDeadlineNs = clock.firstCycleNs() + peerTimeoutNs;
        // The wait begins with the first response, because discovery may have returned the seeds late.
        final long sinceNs = seeds.isEmpty() && discovery.hasConclusiveResult() ? clock.firstCycleNs() :
            seeds.stream().filter(Objects::nonNull).mapToLong(seed -> seed.respondedNs).min().orElse(CycleClock.NEVER);
        final long deadlineNs =
            sinceNs == CycleClock.NEVER ? seedDeadlineNs : Math.min(sinceNs, seedDeadlineNs) + contactTimeoutNs / 4 * 3;
        return timer.await(deadlineNs + busyNs);
    }

    private void query(final long nodeId, final Held held)
    {
        if (!held.isCompared && credentials.hasSession(nodeId) && clock.nowNs() - held.queriedNs >= QUERY_INTERVAL_NS)
        {
            held.queriedNs = clock.nowNs();
            sender.send(held.address, nodeId, ControlFlyweight.CRL_QUERY, credentials.crlStatus());
        }
    }

    /** Any other packet makes this node a peer of its receiver, which then makes contact. */
    private void release(final long nodeId, final Held held)
    {
        if (credentials.hasSession(nodeId))
        {
            sender.send(held.address, nodeId, ControlFlyweight.CRL_STATUS, credentials.crlStatus());
        }
        peers.unpin(held.address);
    }
}
