package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.failuredetection.Liveness;

/**
 * A remote node from which this node has received an authenticated packet. Stores the node's ID, address, RTT and
 * traffic statistics, and the per-peer state of the push and pull protocols.
 */
public final class Peer
{
    /** The slot index of a peer that has no pending ACK batch, pull request or pull response. */
    public static final int NONE = -1;

    private static final long ROUND_TRIP_PERIOD_NS = 1_000_000_000L;
    private static final long MS_NS = 1_000_000L;
    private static final int MAX_UNANSWERED = 3;
    private static final int MAX_GROUP_UNANSWERED = 2;

    private final long id;
    private final byte bit;
    private final Liveness<Peer> liveness = new Liveness<>(this);
    private final RequestTimer requestTimer = new RequestTimer();
    private int address;
    /** Index of this peer in the peer array of {@link KnownAddresses}. */
    private int index;
    private long verificationNs;
    private boolean isVerified;
    private boolean hasDeparted;
    /** Anti-amplification limit: the number of bytes that may be sent to the peer while its address is unverified. */
    private long credit;

    // These fields track consecutive ACK timeouts. They use narrow types to save memory in large clusters.
    private byte unansweredPushes;
    private short shortestUnanswered;
    private int unansweredSinceMs;
    private int unansweredMs;
    private int roundTripNs;
    private int previousRoundTripNs = Integer.MAX_VALUE;
    private long roundTripPeriodNs;

    private long lastSyncSentNs = Long.MIN_VALUE / 2;
    private long lastAckSentNs = Long.MIN_VALUE / 2;
    /** Number of upcoming ACKs to this peer that are sent without the usual delay. */
    private byte promptAcks;
    /** Index of the batch that collects delayed ACKs for this peer, or {@link #NONE}. */
    private byte ackBatch = NONE;
    /** Index of the pull request that is waiting for this peer's response, or {@link #NONE}. */
    private byte session = NONE;
    /** Index of the pull response that is being sent to this peer, or {@link #NONE}. */
    private byte answer = NONE;
    /** True if the peer has not yet finished its initial sync of the replicated table. */
    private boolean isNew;
    /** True if the peer receives the datagrams that this node sends to the multicast group. */
    private boolean isMulticastReachable;
    /** The state of path MTU discovery, or null until packet loss has triggered the first search. */
    private PathMtu path;

    /** Number of messages received from this peer, including duplicates. */
    private long messagesReceived;
    /** Number of messages from this peer that were accepted as new. */
    private long messagesNew;
    /** Number of ACKs from this peer that signaled back pressure. */
    private long noRoomCount;
    private long packetsReceived;
    private long bytesReceived;
    private long packetsSent;
    private long bytesSent;
    private long pushesUnanswered;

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

    /** Returns this peer's position in 64-bit peer sets. With more than 64 peers, some peers share a position. */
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
     * Returns the push length at or above which no ACK is expected from this peer. The limit is set after three
     * consecutive ACK timeouts, and drops to 0 after three more timeouts of shorter pushes.
     */
    public int askedLength()
    {
        return unansweredPushes < MAX_UNANSWERED ? Integer.MAX_VALUE :
            unansweredPushes < 2 * MAX_UNANSWERED ? shortestUnanswered : 0;
    }

    /**
     * Returns the push length at or above which the retransmit buffer stops waiting for this peer. The limit of
     * {@link #askedLength()} applies only after <code>timeoutNs</code> without an ACK, so that a short pause is not
     * treated as a failure.
     */
    public int awaitedLength(final long nowNs, final long timeoutNs)
    {
        final long unansweredForNs = ((int)(nowNs / MS_NS) - unansweredSinceMs) * MS_NS;
        return unansweredForNs < timeoutNs ? Integer.MAX_VALUE : askedLength();
    }

    public long lastSeenNs()
    {
        return liveness.lastSeenNs();
    }

    /**
     * Records that a push to this peer was not acknowledged in time. The length is tracked because a path may drop only
     * long datagrams. Pushes that were in flight together count as one timeout.
     */
    public void onAckTimeout(final int length, final long sentNs, final long nowNs)
    {
        pushesUnanswered++;
        final int sentMs = (int)(sentNs / MS_NS);
        if (unansweredPushes > 0 && sentMs - unansweredMs < 0 || length >= askedLength())
        {
            return;
        }

        if (unansweredPushes == 0)
        {
            unansweredSinceMs = sentMs;
            shortestUnanswered = (short)length;
        }
        else if (unansweredPushes < MAX_UNANSWERED)
        {
            shortestUnanswered = (short)Math.min(shortestUnanswered, length);
        }
        unansweredPushes++;
        unansweredMs = (int)(nowNs / MS_NS);
        if (isMulticastReachable && unansweredPushes == MAX_GROUP_UNANSWERED)
        {
            isMulticastReachable = false; // Multicast may have failed rather than the peer, so fall back to unicast.
            unansweredPushes = 0;
        }
    }

