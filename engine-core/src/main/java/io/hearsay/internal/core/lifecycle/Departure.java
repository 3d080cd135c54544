package io.hearsay.internal.core.lifecycle;

import java.util.List;
import java.util.stream.Stream;

import io.hearsay.internal.core.clients.ClientSessions;
import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.counters.Minority;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.membership.Members;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.pull.SyncWriter;
import io.hearsay.internal.core.reliability.AckSender;
import io.hearsay.internal.core.reliability.OutboundStreams;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.PacketFlyweight;

import static io.hearsay.internal.core.options.ProtocolParameters.ACK_TIMEOUT_NS;

/**
 * Performs a graceful shutdown over several duty cycles. It waits for the clients to withdraw their endpoints, stops
 * them from offering messages, publishes their remaining messages, waits for ACKs and for the {@link Handover}, and
 * then notifies the peers of its final sequence number. The shutdown takes at most <code>closeTimeout</code>, plus 5%
 * for that notification.
 */
public final class Departure
{
    private enum Phase
    {
        RUNNING, BEGINNING, WITHDRAWING, DRAINING, NOTIFYING, LEFT
    }

    /** The time that clients get for their point-to-point messages once nothing else delays the departure. */
    private static final long DELIVERY_GRACE_NS = 1_000 * CycleClock.MS_NS;

    /**
     * Maximum number of times that each peer is notified that this node is leaving. A peer that misses all
     * notifications eventually reports this node as failed.
     */
    private static final int MAX_NOTIFICATIONS = 5;
    /** Number of probe rounds without a response after which a leaving node concludes that it has no peers. */
    private static final int MAX_PROBE_ROUNDS = 3;
    private static final int ADDRESSES_PER_CYCLE = 64;
    private static final long MIN_ROUND_NS = 5 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Timer timer;
    /**
     * The timers that run until the departure, because the other members need their results. Afterwards, a member that
     * closes no longer notifies this node, so its exit would look like a failure.
     */
    private final List<Timer> servingTimers;
    private final Conditions conditions;
    private final PeerTable peers;
    private final PacketSender sender;
    private final ClientSessions clients;
    private final Members members;
    private final OutboundStreams streams;
    private final AckSender ackSender;
    private final SyncWriter syncWriter;
    private final EngineCounters counters;
    private final long closeTimeoutNs;
    private final Handover handover;
    private Phase phase = Phase.RUNNING;
    private long expiryNs;
    private long roundNs;
    private int roundCount;
    private int nextAddress;
    private long deliveryDeadlineNs = CycleClock.NEVER;
    private boolean hasAbandoned;
    private boolean hasUndelivered;

    public Departure(
        final Env env,
        final PeerTable peers,
        final PacketSender sender,
        final ClientSessions clients,
        final Members members,
        final OutboundStreams streams,
        final AckSender ackSender,
        final SyncWriter syncWriter,
        final Handover handover)
    {
        clock = env.clock();
        timer = env.timer(TimerId.DEPARTURE).handler(this::onCycle);
        servingTimers = Stream.of(TimerId.REPAIR, TimerId.MEMBER_SYNC, TimerId.TABLE_SYNC, TimerId.EXIT_DETECTION)
            .map(env::timer).toList();
        conditions = env.conditions();
        this.peers = peers;
        this.sender = sender;
        this.clients = clients;
        this.members = members;
        this.streams = streams;
        this.ackSender = ackSender;
        this.syncWriter = syncWriter;
        counters = env.counters();
        closeTimeoutNs = env.settings().get(EngineOption.CLOSE_TIMEOUT);
        this.handover = handover;
    }

    public void begin()
    {
        if (!hasStarted())
        {
            phase = Phase.BEGINNING;
        }
        timer.wake();
    }

    public boolean hasStarted()
    {
        return phase != Phase.RUNNING;
    }

    public boolean isComplete()
    {
        return phase == Phase.LEFT && (isExpired() || clients.isDelivered());
    }

