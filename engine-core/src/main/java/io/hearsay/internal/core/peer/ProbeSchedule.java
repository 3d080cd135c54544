package io.hearsay.internal.core.peer;

import static io.hearsay.internal.core.config.EngineOption.PEER_TIMEOUT;
import static io.hearsay.internal.core.config.EngineOption.PROBE_INTERVAL;

import java.util.BitSet;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Decides which address is probed next, and which peers are live. Four lines take turns, so that none waits for a
 * longer one, and each is ordered by deadline, so that only its head is checked:
 * <ul>
 * <li>live peers, longest silent first: due after half of <code>peerTimeout</code>;</li>
 * <li>live peers that did not answer yet: due each hundredth of <code>peerTimeout</code>, until all of it passed;</li>
 * <li>peers that are no longer live: due each <code>probeInterval</code>;</li>
 * <li>addresses never heard from: due at once, then each <code>probeInterval</code>.</li>
 * </ul>
 */
final class ProbeSchedule
{
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long US_NS = 1_000L;

    /** Probes that an address never heard from leaves unanswered before it is no longer a candidate. */
    private static final int MAX_UNANSWERED = 2;

    private static final int PROBES_PER_TIMEOUT = 100;

    /**
     * The wait for an answer counts for at most this part of <code>peerTimeout</code>. If it takes longer, this node
     * may have paused itself, or has too many peers to probe.
     */
    private static final int WAITS_PER_TIMEOUT = 10;

    /** The probes of a second are spread over so many parts of it, unless addresses are due at once. */
    private static final int PARTS_PER_SECOND = 10;

    private static final int QUIET_LINE = 0;
    private static final int PROBED_LINE = 1;
    private static final int DEAD_LINE = 2;
    private static final int LINE_COUNT = 4;

    private final KnownAddresses addresses;
    private final OwnAddresses own;
    private final PeerHandler handler;
    private final PeerList quiet = new PeerList();
    private final PeerList probed = new PeerList();
    private final PeerList dead = new PeerList();
    /** Addresses without a peer that were probed before, or are to be probed with those. */
    private final BitSet unheard = new BitSet();
    /** Addresses without a peer that are due at once. */
    private final BitSet fresh = new BitSet();
    /** Addresses that are left in the current round of the unheard ones. */
    private final BitSet round = new BitSet();
    private final long quietNs;
    private final long repeatNs;
    private final long maxWaitNs;
    private final long probeIntervalNs;
    private int turn;
    /** Where the next address without a peer is looked for. */
    private int cursor;
    private long roundStartNs;
    private long secondStartNs;
    private int probesInSecond;

    ProbeSchedule(
        final KnownAddresses addresses, final OwnAddresses own, final PeerHandler handler, final Settings settings)
    {
        this.addresses = addresses;
        this.own = own;
        this.handler = handler;
        final long peerTimeoutNs = settings.get(PEER_TIMEOUT);
        quietNs = peerTimeoutNs / 2;
        repeatNs = peerTimeoutNs / PROBES_PER_TIMEOUT;
        maxWaitNs = peerTimeoutNs / WAITS_PER_TIMEOUT;
        probeIntervalNs = settings.get(PROBE_INTERVAL);
    }

    /** Add an address without a peer. It is due at once, or with the others in their next round. */
    void add(final int address, final boolean isDueAtOnce)
    {
        addresses.unansweredProbes[address] = 0;
        if (isDueAtOnce && !unheard.get(address))
        {
            // nodes begin to probe at different places of the same list
            cursor = fresh.isEmpty() ? address : cursor;
            fresh.set(address);
        }
        else if (!fresh.get(address))
        {
            unheard.set(address);
        }
    }

    void onHeard(final Peer peer)
    {
        quiet.addLast(peer);
    }

    int liveCount()
    {
        return quiet.size() + probed.size();
    }

    boolean isLive(final Peer peer)
    {
        return peer.list != dead;
    }

    /** A peer left. Its address is still probed, in case another node starts there. */
    void onParted(final Peer peer, final long nowNs)
    {
        peer.probedNs = nowNs;
        giveUp(peer);
    }

    /** Addresses to verify have a clock of their own: the known address of a peer that moved is probed as well. */
    boolean isVerificationDue(final Peer peer, final long nowNs)
    {
        return nowNs - peer.verificationNs >= probeIntervalNs || peer.verificationNs == 0;
    }

    /** Whether a peer does not answer where it is believed to be. */
    boolean isMissed(final Peer peer)
    {
        return peer.unansweredUs >= maxWaitNs / US_NS;
    }

