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
    private static final int MAX_UNANSWERED = 2;

    /**
     * Number of time slices over which each second's probes are paced. Pacing is suspended while newly discovered
     * addresses are waiting.
     */
    private static final int PARTS_PER_SECOND = 10;

    private static final int QUIET_LINE = 0;
    private static final int PROBED_LINE = 1;
    private static final int DEAD_LINE = 2;
    private static final int LINE_COUNT = 4;

    private final KnownAddresses addresses;
    private final LocalAddresses own;
    private final FailureDetector<Peer> detector;
    /** Addresses without a known peer that are probed once per <code>probeInterval</code>. */
    private final BitSet unheard = new BitSet();
    /** Newly discovered addresses that are waiting for their first probe. */
    private final BitSet fresh = new BitSet();
    /** Addresses without a known peer that have not yet been probed in the current round. */
    private final BitSet round = new BitSet();
    private final long probeIntervalNs;
    private int turn;
    /** The address handle at which the search for the next address to probe resumes. */
    private int cursor;
    private long roundStartNs;
    private long secondStartNs;
    private int probesInSecond;

    ProbeSchedule(
        final KnownAddresses addresses, final LocalAddresses own, final FailureDetector<Peer> detector,
        final Settings settings)
    {
        this.addresses = addresses;
        this.own = own;
        this.detector = detector;
        probeIntervalNs = settings.get(PROBE_INTERVAL);
    }

    /** Schedules probes for an address that has no known peer, starting either immediately or with the next round. */
    void add(final int address, final boolean isDueAtOnce)
    {
        addresses.unansweredProbes(address, 0);
        if (isDueAtOnce && !unheard.get(address))
        {
            // Probe in insertion order, so that nodes with the same address list can start at different positions.
            cursor = fresh.isEmpty() ? address : cursor;
            fresh.set(address);
        }
        else if (!fresh.get(address))
        {
            unheard.set(address);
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
        for (int address = own.pollExpired(nowNs);
            address != PacketTransport.NULL_ADDRESS;
            address = own.pollExpired(nowNs))
        {
            addresses.addCandidate(address); // Another node may have taken over this formerly local address.
            add(address, true);
        }

        if (nowNs - secondStartNs >= SECOND_NS)
        {
            secondStartNs = nowNs;
            probesInSecond = 0;
        }
        final int parts =
            fresh.isEmpty() ? 1 + (int)((nowNs - secondStartNs) * PARTS_PER_SECOND / SECOND_NS) : PARTS_PER_SECOND;
        if (probesInSecond >= MAX_PROBES_PER_SECOND / PARTS_PER_SECOND * parts)
        {
            return PacketTransport.NULL_ADDRESS;
        }

        for (int i = 0; i < LINE_COUNT; i++)
        {
            final int line = (turn + i) % LINE_COUNT;
            final int address = switch (line)
            {
                case QUIET_LINE -> addressOf(detector.pollHealthy(nowNs));
                case PROBED_LINE -> addressOf(detector.pollSuspect(nowNs));
                case DEAD_LINE -> addressOf(detector.pollFailed(nowNs));
                default -> nextUnheard(nowNs);
            };
            if (address != PacketTransport.NULL_ADDRESS)
            {
                turn = line + 1;
                probesInSecond++;
                return address;
            }
        }

        return PacketTransport.NULL_ADDRESS;
    }

    private int nextUnheard(final long nowNs)
    {
        int address = pollUnheard(fresh);
        if (address != PacketTransport.NULL_ADDRESS)
        {
            // If other addresses are scheduled, the next round may start before this probe can be acknowledged. The
            // probe then does not count toward the limit of unacknowledged probes.
            final boolean isAlone = unheard.isEmpty();
            addresses.unansweredProbes(address, isAlone ? 1 : 0);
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
            if (addresses.unansweredProbes(address) == MAX_UNANSWERED)
            {
                addresses.removeCandidate(address);
            }
            else
            {
                addresses.unansweredProbes(address, addresses.unansweredProbes(address) + 1);
            }
        }

        return address;
    }

    /** Removes and returns the next address of a set, discarding addresses that no longer need to be probed. */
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

    private static int addressOf(final Peer peer)
    {
        return peer == null ? PacketTransport.NULL_ADDRESS : peer.address();
    }
}
