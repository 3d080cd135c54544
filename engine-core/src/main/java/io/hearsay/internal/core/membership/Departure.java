package io.hearsay.internal.core.membership;

import io.hearsay.internal.core.clients.ClientSessions;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.receive.AckCollector;
import io.hearsay.internal.core.reliability.RetransmitBuffer;
import io.hearsay.internal.core.replication.TablePublisher;
import io.hearsay.internal.core.wire.BatchSlice;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Performs a graceful shutdown over several duty cycles. It stops clients from offering messages, publishes their
 * remaining messages, waits for ACKs, and then notifies the peers. The shutdown takes at most
 * <code>closeTimeout</code>.
 */
public final class Departure
{
    private static final int RUNNING = 0;
    private static final int BEGINNING = 1;
    private static final int DRAINING = 2;
    private static final int NOTIFYING = 3;
    private static final int LEFT = 4;

    /**
     * Maximum number of times that each peer is notified that this node is leaving. A peer that misses all
     * notifications eventually reports this node as failed.
     */
    private static final int MAX_NOTIFICATIONS = 5;
    /** Number of probe rounds without a response after which a leaving node concludes that it has no peers. */
    private static final int MAX_PROBE_ROUNDS = 3;
    private static final int ADDRESSES_PER_CYCLE = 64;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final RttStats rtt;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final PeerTable peers;
    private final PacketSender sender;
    private final Settings settings;
    private final EngineCounters counters;
    private final ClientSessions clients;
    private final RetransmitBuffer retransmitBuffer;
    private final AckCollector ackCollector;
    private final long closeTimeoutNs;
    private final long ackTimeoutNs;
    private final BatchSlice slice = new BatchSlice();
    private int phase = RUNNING;
    private long deadlineNs;
    private long roundNs;
    private int roundCount;
    private int nextAddress;

    public Departure(
        final CycleClock clock,
        final LocalNode localNode,
        final RttStats rtt,
        final MessageStore store,
        final PeerTable peers,
        final PacketSender sender,
        final Settings settings,
        final EngineCounters counters,
        final ClientSessions clients,
        final RetransmitBuffer retransmitBuffer,
        final AckCollector ackCollector)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.rtt = rtt;
        this.log = store.log();
        this.retainedIndex = store.index();
        this.peers = peers;
        this.sender = sender;
        this.settings = settings;
        this.counters = counters;
        this.clients = clients;
        this.retransmitBuffer = retransmitBuffer;
        this.ackCollector = ackCollector;
        closeTimeoutNs = settings.get(EngineOption.CLOSE_TIMEOUT);
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    public void begin()
    {
        phase = Math.max(phase, BEGINNING);
    }

    public boolean hasStarted()
    {
        return phase != RUNNING;
    }

    public boolean isComplete()
    {
        return phase == LEFT;
    }

    public int onCycle()
    {
        switch (phase)
        {
            case BEGINNING:
                deadlineNs = clock.nowNs() + closeTimeoutNs;
                clients.leave();
                retransmitBuffer.discard(TablePublisher.ID);
                phase = DRAINING;
                return 1;

            case DRAINING:
                return drain();

            case NOTIFYING:
                return notifyPeers();

            default:
                return 0;
        }
    }

    private int drain()
    {
        final boolean isPublished = clients.isPublished();
        final boolean hasNoRecipient = (!isPublished || log.unackedLength() > 0) && isIsolated();
        if (hasNoRecipient)
        {
            // Stop keeping messages for retransmission, because there is no peer to acknowledge them. If kept, they
            // could fill the log and delay the shutdown, which needs log space to publish the clients' remaining
            // messages.
            retransmitBuffer.markIsolated();
        }
        if (isPublished && (log.unackedLength() == 0 || hasNoRecipient) || isExpired())
        {
            sender.leave();
            phase = NOTIFYING;
            roundCount = 0;
            nextAddress = peers.addressLimit();
            return 1;
        }

        return 0;
    }