    private int onCycle()
    {
        if (hasStarted())
        {
            timer.retry();
        }

        switch (phase)
        {
            case BEGINNING:
                expiryNs = clock.nowNs() + closeTimeoutNs;
                counters.set(EngineField.CLOSING, 1);
                handover.begin();
                phase = Phase.WITHDRAWING;
                return 1 + awaitWithdrawal();

            case WITHDRAWING:
                return awaitWithdrawal();

            case DRAINING:
                return drain();

            case NOTIFYING:
                return notifyPeers();

            default:
                return 0;
        }
    }

    /**
     * Waits while the clients still need their rings. A client withdraws its endpoints once its accepted requests have
     * responded, for which it gets half of the timeout. During most of a handover, it can also decline new requests,
     * which would otherwise wait for the departure.
     */
    private int awaitWithdrawal()
    {
        final boolean isNeeded = handover.serve(false) != null || handover.needsCopyForWrites();
        final boolean awaitsHandover = isNeeded && expiryNs - clock.nowNs() > closeTimeoutNs / 5;
        if (awaitsHandover || awaitsEndpoints() || awaitsClients())
        {
            return 0;
        }

        members.onLeaving();
        clients.leave();
        phase = Phase.DRAINING;
        return 1;
    }

    private boolean awaitsEndpoints()
    {
        return members.hasEndpoints() && expiryNs - clock.nowNs() > closeTimeoutNs / 2;
    }

    private boolean awaitsClients()
    {
        return clients.hasQueued() && !isExpired() && !isIsolated();
    }

    private int drain()
    {
        final boolean isPublished = clients.isPublished();
        final boolean hasNoRecipient = (!isPublished || streams.hasUnsettled()) && isIsolated();
        if (hasNoRecipient)
        {
            // Stop keeping messages for retransmission, because there is no peer to acknowledge them. If kept, they
            // could fill the log and delay the shutdown, which needs log space to publish the clients' remaining
            // messages.
            streams.broadcast().stopWaiting();
        }
        final Peer dependent = handover.serve(true);
        // Even a lost internal message would be a gap, because its destination cannot know what it contained.
        final boolean isDrained = isPublished && dependent == null && !streams.broadcast().awaitsJournal() &&
            (areStreamsSettled() || hasNoRecipient);
        if (isDrained)
        {
            deliveryDeadlineNs = Math.min(deliveryDeadlineNs, clock.nowNs() + DELIVERY_GRACE_NS);
        }
        hasUndelivered = clients.hasUndeliveredPointToPoint();
        final boolean awaitsDelivery = hasUndelivered && clock.nowNs() < deliveryDeadlineNs;
        if (!isExpired() && (!isDrained || awaitsDelivery))
        {
            return 0;
        }

        if (dependent != null && !streams.hasUnsettled()) // Unsettled messages have their own report.
        {
            conditions.onError(new Warning(Warning.Code.CLOSED_BEFORE_HANDOVER, dependent.id(),
                "The engine closed while member " + members.describe(dependent.id()) + " was still fetching messages " +
                "or tables from it. Stop a node only after the others are ready, or increase hearsay.closeTimeout."));
        }
        if (handover.hasLastCopyOfMinority() && streams.unconfirmedCount() == 0)
        {
            conditions.onError(new Warning(Warning.Code.CLOSED_UNACKNOWLEDGED,
                "The engine closed with table writes that no other running member has, so they may be lost. " +
                "The other members lack them because " + Minority.explain(counters::get) + "."));
        }
        if (handover.leavesOnlyPartialTables())
        {
            conditions.onError(new Warning(Warning.Code.CLOSED_UNACKNOWLEDGED,
                "The engine closed with table entries for which no other running member has space, so they may be " +
                "lost. Start a node with a larger hearsay.tableLength before you stop the last one that has them."));
        }
        hasAbandoned = clients.hasUnpublished() || counters.get(EngineField.CLOSE_ABANDONED) > 0 ||
            counters.get(EngineField.OWNER_ABANDONED) > 0;
        sender.leave();
        servingTimers.forEach(Timer::stop);
        phase = Phase.NOTIFYING;
        roundCount = 0;
        nextAddress = peers.addressLimit();
        return 1;
    }

    private boolean areStreamsSettled()
    {
        return !streams.hasUnsettled() && !streams.awaitsDestination();
    }

