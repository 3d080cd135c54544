package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.failuredetection.Liveness;

/**
 * A remote node from which this node has received an authenticated packet. Stores the node's ID, address, RTT and
 * traffic statistics, and the per-peer state of the push and pull protocols.
 */
public final class Peer extends Liveness<Peer>
{
    /**
     * The index value that means "not assigned", used when a peer has no pending ACK batch, pull request or pull
     * response.
     */
    public static final int NONE = -1;

    private static final long RTT_PERIOD_NS = 1_000_000_000L;
    private static final long MS_NS = 1_000_000L;
    private static final int MAX_TIMEOUTS = 3;
    private static final int MAX_MULTICAST_TIMEOUTS = 2;
    /**
     * The divisor for lowering the minimum timeout of pull requests to this peer. Each response that arrives in time
     * lowers that minimum by one sixteenth.
     */
    private static final int TIMEOUT_DECAY_DIVISOR = 16;
    /**
     * The maximum time for which this node keeps timing a pull request that has no response, as a multiple of
     * <code>ackTimeout</code>. After that time, the request is presumed lost, and the next request is timed instead.
     */
    private static final int MAX_LATE_TIMEOUTS = 10;

    private final long id;
    private final byte bit;
    private int address;
    /** Index of this peer in the peer array of {@link KnownAddresses}. */
    private int index;
    private long verificationNs;
    private boolean isVerified;
    private boolean hasDeparted;
    /** Anti-amplification limit: the number of bytes that may be sent to the peer while its address is unverified. */
    private long credit;

    // These fields track consecutive ACK timeouts. They use narrow types to save memory in large clusters.
    private byte consecutiveTimeouts;
    private short shortestTimeoutLength;
    private int unackedSinceMs;
    private int lastTimeoutMs;
    private int rttNs;
    private int previousRttNs = Integer.MAX_VALUE;
    private long rttPeriodStartNs;

    private long lastSyncSentNs = Long.MIN_VALUE / 2;
    private long lastAckSentNs = Long.MIN_VALUE / 2;
    /** The number of further ACKs to send to this peer immediately, before ACKs are delayed again. */
    private byte quickAcks;
    /** Index of the batch that collects delayed ACKs for this peer, or {@link #NONE}. */
    private byte ackBatch = NONE;
    /**
     * The array index of this node's outstanding pull request to this peer, or {@link #NONE} if no request is
     * outstanding.
     */
    private byte session = NONE;
    /** Send time of the oldest pull request to which this peer has not responded, or 0 if there is none. */
    private long requestedNs;
    private long retryAtNs;
    private long minRequestTimeoutNs;
    private byte requestTimeouts;

    /**
     * The index of the slot that tracks this node's response to the peer's pull request, or {@link #NONE} if no
     * response is in progress.
     */
    private byte responseSlot = NONE;
    /** True if the peer has not yet finished its initial sync of the replicated table. */
    private boolean isNew;
    /** True if the peer receives the datagrams that this node sends to the multicast group. */
    private boolean isMulticastReachable;
    /** The state of path MTU discovery for this peer. Null until a lost packet first triggers path MTU discovery. */
    private PathMtu pathMtu;

    /** Number of messages received from this peer, including duplicates. */
    private long messagesReceived;
    /** The number of messages that this node has accepted from this peer, excluding duplicates. */
    private long messagesNew;
    /** Number of ACKs from this peer that signaled back pressure. */
    private long backPressureCount;
    private long packetsReceived;
    private long bytesReceived;
    private long packetsSent;
    private long bytesSent;
    private long ackTimeouts;

    Peer(final long id, final int address, final int bit)
    {
        this.id = id;
        this.address = address;
        this.bit = (byte)bit;
    }

    public long id()
    {
        return id;
    }

    public int address()
    {
        return address;
    }

    /**
     * Returns the index of this peer's bit in the 64-bit masks that represent sets of peers. With more than 64 peers,
     * some peers share a bit.
     */
    public int bit()
    {
        return bit;
    }

    /**
     * Returns true if the peer has left the cluster or has acknowledged that this node is leaving. Such a peer never
     * becomes live again.
     */
    public boolean hasDeparted()
    {
        return hasDeparted;
    }

    /**
     * Returns the packet size in bytes below which this peer is expected to send ACKs.
     * <p>
     * Normally the size is unlimited. Three consecutive ACK timeouts suggest that the network path drops large packets.
     * The method then returns the size of the smallest packet that timed out.
     * <p>
     * If three even smaller packets also time out, the method returns 0, which means that no ACKs are expected.
     */
    public int ackLengthLimit()
    {
        return consecutiveTimeouts < MAX_TIMEOUTS ? Integer.MAX_VALUE :
            consecutiveTimeouts < 2 * MAX_TIMEOUTS ? shortestTimeoutLength : 0;
    }

