package io.hearsay.internal.core.security.handshake;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.Warning;
import org.agrona.ErrorHandler;

/** Counts failed handshakes, and reports each reason once per address and hour. */
final class HandshakeFailures
{
    /** Any host can send a certificate, so hosts that discovery does not list can cause only a few reports. */
    private static final int MAX_UNLISTED_REPORTS = 16;
    private static final int MAX_REPORTS = 256;
    private static final long PERIOD_NS = 3_600_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final PacketTransport transport;
    private final Map<String, Integer> countByReport = new HashMap<>();
    private final Set<String> reportedHosts = new HashSet<>();
    private int unlistedCount;
    private long periodStartNs;

    HandshakeFailures(final Env env, final PeerTable peers, final PacketTransport transport)
    {
        clock = env.clock();
        this.peers = peers;
        counters = env.counters();
        errorHandler = env.errorHandler();
        this.transport = transport;
    }

    void count()
    {
        counters.increment(CounterDescriptor.HANDSHAKES_REJECTED);
    }

    /**
     * Counts a failure, and reports it unless the reason is null.
     *
     * @return how often the address has failed for this reason in the current hour, or 0 if that is not reported.
     */
    int onRejected(final int address, final String reason)
    {
        count();
        if (clock.nowNs() - periodStartNs >= PERIOD_NS)
        {
            periodStartNs = clock.nowNs();
            countByReport.clear();
            reportedHosts.clear();
            unlistedCount = 0;
        }

        if (reason == null)
        {
            return 0;
        }

        final String text = "Rejected the node at " + transport.describe(address) + ": " + reason;
        if (!countByReport.containsKey(text))
        {
            final boolean isListed = peers.isDiscovered(address);
            if (countByReport.size() >= MAX_REPORTS || !isListed && unlistedCount >= MAX_UNLISTED_REPORTS)
            {
                return 0;
            }
            // A node that is alone tries its seeds from ever new ports.
            final String source = transport.describe(address);
            if (!reportedHosts.add(source.substring(0, source.lastIndexOf(':') + 1) + reason) && !isListed)
            {
                return 0;
            }
            unlistedCount += isListed ? 0 : 1;
            errorHandler.onError(new Warning(Warning.Code.REJECTED_HANDSHAKE, text));
        }
        return countByReport.merge(text, 1, Integer::sum);
    }
}
