package io.hearsay.internal.core.membership;

import java.util.ArrayList;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.probe.Prober;
import io.hearsay.internal.core.probe.Suspicions;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.MemberEntry;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Declares a peer failed as soon as its process has ended. That takes three observations in this order:
 * <ol>
 * <li>The peer's host closes a watch connection in the orderly way, or a member that has seen that reports the exit.
 * <li>The peer's port refuses a packet or a connection.
 * <li>The peer does not acknowledge two probes.
 * </ol>
 * A firewall or a forged ICMP message can cause the last two, and a pause only the last. None of them can cause the
 * first. In every other case, <code>peerTimeout</code> decides.
 */
@NullMarked
public final class ExitDetector
{
    private static final long MIN_INTERVAL_NS = 10 * CycleClock.MS_NS;

    /** A peer that is alive gets two chances to respond, and its last packets can still arrive. */
    private static final int MIN_PROBES = 2;
    private static final int MAX_PROBES = 20;

    private final CycleClock clock;
    private final Timer timer;
    private final PeerTable peers;
    private final PacketTransport transport;
    private final Prober prober;
    private final Suspicions suspicions;
    private final Members members;
    private final ArrayList<Check> checks = new ArrayList<>();

    private static final class Check
    {
        private final Peer peer;
        private long dueNs;
        private int probeCount;
        private int reportCount;
        private boolean isWitnessed;
        private boolean isRefused;

        Check(final Peer peer)
        {
            this.peer = peer;
        }
    }

    public ExitDetector(
        final Env env,
        final PeerTable peers,
        final PacketTransport transport,
        final Prober prober,
        final Suspicions suspicions,
        final Members members)
    {
        clock = env.clock();
        timer = env.timer(TimerId.EXIT_DETECTION).handler(this::onCycle);
        this.peers = peers;
        this.transport = transport;
        this.prober = prober;
        this.suspicions = suspicions;
        this.members = members;
    }

    /** Handles the orderly end of the watch connection to an address. */
    public void onClosed(final int address)
    {
        final Check check = begin(peers.at(address));
        if (check != null)
        {
            check.isWitnessed = true;
        }
    }

    /** Handles a member's report that the process of a node has ended. */
    public void onReport(final long nodeId)
    {
        final Check check = begin(peers.find(nodeId));
        if (check != null)
        {
            check.reportCount++;
        }
    }

    public void onRefused(final int address)
    {
        final Check check = find(peers.at(address));
        if (check != null)
        {
            check.isRefused = true;
        }
    }

    public void onProbeAck(final Peer peer)
    {
        checks.remove(find(peer));
    }

    private @Nullable Check begin(final @Nullable Peer peer)
    {
        Check check = find(peer);
        if (check == null && peer != null && !peer.isGone())
        {
            check = new Check(peer);
            checks.add(check);
            timer.wake();
        }
        return check;
    }

    private @Nullable Check find(final @Nullable Peer peer)
    {
        for (int i = 0; i < checks.size(); i++)
        {
            if (checks.get(i).peer == peer)
            {
                return checks.get(i);
            }
        }
        return null;
    }

    private int onCycle()
    {
        final int count = checks.size();
        for (int i = count - 1; i >= 0; i--)
        {
            if (!advance(checks.get(i)))
            {
                checks.remove(i);
            }
        }
        return count - checks.size();
    }

    /** Returns false if the check has ended. */
    private boolean advance(final Check check)
    {
        final Peer peer = check.peer;
        if (peer.isGone())
        {
            return false;
        }
        if (!timer.await(check.dueNs))
        {
            return true;
        }

        // Counting probes instead of time keeps a pause of this node from ending the wait.
        if (check.isRefused && check.probeCount >= MIN_PROBES)
        {
            peers.onExited(peer, clock.nowNs());
            if (check.isWitnessed && check.reportCount == 0)
            {
                suspicions.onExited(peer.id());
            }
            return false;
        }
        if (check.probeCount == MAX_PROBES)
        {
            return false;
        }

        if (prober.tryProbe(peer.address()))
        {
            if (!check.isRefused && members.entryOf(peer.id()).is(MemberEntry.WATCHABLE))
            {
                transport.checkPort(peer.address());
            }
            check.probeCount++;
            check.dueNs = clock.nowNs() + Math.max(MIN_INTERVAL_NS, peer.rttNs());
            timer.arm(check.dueNs);
        }
        return true;
    }
}
