package io.hearsay.internal.core.peer;

import java.util.BitSet;

import io.hearsay.internal.core.failuredetection.FailureDetector;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketTransport;

import static io.hearsay.internal.core.options.EngineOption.PROBE_INTERVAL;

/**
 * Selects the next address to probe, subject to a rate limit. There are four queues: one each for the healthy, suspect
 * and failed peers of the {@link FailureDetector}, and one for discovered addresses that have never responded. The
 * queues are served round-robin, so that a long queue cannot starve the others.
 * <p>
 * A newly discovered address is probed immediately and then every <code>probeInterval</code>.
 */
final class ProbeSchedule
{
    /** The number of probes per second that a small cluster may use. */
    static final int MIN_PROBE_BUDGET = 100;

    /**
     * The number of probes per peer and {@code peerTimeout} that a large cluster may use. It is enough to detect the
     * failure of all peers in time.
     */
    private static final int PROBES_PER_PEER = 20;

    private static final long SECOND_NS = 1_000_000_000L;

    /** Number of unacknowledged probes after which a discovered address stops counting toward the cluster size. */
    private static final int MAX_TIMEOUTS = 2;

    /**
     * The number of time slices per second. Each slice normally gets an equal share of the probe budget,
     * which spreads the probes evenly. The limit per slice does not apply while newly discovered addresses await their
     * first probe.
     */
    private static final int SLICES_PER_SECOND = 10;

    private static final int HEALTHY_QUEUE = 0;
    private static final int SUSPECT_QUEUE = 1;
    private static final int FAILED_QUEUE = 2;
    private static final int QUEUE_COUNT = 4;

    private final KnownAddresses addresses;
    private final LocalAddresses localAddresses;
    private final FailureDetector<Peer> detector;
    /** Discovered addresses at which no peer is known. Each address is probed once per <code>probeInterval</code>. */
    private final BitSet unseen = new BitSet();
    /** Newly discovered addresses that are waiting for their first probe. */
    private final BitSet fresh = new BitSet();
    /** Discovered addresses that have not responded and still have to be probed in the current probe round. */
    private final BitSet round = new BitSet();
    private final long probeIntervalNs;
    private final double probesPerPeerAndSecond;
    private Runnable probeListener = () -> {};
    private int nextQueue;
    /** The position at which the round-robin scan for the next address to probe resumes. */
    private int cursor;
    private long roundStartNs;
    private long secondStartNs;
    private int probesInSecond;

    /** The number of live peers. It decays slowly, so that the budget does not shrink during a mass failure. */
    private int budgetedPeers;

    /** The end of the slice whose budget has been used up, or 0 if the latest call was within the budget. */
    private long throttledUntilNs;

    ProbeSchedule(
        final KnownAddresses addresses, final LocalAddresses localAddresses, final FailureDetector<Peer> detector,
        final Settings settings)
    {
        this.addresses = addresses;
        this.localAddresses = localAddresses;
        this.detector = detector;
        probeIntervalNs = settings.get(PROBE_INTERVAL);
        probesPerPeerAndSecond = (double)PROBES_PER_PEER * SECOND_NS / settings.get(EngineOption.PEER_TIMEOUT);
    }

    void probeListener(final Runnable listener)
    {
        probeListener = listener;
    }

    /**
     * Schedules periodic probes for an address at which no peer is known. The first probe is due immediately if
     * <code>isDueNow</code> is true, and otherwise in the next periodic round of probes.
     */
    void add(final int address, final boolean isDueNow)
    {
        probeListener.run();
        addresses.unackedProbes(address, 0);
        if (isDueNow && !unseen.get(address))
        {
            // Start probing at the address that was added first. If discovery returns many addresses, each node adds
            // them in a different order, so the nodes do not all probe the same address at the same time.
            if (fresh.isEmpty())
            {
                cursor = address;
            }
            fresh.set(address);
        }
        else if (!fresh.get(address))
        {
            unseen.set(address);
        }
    }

    /**
     * Returns true if a probe may be sent to verify a peer's new address. Such probes are limited to two per
     * <code>probeInterval</code>, independently of the liveness probes that still go to the peer's old address. With a
     * limit of one, jitter would make a joining node's retry arrive too early to be verified.
     */
    boolean isVerificationDue(final Peer peer, final long nowNs)
    {
        return nowNs - peer.verificationNs() >= probeIntervalNs / 2 || peer.verificationNs() == 0;
    }

    /** Schedules a probe for each of this node's own addresses whose mark expires before a time. */
    void addExpiredLocalAddresses(final long timeNs)
    {
        for (int address = localAddresses.pollExpired(timeNs);
            address != PacketTransport.NULL_ADDRESS;
            address = localAddresses.pollExpired(timeNs))
        {
            // This address belonged to this node when it was last checked. Probe it again in case another node has
            // taken it over. No other node is expected there, so the address does not become a candidate.
            add(address, true);
        }
    }