    /** Records a timely or late ACK for a push. Other packets do not show that the path delivers pushes. */
    public void onPushAck(final int length)
    {
        unansweredPushes = length >= shortestUnanswered ? 0 : (byte)Math.min(unansweredPushes, MAX_UNANSWERED);
    }

    void onHeard(final int length, final long nowNs)
    {
        packetsReceived++;
        bytesReceived += length;
        credit += length;
        if (liveness.unackedProbes() > 0)
        {
            // The peer is back after a silence. If it missed pushes, multicast reachability must be probed again.
            isMulticastReachable &= unansweredPushes == 0;
            unansweredPushes = 0;
        }
        liveness.onPacket(nowNs);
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
    public void show(final CounterTable table, final int row, final long nowNs, final long nowMs)
    {
        table.set(row, CounterDescriptor.PEER_ACK_EXPECTED, askedLength() == Integer.MAX_VALUE);
        table.set(row, CounterDescriptor.PEER_MULTICAST_REACHABLE, isMulticastReachable);
        table.set(row, CounterDescriptor.PEER_LAST_SEEN, nowMs - (nowNs - lastSeenNs()) / 1_000_000);
        table.set(row, CounterDescriptor.PEER_RTT, roundTripNs());
        table.set(row, CounterDescriptor.PEER_PACKETS_RECEIVED, packetsReceived);
        table.set(row, CounterDescriptor.PEER_BYTES_RECEIVED, bytesReceived);
        table.set(row, CounterDescriptor.PEER_PACKETS_SENT, packetsSent);
        table.set(row, CounterDescriptor.PEER_BYTES_SENT, bytesSent);
        table.set(row, CounterDescriptor.PEER_MESSAGES_RECEIVED, messagesReceived);
        table.set(row, CounterDescriptor.PEER_MESSAGES_NEW, messagesNew);
        table.set(row, CounterDescriptor.PEER_ACK_TIMEOUTS, pushesUnanswered);
        table.set(row, CounterDescriptor.PEER_BACK_PRESSURE, noRoomCount);
        table.set(row, CounterDescriptor.PEER_PROBES_UNACKED, liveness.unackedProbes());
    }

    /** Returns true if discovery lists the peer's address or a probe was acknowledged from that address. */
    public boolean isVerified()
    {
        return isVerified;
    }

    /** Returns the minimum RTT of the last one to two seconds, or 0 if there is no sample. */
    public long roundTripNs()
    {
        return roundTripNs == 0 ? 0 : Math.min(roundTripNs, previousRoundTripNs);
    }

    public void onRoundTrip(final long sampleNs, final long nowNs)
    {
        final int sample = (int)Math.max(1, Math.min(Integer.MAX_VALUE, sampleNs));
        if (roundTripNs == 0 || nowNs - roundTripPeriodNs >= ROUND_TRIP_PERIOD_NS)
        {
            previousRoundTripNs = roundTripNs == 0 ? Integer.MAX_VALUE : roundTripNs;
            roundTripNs = sample;
            roundTripPeriodNs = nowNs;
        }
        else
        {
            roundTripNs = Math.min(roundTripNs, sample);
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

    /** Returns the time at which a push that arrives from this peer now should be acknowledged. */
    public long ackDueNs(final long nowNs, final long ackDelayNs)
    {
        return promptAcks > 0 ? nowNs : Math.max(nowNs, lastAckSentNs + ackDelayNs);
    }

    public void onAckSent(final long nowNs)
    {
        promptAcks = (byte)Math.max(0, promptAcks - 1);
        lastAckSentNs = nowNs;
    }

    /** Disables the ACK delay for the given number of ACKs to this peer. */
    public void enterQuickAckMode(final int ackCount)
    {
        promptAcks = (byte)ackCount;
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

    public int answer()
    {
        return answer;
    }

    public void assignResponseSlot(final int slot)
    {
        answer = (byte)slot;
    }

    public void releaseResponseSlot()
    {
        answer = NONE;
    }

    public RequestTimer requestTimer()
    {
        return requestTimer;
    }

    public boolean isNew()
    {
        return isNew;
    }

    /** Records whether the latest packet from this peer had the NEW flag, which marks an incomplete table. */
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

    public PathMtu path()
    {
        return path;
    }

    public void startPathMtuDiscovery(final int interfaceLength, final long nowNs)
    {
        path = new PathMtu(interfaceLength, nowNs);
    }

    public void onMessages(final int receivedCount, final int newCount)
    {
        messagesReceived += receivedCount;
        messagesNew += newCount;
    }

    public void onBackPressure()
    {
        noRoomCount++;
    }

    Liveness<Peer> liveness()
    {
        return liveness;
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