    /** Next address to probe, or {@link PacketTransport#NULL_ADDRESS} if none is due. */
    int next(final long nowNs)
    {
        for (int address = own.pollExpired(nowNs);
            address != PacketTransport.NULL_ADDRESS;
            address = own.pollExpired(nowNs))
        {
            addresses.addCandidate(address); // another node may have it now
            add(address, true);
        }

        if (nowNs - secondStartNs >= SECOND_NS)
        {
            secondStartNs = nowNs;
            probesInSecond = 0;
        }
        final int parts =
            fresh.isEmpty() ? 1 + (int)((nowNs - secondStartNs) * PARTS_PER_SECOND / SECOND_NS) : PARTS_PER_SECOND;
        if (probesInSecond >= PeerTable.MAX_PROBES_PER_SECOND / PARTS_PER_SECOND * parts)
        {
            return PacketTransport.NULL_ADDRESS;
        }

        for (int i = 0; i < LINE_COUNT; i++)
        {
            final int line = (turn + i) % LINE_COUNT;
            final int address = line == QUIET_LINE ? nextQuiet(nowNs) :
                line == PROBED_LINE ? nextProbed(nowNs) :
                line == DEAD_LINE ? nextDead(nowNs) : nextUnheard(nowNs);
            if (address != PacketTransport.NULL_ADDRESS)
            {
                turn = line + 1;
                probesInSecond++;
                return address;
            }
        }

        return PacketTransport.NULL_ADDRESS;
    }

    private int nextQuiet(final long nowNs)
    {
        final Peer peer = quiet.first();
        return peer == null || nowNs - peer.lastSeenNs < quietNs ?
            PacketTransport.NULL_ADDRESS : probeLive(peer, nowNs - peer.lastSeenNs - quietNs, nowNs);
    }

    private int nextProbed(final long nowNs)
    {
        final Peer peer = probed.first();
        return peer == null || nowNs - peer.probedNs < repeatNs ?
            PacketTransport.NULL_ADDRESS : probeLive(peer, nowNs - peer.probedNs, nowNs);
    }

    private int probeLive(final Peer peer, final long waitedNs, final long nowNs)
    {
        peer.probedNs = nowNs;
        peer.unansweredUs += (int)(Math.min(waitedNs, maxWaitNs) / US_NS);
        if (peer.unansweredUs >= (quietNs - repeatNs) / US_NS) // the next probe would be due after the timeout
        {
            giveUp(peer);
        }
        else
        {
            peer.unansweredProbes++;
            probed.addLast(peer);
        }

        return peer.address;
    }

    private void giveUp(final Peer peer)
    {
        dead.addLast(peer);
        addresses.removeCandidate(peer.address);
        handler.onNotLive(peer);
    }

    private int nextDead(final long nowNs)
    {
        final Peer peer = dead.first();
        if (peer == null || nowNs - peer.probedNs < probeIntervalNs)
        {
            return PacketTransport.NULL_ADDRESS;
        }

        peer.probedNs = nowNs;
        dead.addLast(peer);
        return peer.address;
    }

    private int nextUnheard(final long nowNs)
    {
        int address = pollUnheard(fresh);
        if (address != PacketTransport.NULL_ADDRESS)
        {
            // the next round may begin soon, so this probe only counts for an address that is alone
            final boolean isAlone = unheard.isEmpty();
            addresses.unansweredProbes[address] = (byte)(isAlone ? 1 : 0);
            roundStartNs = isAlone ? nowNs : roundStartNs;
            unheard.set(address);
            return address;
        }

        if (round.isEmpty() && !unheard.isEmpty() && nowNs - roundStartNs >= probeIntervalNs)
        {
            round.or(unheard);
            roundStartNs = nowNs;
        }
        address = pollUnheard(round);
        if (address != PacketTransport.NULL_ADDRESS)
        {
            if (addresses.unansweredProbes[address] == MAX_UNANSWERED)
            {
                addresses.removeCandidate(address);
            }
            else
            {
                addresses.unansweredProbes[address]++;
            }
        }

        return address;
    }

    /** Remove the next address from a set, and those before it that are no longer to be probed. */
    private int pollUnheard(final BitSet set)
    {
        while (!set.isEmpty())
        {
            final int following = set.nextSetBit(cursor);
            final int address = following >= 0 ? following : set.nextSetBit(0);
            cursor = address + 1;
            set.clear(address);
            if (addresses.isDiscovered(address) && addresses.peer(address) == null && !own.contains(address))
            {
                return address;
            }
            unheard.clear(address);
        }

        return PacketTransport.NULL_ADDRESS;
    }
}