    /**
     * Returns a length limit in bytes: only shorter datagrams are kept for retransmission to this peer.
     * <p>
     * Normally there is no limit, and this method returns {@link Integer#MAX_VALUE}. Once datagrams to the peer have
     * gone unacknowledged for <code>timeoutNs</code>, it returns {@link #ackLengthLimit()}. The timeout prevents a
     * brief pause of the peer from triggering the limit.
     */
    public int retentionLengthLimit(final long nowNs, final long timeoutNs)
    {
        final long unackedForNs = ((int)(nowNs / MS_NS) - unackedSinceMs) * MS_NS;
        return unackedForNs < timeoutNs ? Integer.MAX_VALUE : ackLengthLimit();
    }

    /**
     * Records that this peer did not acknowledge a pushed datagram in time. Also records the datagram's length, because
     * a network path may drop only long datagrams. If several datagrams that were in flight together time out, they
     * count as a single timeout.
     */
    public void onAckTimeout(final int length, final long sentNs, final long nowNs)
    {
        ackTimeouts++;
        final int sentMs = (int)(sentNs / MS_NS);
        if (consecutiveTimeouts > 0 && sentMs - lastTimeoutMs < 0 || length >= ackLengthLimit())
        {
            return;
        }

        if (consecutiveTimeouts == 0)
        {
            unackedSinceMs = sentMs;
            shortestTimeoutLength = (short)length;
        }
        else if (consecutiveTimeouts < MAX_TIMEOUTS)
        {
            shortestTimeoutLength = (short)Math.min(shortestTimeoutLength, length);
        }
        consecutiveTimeouts++;
        lastTimeoutMs = (int)(nowNs / MS_NS);
        if (isMulticastReachable && consecutiveTimeouts == MAX_MULTICAST_TIMEOUTS)
        {
            // The peer may be alive but no longer receiving multicast, so fall back to unicast.
            isMulticastReachable = false;
            consecutiveTimeouts = 0;
        }
    }

    /**
     * Records that this peer acknowledged a message packet of the given length. Even an ACK that arrives after its
     * timeout counts, because it proves that packets of that length reach the peer.
     */
    public void onPushAck(final int length)
    {
        consecutiveTimeouts = length >= shortestTimeoutLength ? 0 : (byte)Math.min(consecutiveTimeouts, MAX_TIMEOUTS);
    }

    void onPacket(final int length, final long nowNs)
    {
        packetsReceived++;
        bytesReceived += length;
        credit += length;
        if (unackedProbes() > 0)
        {
            // The peer is responding again after missing a probe. If it also failed to acknowledge messages, multicast
            // may not be reaching it. Use unicast until a new probe confirms that the peer receives multicast.
            isMulticastReachable &= consecutiveTimeouts == 0;
            consecutiveTimeouts = 0;
        }
        markSeen(nowNs);
    }

    boolean takeCredit(final int length)
    {
        final boolean isEnough = isVerified || credit >= length;
        credit -= isEnough ? length : 0;
        return isEnough;
    }

    public void onSent(final int length)
    {
        packetsSent++;
        bytesSent += length;
    }

    /** Writes this peer's statistics to a row of the status table. */
    public void writeStatus(final CounterTable table, final int row, final long nowNs, final long nowMs)
    {
        table.set(row, CounterDescriptor.PEER_ACK_EXPECTED, ackLengthLimit() == Integer.MAX_VALUE);
        table.set(row, CounterDescriptor.PEER_MULTICAST_REACHABLE, isMulticastReachable);
        table.set(row, CounterDescriptor.PEER_LAST_SEEN, nowMs - (nowNs - lastSeenNs()) / 1_000_000);
        table.set(row, CounterDescriptor.PEER_RTT, rttNs());
        table.set(row, CounterDescriptor.PEER_PACKETS_RECEIVED, packetsReceived);
        table.set(row, CounterDescriptor.PEER_BYTES_RECEIVED, bytesReceived);
        table.set(row, CounterDescriptor.PEER_PACKETS_SENT, packetsSent);
        table.set(row, CounterDescriptor.PEER_BYTES_SENT, bytesSent);
        table.set(row, CounterDescriptor.PEER_MESSAGES_RECEIVED, messagesReceived);
        table.set(row, CounterDescriptor.PEER_MESSAGES_NEW, messagesNew);
        table.set(row, CounterDescriptor.PEER_ACK_TIMEOUTS, ackTimeouts);
        table.set(row, CounterDescriptor.PEER_BACK_PRESSURE, backPressureCount);
        table.set(row, CounterDescriptor.PEER_PROBES_UNACKED, unackedProbes());
    }

    /** Returns true if discovery lists the peer's address or a probe was acknowledged from that address. */
    public boolean isVerified()
    {
        return isVerified;
    }

    /**
     * Returns the lowest recent RTT sample, or 0 if there is none. The sampling window varies between one and two
     * seconds.
     */
    public long rttNs()
    {
        return rttNs == 0 ? 0 : Math.min(rttNs, previousRttNs);
    }