    /** Returns the next address to probe, or {@link PacketTransport#NULL_ADDRESS} if no probe is due. */
    int next(final long nowNs)
    {
        addExpiredLocalAddresses(nowNs);

        if (nowNs - secondStartNs >= SECOND_NS)
        {
            secondStartNs = nowNs;
            probesInSecond = 0;
            budgetedPeers = budgetedPeers * 3 / 4;
        }
        final int slices =
            fresh.isEmpty() ? 1 + (int)((nowNs - secondStartNs) * SLICES_PER_SECOND / SECOND_NS) : SLICES_PER_SECOND;
        budgetedPeers = Math.max(budgetedPeers, addresses.candidatePeerCount());
        final long budget = Math.max(MIN_PROBE_BUDGET, (long)(probesPerPeerAndSecond * budgetedPeers));
        throttledUntilNs = 0;
        if (probesInSecond >= budget / SLICES_PER_SECOND * slices)
        {
            throttledUntilNs = secondStartNs + slices * SECOND_NS / SLICES_PER_SECOND;
            return PacketTransport.NULL_ADDRESS;
        }

        for (int i = 0; i < QUEUE_COUNT; i++)
        {
            final int queue = (nextQueue + i) % QUEUE_COUNT;
            final int address = switch (queue)
            {
                case HEALTHY_QUEUE -> addressOf(detector.pollHealthy(nowNs));
                case SUSPECT_QUEUE -> addressOf(detector.pollSuspect(nowNs));
                case FAILED_QUEUE -> addressOf(detector.pollFailed(nowNs));
                default -> nextUnseen(nowNs);
            };
            if (address != PacketTransport.NULL_ADDRESS)
            {
                nextQueue = queue + 1;
                probesInSecond++;
                return address;
            }
        }

        return PacketTransport.NULL_ADDRESS;
    }

    /** Returns the earliest time at which {@link #next} may return an address. */
    long deadlineNs(final long nowNs)
    {
        final long unseenNs;
        if (!fresh.isEmpty() || !round.isEmpty())
        {
            unseenNs = nowNs;
        }
        else if (unseen.isEmpty())
        {
            unseenNs = Long.MAX_VALUE;
        }
        else
        {
            unseenNs = roundStartNs + probeIntervalNs;
        }
        return Math.min(
            localAddresses.deadlineNs(), Math.max(throttledUntilNs, Math.min(unseenNs, detector.probeDeadlineNs())));
    }

    private int nextUnseen(final long nowNs)
    {
        int address = pollUnseen(fresh);
        if (address != PacketTransport.NULL_ADDRESS)
        {
            // Count the first probe to a new address as unacknowledged only if no other addresses are being probed. All
            // addresses share one retry timer. If that timer is already running, it may expire before the new address
            // has had time to respond.
            final boolean isOnlyAddress = unseen.isEmpty();
            addresses.unackedProbes(address, isOnlyAddress ? 1 : 0);
            if (isOnlyAddress)
            {
                roundStartNs = nowNs;
            }
            unseen.set(address);
            return address;
        }

        if (round.isEmpty() && !unseen.isEmpty() && nowNs - roundStartNs >= probeIntervalNs)
        {
            round.or(unseen);
            roundStartNs = nowNs;
        }
        address = pollUnseen(round);
        if (address != PacketTransport.NULL_ADDRESS)
        {
            if (addresses.unackedProbes(address) == MAX_TIMEOUTS)
            {
                addresses.removeCandidate(address);
                final Peer aliased = addresses.aliases.get(address);
                if (aliased != null && detector.isLive(aliased))
                {
                    // The peer no longer has this address. With certificates, its successor there needs a handshake.
                    addresses.aliases.remove(address);
                }
            }
            else
            {
                addresses.unackedProbes(address, addresses.unackedProbes(address) + 1);
            }
        }

        return address;
    }

    /**
     * Removes and returns the next address to probe from the given set. Addresses that no longer need a probe are
     * discarded along the way.
     */
    private int pollUnseen(final BitSet set)
    {
        while (!set.isEmpty())
        {
            final int following = set.nextSetBit(cursor);
            final int address = following >= 0 ? following : set.nextSetBit(0);
            cursor = address + 1;
            set.clear(address);
            if (addresses.isDiscovered(address) && addresses.peer(address) == null && !localAddresses.contains(address))
            {
                return address;
            }
            unseen.clear(address);
        }

        return PacketTransport.NULL_ADDRESS;
    }

    private static int addressOf(final Peer peer)
    {
        return peer == null ? PacketTransport.NULL_ADDRESS : peer.address();
    }
}
