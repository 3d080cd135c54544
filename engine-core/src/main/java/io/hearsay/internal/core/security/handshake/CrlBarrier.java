package io.hearsay.internal.core.security.handshake;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.options.EngineOption;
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
 * A revoked node may itself be a seed, and responds that it has no CRL. The barrier therefore opens early only when two
 * seeds have responded, or the only one of a node that is not a seed itself. Otherwise the other nodes get the time in
 * which they probe a restarted node.
 */
public final class CrlBarrier
{
    private static final long QUERY_INTERVAL_NS = 100 * CycleClock.MS_NS;
    private static final int REQUIRED_SEEDS = 2;
    private static final int MAX_HELD = 1_024;

    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final Credentials credentials;
    private final ControlSender sender;
    private final Long2ObjectHashMap<Held> heldById = new Long2ObjectHashMap<>();
    private final Int2ObjectHashMap<Held> heldBySeed = new Int2ObjectHashMap<>();

    /** Precedes the time at which a node without seeds concludes that it is alone. */
    private final long contactDeadlineNs;

    /** The time at which a node stops waiting for its seeds, so that it can join through other members. */
    private final long seedDeadlineNs;
    private final long peerTimeoutNs;
    private long heldNs;
    private boolean isOpen;

    private static final class Held
    {
        private int address;
        private long queriedNs;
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
        contactDeadlineNs = CycleClock.START_NS +
            Math.min(2 * env.settings().get(EngineOption.PROBE_INTERVAL), peerTimeoutNs) / 4 * 3;
        seedDeadlineNs = CycleClock.START_NS + peerTimeoutNs;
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

    /** Returns true while a node that was held may be about to become a peer. */
    public boolean hasHeldRecently()
    {
        return clock.nowNs() - heldNs < peerTimeoutNs;
    }

    /** Records that a node's CRLs have been applied. */
    public void onCompared(final long nodeId)
    {
        final Held held = heldById.get(nodeId);
        if (held != null)
        {
            held.isCompared = true;
            timer.wake();
        }
    }

    private int onCycle()
    {
        if (isOpen)
        {
            return 0;
        }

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

    private boolean isDue()
    {
        final long seedCount = peers.discovery().seeds().count();
        final long comparedCount = peers.discovery().seeds()
            .filter(seed -> heldBySeed.containsKey(seed) && heldBySeed.get(seed).isCompared).count();
        return comparedCount >= REQUIRED_SEEDS || comparedCount == 1 && seedCount == 1 && !peers.discovery().isSeed() ||
            timer.await(contactDeadlineNs) &&
            (comparedCount > 0 || seedCount == 0 && peers.discovery().hasConclusiveResult()) ||
            timer.await(seedDeadlineNs);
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
