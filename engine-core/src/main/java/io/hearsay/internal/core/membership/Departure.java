package io.hearsay.internal.core.membership;

import io.hearsay.internal.core.clients.ClientSessions;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.receive.AckCollector;
import io.hearsay.internal.core.reliability.RetransmitBuffer;
import io.hearsay.internal.core.replication.TablePublisher;
import io.hearsay.internal.core.wire.BatchSlice;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets a node leave in its own duty cycles: tells clients to offer nothing more, publishes what they offered and holds
 * it until enough peers have it, then tells the peers that this node leaves. Done after <code>closeTimeout</code> at
 * the latest.
 */
public final class Departure
{
    private static final int STAYING = 0;
    private static final int BEGINNING = 1;
    private static final int DRAINING = 2;
    private static final int PARTING = 3;
    private static final int LEFT = 4;

    /** A peer that misses all of them notices the silence, as if this node had died. */
    private static final int MAX_FAREWELLS = 5;
    /** Rounds of probes to addresses never heard from, before this node concludes that it is alone. */
    private static final int MAX_PROBE_ROUNDS = 3;
    private static final int ADDRESSES_PER_CYCLE = 64;

    private final NodeState node;
    private final ClientSessions clients;
    private final RetransmitBuffer heldMessages;
    private final AckCollector ackCollector;
    private final long closeTimeoutNs;
    private final long ackTimeoutNs;
    private final BatchSlice part = new BatchSlice();
    private int phase = STAYING;
    private long deadlineNs;
    private long roundNs;
    private int roundCount;
    private int nextAddress;

    public Departure(
        final NodeState node,
        final ClientSessions clients,
        final RetransmitBuffer heldMessages,
        final AckCollector ackCollector)
    {
        this.node = node;
        this.clients = clients;
        this.heldMessages = heldMessages;
        this.ackCollector = ackCollector;
        closeTimeoutNs = node.settings.get(EngineOption.CLOSE_TIMEOUT);
        ackTimeoutNs = node.settings.get(EngineOption.ACK_TIMEOUT);
    }

    public void begin()
    {
        phase = Math.max(phase, BEGINNING);
    }

    public boolean isBegun()
    {
        return phase != STAYING;
    }

    public boolean isOver()
    {
        return phase == LEFT;
    }

    public int onCycle()
    {
        switch (phase)
        {
            case BEGINNING:
                deadlineNs = node.nowNs + closeTimeoutNs;
                clients.leave();
                heldMessages.discard(TablePublisher.ID);
                phase = DRAINING;
                return 1;

            case DRAINING:
                return drain();

            case PARTING:
                return sendFarewells();

            default:
                return 0;
        }
    }

    private int drain()
    {
        final boolean isPublished = clients.isPublished();
        final boolean isHeldInVain = (!isPublished || node.log.unackedLength() > 0) && isAlone();
        if (isHeldInVain)
        {
            heldMessages.stopHolding(); // else what clients offered might find no room
        }
        if (isPublished && (node.log.unackedLength() == 0 || isHeldInVain) || isExpired())
        {
            node.sender.leave();
            phase = PARTING;
            roundCount = 0;
            nextAddress = node.peers.addressLimit();
            return 1;
        }

        return 0;
    }

    /**
     * Whether no other node is there, although discovery names addresses. They are probed again first, since earlier
     * probes may still be under way, or lost.
     */
    private boolean isAlone()
    {
        if (node.peers.provenCount() > 0 || roundCount > 0 && node.nowNs - roundNs < ackTimeoutNs)
        {
            return false;
        }
        if (roundCount == MAX_PROBE_ROUNDS || node.peers.candidateCount() == 0 && node.peers.isDiscoveryAnswered())
        {
            return true;
        }

        nextAddress = 0;
        if (probeNext() > 0)
        {
            roundCount++;
            roundNs = node.nowNs;
        }
        return false;
    }

    private int sendFarewells()
    {
        if (nextAddress < node.peers.addressLimit())
        {
            final int sent = probeNext();
            phase = sent == 0 && isExpired() ? LEFT : phase;
            return sent;
        }

        final boolean isRoundOver = node.nowNs - roundNs >= node.rtoNs(node.roundTripNs());
        final boolean isKnown =
            roundCount > 0 && node.peers.livePeerCount() == 0 && (isRoundOver || ackCollector.isEmpty());
        if (isKnown || roundCount > 0 && isExpired() || roundCount == MAX_FAREWELLS && isRoundOver)
        {
            phase = LEFT;
        }
        else if (roundCount == 0 || isRoundOver)
        {
            roundCount++;
            roundNs = node.nowNs;
            nextAddress = 0;
            resendMemberEntry();
            return probeNext();
        }
        return 0;
    }

    /** Peers may not have pulled a recent member entry yet, and could not deliver the messages after it in order. */
    private void resendMemberEntry()
    {
        final UnsafeBuffer log = node.log.buffer();
        final long last = node.entryLast() < node.own.window.highest() ? node.entryLast() : -1;
        for (long sequence = node.entryFirst(); sequence <= last && node.sender.isReady(node.nowNs); sequence++)
        {
            final int record = node.index.get(node.own.index(), sequence);
            if (record >= 0 && isRecent(record))
            {
                part.selectRest(
                    log, record + RecordDescriptor.BODY_OFFSET, record + RecordDescriptor.length(log, record), 0);
                part.copyTo(node.sender.packet(), PacketFlyweight.BODY_OFFSET, 1);
                node.sender.seal(PacketFlyweight.PULL_RESPONSE, part.length(), node.nowUs);
                sendToLivePeers();
                sequence = RecordDescriptor.last(log, record);
            }
        }
    }

    private boolean isRecent(final int record)
    {
        final int publishedMs = node.log.buffer().getInt(record + RecordDescriptor.TIME_OFFSET);
        final int ageMs = (int)(node.nowNs / NodeState.MS_NS) - publishedMs;
        return ageMs * NodeState.MS_NS < node.settings.get(EngineOption.GAP_TIMEOUT);
    }

    private void sendToLivePeers()
    {
        for (int i = 0; i < Math.min(ADDRESSES_PER_CYCLE, node.peers.candidateCount()); i++)
        {
            final Peer peer = node.peers.candidatePeer(i);
            if (peer != null && node.sender.sendTo(peer.address(), node.nowNs))
            {
                node.counters.increment(CounterDescriptor.RESPONSES_SENT);
            }
        }
    }

    /** Probe the next candidates. An answer shows that the peer has read whether this node leaves. */
    private int probeNext()
    {
        if (!node.sender.isReady(node.nowNs))
        {
            return 0;
        }

        int sent = 0;
        long packetNumber = 0;
        for (; nextAddress < node.peers.addressLimit() && sent < ADDRESSES_PER_CYCLE; nextAddress++)
        {
            if (node.peers.isCandidate(nextAddress))
            {
                packetNumber = sent == 0 ?
                    node.sender.seal(PacketFlyweight.PUSH_MESSAGE, 0, node.nowUs) : packetNumber;
                node.sender.sendTo(nextAddress, node.nowNs);
                node.counters.increment(CounterDescriptor.PROBES_SENT);
                node.peers.onProbeSent(nextAddress, null, packetNumber, node.nowNs);
                sent++;
            }
        }

        return sent;
    }

    private boolean isExpired()
    {
        return deadlineNs - node.nowNs <= 0;
    }
}
