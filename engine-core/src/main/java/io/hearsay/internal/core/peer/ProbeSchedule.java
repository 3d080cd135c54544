package io.hearsay.internal.core.peer;

import java.util.BitSet;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.failuredetection.FailureDetector;
import io.hearsay.internal.core.spi.PacketTransport;

import static io.hearsay.internal.core.config.EngineOption.PROBE_INTERVAL;

/**
 * Selects the next address to probe, subject to a rate limit. Four queues are served round-robin so that a long queue
 * cannot starve the others: the healthy, suspect and failed peers of the {@link FailureDetector}, and discovered
 * addresses that have never responded. A discovered address is probed immediately and then every
 * <code>probeInterval</code>.
 */
final class ProbeSchedule
{
    static final int MAX_PROBES_PER_SECOND = 100;

    private static final long SECOND_NS = 1_000_000_000L;

    /** Number of unacknowledged probes after which a discovered address stops counting toward the cluster size. */
    private static final int MAX_TIMEOUTS = 2;

    /**
     * Number of time slices over which each second's probes are paced. Pacing is suspended while newly discovered
     * addresses are waiting.
     */
    private static final int SLICES_PER_SECOND = 10;

    private static final int HEALTHY_QUEUE = 0;
    private static final int SUSPECT_QUEUE = 1;
    private static final int FAILED_QUEUE = 2;
    private static final int QUEUE_COUNT = 4;

    private final KnownAddresses addresses;
    private final LocalAddresses localAddresses;
    private final FailureDetector<Peer> detector;
    /** Addresses without a known peer that are probed once per <code>probeInterval</code>. */
    private final BitSet unseen = new BitSet();
    /** Newly discovered addresses that are waiting for their first probe. */
    private final BitSet fresh = new BitSet();
    /** Addresses without a known peer that have not yet been probed in the current round. */
    private final BitSet round = new BitSet();
    private final long probeIntervalNs;
    private int nextQueue;
    /** The address handle at which the search for the next address to probe resumes. */
    private int cursor;
    private long roundStartNs;
    private long secondStartNs;
    private int probesInSecond;

    ProbeSchedule(
        final KnownAddresses addresses, final LocalAddresses localAddresses, final FailureDetector<Peer> detector,
        final Settings settings)
    {
        this.addresses = addresses;
        this.localAddresses = localAddresses;
        this.detector = detector;
        probeIntervalNs = settings.get(PROBE_INTERVAL);
    }

    /** Schedules probes for an address that has no known peer, starting either immediately or with the next round. */
    void add(final int address, final boolean isDueNow)
    {
        addresses.unackedProbes(address, 0);
        if (isDueNow && !unseen.get(address))
        {
            // Probe in insertion order, so that nodes with the same address list can start at different positions.
            cursor = fresh.isEmpty() ? address : cursor;
            fresh.set(address);
        }
        else if (!fresh.get(address))
        {
            unseen.set(address);
        }
    }

    /**
     * Returns true if a peer's new address may be probed. This timer is separate from the liveness probes, which
     * continue at the peer's old address.
     */
    boolean isVerificationDue(final Peer peer, final long nowNs)
    {
        return nowNs - peer.verificationNs() >= probeIntervalNs || peer.verificationNs() == 0;
    }

    /** Returns the next address to probe, or {@link PacketTransport#NULL_ADDRESS} if no probe is due. */
    int next(final long nowNs)
    {
        for (int address = localAddresses.pollExpired(nowNs);
            address != PacketTransport.NULL_ADDRESS;
            address = localAddresses.pollExpired(nowNs))
        {
            addresses.addCandidate(address); // Another node may have taken over this formerly local address.
            add(address, true);
        }

        if (nowNs - secondStartNs >= SECOND_NS)
        {
            secondStartNs = nowNs;
            probesInSecond = 0;
        }
        final int slices =
            fresh.isEmpty() ? 1 + (int)((nowNs - secondStartNs) * SLICES_PER_SECOND / SECOND_NS) : SLICES_PER_SECOND;
        if (probesInSecond >= MAX_PROBES_PER_SECOND / SLICES_PER_SECOND * slices)
        {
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

    private int nextUnseen(final long nowNs)
    {
        int address = pollUnseen(fresh);
        if (address != PacketTransport.NULL_ADDRESS)
        {
            // If other addresses are scheduled, the next round may start before this probe can be acknowledged. The
            // probe then does not count toward the limit of unacknowledged probes.
            final boolean isOnlyAddress = unseen.isEmpty();
            addresses.unackedProbes(address, isOnlyAddress ? 1 : 0);
            roundStartNs = isOnlyAddress ? nowNs : roundStartNs;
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
            }
            else
            {
                addresses.unackedProbes(address, addresses.unackedProbes(address) + 1);
            }
        }

        return address;
    }

    /** Removes and returns the next address of a set, discarding addresses that no longer need to be probed. */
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
