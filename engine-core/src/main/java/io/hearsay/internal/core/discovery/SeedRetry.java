package io.hearsay.internal.core.discovery;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Probes the seeds from a new local port now and then, while no peer is live. A NAT device, such as Linux connection
 * tracking for a Kubernetes service, keeps sending a flow to a backend that has gone for as long as the flow has
 * traffic, and probes are such traffic. A seed that responds to the new port keeps being reached through it.
 */
public final class SeedRetry
{
    private static final int MAX_SEEDS = 8;
    private static final int PROBES_FROM_NEW_PORT = 2;
    private static final int TIMEOUTS_BETWEEN_ATTEMPTS = 3;

    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final PacketTransport transport;
    private final long attemptNs;
    private final long pauseNs;

    /** The addresses that are being probed from a new port. */
    private int[] trying = new int[0];
    private long dueNs = CycleClock.NEVER;

    public SeedRetry(final Env env, final PeerTable peers, final PacketTransport transport)
    {
        clock = env.clock();
        timer = env.timer(TimerId.SEED_RETRY).handler(this::onCycle);
        this.peers = peers;
        this.transport = transport;
        attemptNs = PROBES_FROM_NEW_PORT * env.settings().get(EngineOption.PROBE_INTERVAL);
        pauseNs = TIMEOUTS_BETWEEN_ATTEMPTS * env.settings().get(EngineOption.PEER_TIMEOUT);
    }

    /** Every change of a peer's liveness runs the timer. */
    private int onCycle()
    {
        if (trying.length == 0 && peers.livePeerCount() > 0)
        {
            dueNs = CycleClock.NEVER;
        }
        else if (dueNs == CycleClock.NEVER || timer.await(dueNs))
        {
            final int[] previous = trying;
            trying = dueNs == CycleClock.NEVER || previous.length > 0 ?
                new int[0] : peers.discovery().seeds().limit(MAX_SEEDS).toArray();
            for (final int address : previous)
            {
                if (peers.contains(address) && !isReached(address))
                {
                    transport.useNewPort(address, false);
                }
            }
            for (final int address : trying)
            {
                transport.useNewPort(address, true);
            }
            dueNs = clock.nowNs() + (trying.length > 0 ? attemptNs : pauseNs);
            timer.arm(dueNs);
        }
        return 0;
    }

    private boolean isReached(final int address)
    {
        return peers.at(address) != null && peers.isLive(peers.at(address));
    }
}
