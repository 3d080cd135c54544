package io.hearsay.internal.core.peer;

import java.util.BitSet;

import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.failuredetection.FailureDetector;
import io.hearsay.internal.core.spi.PacketTransport;

import static io.hearsay.internal.core.config.EngineOption.PROBE_INTERVAL;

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
    static final int MAX_PROBES_PER_SECOND = 100;

    private static final long SECOND_NS = 1_000_000_000L;

    /** Probes that an address never heard from leaves unanswered before it is no longer a candidate. */
    private static final int MAX_UNANSWERED = 2;

    /** The probes of a second are spread over so many parts of it, unless addresses are due at once. */
    private static final int PARTS_PER_SECOND = 10;

    private static final int QUIET_LINE = 0;
    private static final int PROBED_LINE = 1;
    private static final int DEAD_LINE = 2;
    private static final int LINE_COUNT = 4;

    private final KnownAddresses addresses;
    private final OwnAddresses own;
    private final FailureDetector<Peer> detector;
    /** Addresses without a peer that were probed before, or are to be probed with those. */
    private final BitSet unheard = new BitSet();
    /** Addresses without a peer that are due at once. */
    private final BitSet fresh = new BitSet();
    /** Addresses that are left in the current round of the unheard ones. */
    private final BitSet round = new BitSet();
    private final long probeIntervalNs;
    private int turn;
    /** Where the next address without a peer is looked for. */
    private int cursor;
    private long roundStartNs;
    private long secondStartNs;
    private int probesInSecond;

    ProbeSchedule(
        final KnownAddresses addresses, final OwnAddresses own, final FailureDetector<Peer> detector,
        final Settings settings)
    {
        this.addresses = addresses;
        this.own = own;
        this.detector = detector;
        probeIntervalNs = settings.get(PROBE_INTERVAL);
    }

    /** Add an address without a peer. It is due at once, or with the others in their next round. */
    void add(final int address, final boolean isDueAtOnce)
    {
        addresses.unansweredProbes(address, 0);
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

    /** Addresses to verify have a clock of their own: the known address of a peer that moved is probed as well. */
    boolean isVerificationDue(final Peer peer, final long nowNs)
    {
        return nowNs - peer.verificationNs() >= probeIntervalNs || peer.verificationNs() == 0;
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
            // the next round may begin soon, so this probe only counts for an address that is alone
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

    private static int addressOf(final Peer peer)
    {
        return peer == null ? PacketTransport.NULL_ADDRESS : peer.address();
    }
}