    /**
     * Returns true if this node has no peers and no longer expects to find any. If newly discovered addresses have not
     * responded yet, this method first probes them a few more times, in case earlier probes were lost. It returns false
     * while waiting for the responses.
     */
    private boolean isIsolated()
    {
        if (peers.peerCount() > 0 || roundCount > 0 && clock.nowNs() - roundNs < ackTimeoutNs)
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
        if (nextAddress < peers.addressLimit())
        {
            final int sent = probeNext();
            phase = sent == 0 && isExpired() ? LEFT : phase;
            return sent;
        }

        final boolean isRoundOver = clock.nowNs() - roundNs >= rtt.rtoNs(rtt.rttNs());
        final boolean areAllNotified =
            roundCount > 0 && peers.livePeerCount() == 0 && (isRoundOver || ackCollector.isEmpty());
        if (areAllNotified || roundCount > 0 && isExpired() || roundCount == MAX_NOTIFICATIONS && isRoundOver)
        {
            phase = LEFT;
        }
        else if (roundCount == 0 || isRoundOver)
        {
            roundCount++;
            roundNs = clock.nowNs();
            nextAddress = 0;
            resendMemberEntry();
            return probeNext();
        }
        return 0;
    }

    /**
     * Resends the broadcast that announced this node's name, address and metadata, if that broadcast is recent. A peer
     * that missed the broadcast needs it before it can deliver this node's later messages in order.
     */
    private void resendMemberEntry()
    {
        final UnsafeBuffer logBuffer = log.buffer();
        final long last = localNode.entryLast() < localNode.origin().window.highest() ? localNode.entryLast() : -1;
        for (long sequence = localNode.entryFirst(); sequence <= last && sender.isReady(clock.nowNs()); sequence++)
        {
            final int record = retainedIndex.get(localNode.origin().index(), sequence);
            if (record >= 0 && isRecent(record))
            {
                slice.selectRest(
                    logBuffer, record + RecordDescriptor.BODY_OFFSET,
                    record + RecordDescriptor.length(logBuffer, record), 0);
                slice.copyTo(sender.packet(), PacketFlyweight.BODY_OFFSET, 1);
                sender.seal(PacketFlyweight.PULL_RESPONSE, slice.length(), clock.nowUs());
                sendToLivePeers();
                sequence = RecordDescriptor.last(logBuffer, record);
            }
        }
    }

    private boolean isRecent(final int record)
    {
        final int publishedMs = log.buffer().getInt(record + RecordDescriptor.TIME_OFFSET);
        final int ageMs = (int)(clock.nowNs() / CycleClock.MS_NS) - publishedMs;
        return ageMs * CycleClock.MS_NS < settings.get(EngineOption.GAP_TIMEOUT);
    }

    private void sendToLivePeers()
    {
        for (int i = 0; i < Math.min(ADDRESSES_PER_CYCLE, peers.candidateCount()); i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer != null && sender.sendTo(peer.address(), clock.nowNs()))
            {
                counters.increment(CounterDescriptor.RESPONSES_SENT);
            }
        }
    }

    /**
     * Probes the next few addresses in the peer table, and returns the number of probes sent. In the last phase of a
     * shutdown, probes carry the LEAVING flag, and an ACK confirms that the peer knows that this node is leaving.
     */
    private int probeNext()
    {
        if (!sender.isReady(clock.nowNs()))
        {
            return 0;
        }

        int sent = 0;
        long packetNumber = 0;
        for (; nextAddress < peers.addressLimit() && sent < ADDRESSES_PER_CYCLE; nextAddress++)
        {
            if (peers.isCandidate(nextAddress))
            {
                packetNumber = sent == 0 ?
                    sender.seal(PacketFlyweight.PUSH_MESSAGE, 0, clock.nowUs()) : packetNumber;
                sender.sendTo(nextAddress, clock.nowNs());
                counters.increment(CounterDescriptor.PROBES_SENT);
                peers.onProbeSent(nextAddress, null, packetNumber, clock.nowNs());
                sent++;
            }
        }

        return sent;
    }

    private boolean isExpired()
    {
        return deadlineNs - clock.nowNs() <= 0;
    }
}