    public void onRttSample(final long sampleNs, final long nowNs)
    {
        final int sample = (int)Math.max(1, Math.min(Integer.MAX_VALUE, sampleNs));
        if (rttNs == 0 || nowNs - rttPeriodStartNs >= RTT_PERIOD_NS)
        {
            previousRttNs = rttNs == 0 ? Integer.MAX_VALUE : rttNs;
            rttNs = sample;
            rttPeriodStartNs = nowNs;
        }
        else
        {
            rttNs = Math.min(rttNs, sample);
        }
    }

    public long lastSyncSentNs()
    {
        return lastSyncSentNs;
    }

    public void onSyncSent(final long nowNs)
    {
        lastSyncSentNs = nowNs;
    }

    /** Returns the deadline for acknowledging a push that has just arrived from this peer. */
    public long ackDueNs(final long nowNs, final long ackDelayNs)
    {
        return quickAcks > 0 ? nowNs : Math.max(nowNs, lastAckSentNs + ackDelayNs);
    }

    public void onAckSent(final long nowNs)
    {
        quickAcks = (byte)Math.max(0, quickAcks - 1);
        lastAckSentNs = nowNs;
    }

    /** Makes this node send its next {@code ackCount} ACKs to this peer immediately, instead of delaying them. */
    public void enterQuickAckMode(final int ackCount)
    {
        quickAcks = (byte)ackCount;
    }

    public int ackBatch()
    {
        return ackBatch;
    }

    public void assignAckBatch(final int slot)
    {
        ackBatch = (byte)slot;
    }

    public void releaseAckBatch()
    {
        ackBatch = NONE;
    }

    public int session()
    {
        return session;
    }

    public void assignSession(final int slot)
    {
        session = (byte)slot;
    }

    public void releaseSession()
    {
        session = NONE;
    }

    public int responseSlot()
    {
        return responseSlot;
    }

    public void assignResponseSlot(final int slot)
    {
        responseSlot = (byte)slot;
    }

    public void releaseResponseSlot()
    {
        responseSlot = NONE;
    }

    /** Returns the lower bound of the timeout for pull requests to this peer. Late responses raise the bound. */
    public long minRequestTimeoutNs()
    {
        return minRequestTimeoutNs;
    }

    public boolean isAwaitingResponse()
    {
        return requestedNs != 0;
    }

    public boolean isBackingOff(final long nowNs)
    {
        return retryAtNs - nowNs > 0;
    }

    public void onRequestSent(final long nowNs, final long ackTimeoutNs)
    {
        if (!isAwaitingResponse() || nowNs - requestedNs > MAX_LATE_TIMEOUTS * ackTimeoutNs)
        {
            requestedNs = nowNs;
        }
    }

    public void onTimelyResponse()
    {
        if (isAwaitingResponse())
        {
            requestedNs = 0;
            minRequestTimeoutNs -= minRequestTimeoutNs / TIMEOUT_DECAY_DIVISOR;
        }
    }

    public void onLateResponse(final long nowNs, final long ackTimeoutNs)
    {
        final long elapsedNs = nowNs - requestedNs;
        minRequestTimeoutNs = Math.max(minRequestTimeoutNs, Math.min(ackTimeoutNs, elapsedNs + elapsedNs / 2));
        requestedNs = 0;
    }

    public void onRequestCompleted()
    {
        requestedNs = 0;
    }

    /** Records that a pull request to this peer timed out, and returns the number of consecutive timeouts. */
    public int onRequestTimeout()
    {
        requestTimeouts += (byte)(requestTimeouts < Byte.MAX_VALUE ? 1 : 0);
        return requestTimeouts;
    }

    public void backOffUntil(final long deadlineNs)
    {
        retryAtNs = deadlineNs;
    }

    public void resetBackOff(final long nowNs)
    {
        requestTimeouts = 0;
        retryAtNs = nowNs;
    }

    public boolean isNew()
    {
        return isNew;
    }

    /**
     * Records whether the latest packet from this peer had the NEW flag. A node sets the flag until it has finished its
     * initial sync of the replicated table.
     */
    public void onNewFlag(final boolean isSet)
    {
        isNew = isSet;
    }

    public boolean isMulticastReachable()
    {
        return isMulticastReachable;
    }

    public void onMulticastProbeAck()
    {
        isMulticastReachable = true;
    }

    public PathMtu pathMtu()
    {
        return pathMtu;
    }

    public void startPathMtuDiscovery(final int interfaceLength, final long nowNs)
    {
        pathMtu = new PathMtu(interfaceLength, nowNs);
    }

    public void onMessages(final int receivedCount, final int newCount)
    {
        messagesReceived += receivedCount;
        messagesNew += newCount;
    }

    public void onBackPressure()
    {
        backPressureCount++;
    }

    int index()
    {
        return index;
    }

    void index(final int newIndex)
    {
        index = newIndex;
    }

    void moveTo(final int newAddress)
    {
        address = newAddress;
    }

    void addCredit(final int length)
    {
        credit += length;
    }

    long verificationNs()
    {
        return verificationNs;
    }

    void onVerificationProbe(final long nowNs)
    {
        verificationNs = nowNs;
    }

    void markVerified()
    {
        isVerified = true;
    }

    void markDeparted()
    {
        hasDeparted = true;
    }
}
