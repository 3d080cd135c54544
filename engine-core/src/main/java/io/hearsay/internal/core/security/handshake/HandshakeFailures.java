package io.hearsay.internal.core.security.handshake;

import java.util.HashMap;
import java.util.Map;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.Warning;

/** Counts failed handshakes, and reports their reasons. */
final class HandshakeFailures
{
    /** Any host can send a certificate, so hosts that discovery does not list share a few rows and counts. */
    private static final int UNLISTED_ROWS = Conditions.MAX_ROWS_PER_CODE / 2;
    private static final int MAX_UNLISTED_COUNTS = 16;
    private static final int MAX_COUNTS = 256;
    private static final long PERIOD_NS = 3_600_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final PacketTransport transport;
    private final Map<String, Integer> countByFailure = new HashMap<>();
    private int unlistedCount;
    private long periodStartNs;

    HandshakeFailures(final Env env, final PeerTable peers, final PacketTransport transport)
    {
        clock = env.clock();
        this.peers = peers;
        counters = env.counters();
        conditions = env.conditions();
        this.transport = transport;
    }

    void count()
    {
        counters.increment(CounterDescriptor.HANDSHAKES_REJECTED);
    }

    /**
     * Counts a failure, and reports it unless the reason is null.
     *
     * @return how often the address has failed for this reason in the current hour, or 0 if that is not counted.
     */
    int onRejected(final int address, final String reason)
    {
        count();
        if (clock.nowNs() - periodStartNs >= PERIOD_NS)
        {
            periodStartNs = clock.nowNs();
            countByFailure.clear();
            unlistedCount = 0;
        }

        if (reason == null)
        {
            return 0;
        }

        // A node that is alone tries its seeds from ever new ports.
        final boolean isListed = peers.isDiscovered(address);
        final String source = transport.describe(address);
        final String failureOfHost = source.substring(0, source.lastIndexOf(':') + 1) + reason;
        final int subject = failureOfHost.hashCode();
        if (!conditions.tryRepeat(Warning.Code.REJECTED_HANDSHAKE, subject))
        {
            conditions.onError(
                new Warning(Warning.Code.REJECTED_HANDSHAKE, "Rejected the node at " + source + ": " + reason)
                .about(isListed ? subject : Math.floorMod(subject, UNLISTED_ROWS)));
        }

        final String failure = isListed ? source + reason : failureOfHost;
        if (!countByFailure.containsKey(failure))
        {
            if (countByFailure.size() >= MAX_COUNTS || !isListed && unlistedCount >= MAX_UNLISTED_COUNTS)
            {
                return 0;
            }
            unlistedCount += isListed ? 0 : 1;
        }
        return countByFailure.merge(failure, 1, Integer::sum);
    }
}