    /**
     * Returns true if this node has no peers and no longer expects to find any. If newly discovered addresses have not
     * responded yet, this method first probes them a few more times, in case earlier probes were lost. It returns false
     * while waiting for the responses.
     */
    private boolean isIsolated()
    {
        if (peers.peerCount() > 0 || roundCount > 0 && clock.nowNs() - roundNs < ACK_TIMEOUT_NS)
        {
            return false;
        }
        if (roundCount == MAX_PROBE_ROUNDS || peers.candidateCount() == 0 && peers.discovery().hasConclusiveResult())
        {
            return true;
        }

        nextAddress = 0;
        if (probeNext() > 0)
        {
            roundCount++;
            roundNs = clock.nowNs();
        }
        return false;
    }

    private int notifyPeers()
    {
        // A peer that misses the departure reports a failure, so it is repeated even after the timeout.
        final boolean isOverdue = clock.nowNs() - expiryNs >= Math.min(ACK_TIMEOUT_NS, closeTimeoutNs / 20);
        if (nextAddress < peers.addressLimit())
        {
            final int sent = probeNext();
            if (sent == 0 && isOverdue)
            {
                phase = Phase.LEFT;
            }
            return sent;
        }

        final boolean isRoundOver = clock.nowNs() - roundNs >= roundTimeoutNs();
        final boolean areAllNotified =
            roundCount > 0 && peers.livePeerCount() == 0 && (isRoundOver || ackSender.isEmpty());
        final boolean isOutOfTime = roundCount > 0 && isOverdue;
        final boolean isLastRoundOver = roundCount == MAX_NOTIFICATIONS && isRoundOver;
        if (areAllNotified || isOutOfTime || isLastRoundOver)
        {
            phase = Phase.LEFT;
        }
        else if (roundCount == 0 || isRoundOver)
        {
            roundCount++;
            roundNs = clock.nowNs();
            nextAddress = 0;
            return 1 + probeNext(); // Without any peer to notify, the next cycle completes the shutdown.
        }
        return 0;
    }

    /** Returns how long to wait for the slowest peer's ACK before notifying the peers again. */
    private long roundTimeoutNs()
    {
        long timeoutNs = MIN_ROUND_NS;
        for (int i = 0; i < peers.candidateCount(); i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer != null)
            {
                timeoutNs = Math.max(timeoutNs, peer.path().rtt().timeoutNs());
            }
        }
        return Math.min(ACK_TIMEOUT_NS, timeoutNs);
    }

    /**
     * Probes the next few addresses in the peer table, and returns the number of probes sent. In the last phase of a
     * shutdown, a peer gets the final sequence number instead, and its ACK confirms that it knows of the departure.
     */
    private int probeNext()
    {
        int sent = 0;
        for (; nextAddress < peers.addressLimit() && sent < ADDRESSES_PER_CYCLE; nextAddress++)
        {
            if (peers.isCandidate(nextAddress) || mayBePaused(peers.at(nextAddress)))
            {
                if (!sender.isReady(clock.nowNs()))
                {
                    break;
                }
                final long packetNumber = sender.isLeaving() && peers.at(nextAddress) != null ?
                    syncWriter.sealDeparture(finalSequence(), hasUndelivered) :
                    sender.seal(PacketFlyweight.PUSH_MESSAGE, 0, clock.nowUs());
                sender.sendTo(nextAddress, clock.nowNs());
                peers.onProbeSent(nextAddress, null, packetNumber, clock.nowNs());
                sent++;
            }
        }

        return sent;
    }

    /** A failed peer is notified once. If it is only paused, it later finds out that it has missed messages. */
    private boolean mayBePaused(final Peer peer)
    {
        return phase == Phase.NOTIFYING && roundCount == 1 && peer != null && peer.isVerified() && !peer.hasDeparted();
    }

    /** Abandoned messages count as one more message, which peers report as a gap because no node has it. */
    private long finalSequence()
    {
        return streams.broadcast().origin().window.highest() + (hasAbandoned ? 1 : 0);
    }

    public boolean isExpired()
    {
        return expiryNs - clock.nowNs() <= 0;
    }
}
