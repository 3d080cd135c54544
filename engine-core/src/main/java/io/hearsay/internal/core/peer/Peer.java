package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.failuredetection.Liveness;

/**
 * A node that was heard from: its id, its address, how it answers, and the marks of the activities that deal with it.
 */
public final class Peer
{
    /** No batch, session or answer. */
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
    /** In {@link KnownAddresses}. */
    private int index;
    private long verificationNs;
    private boolean isVerified;
    private boolean hasDeparted;
    /** Bytes that may be sent to its address while that is not verified. */
    private long credit;

    // pushes left unanswered in a row; packed, as there may be many peers
    private byte unansweredPushes;
    private short shortestUnanswered;
    private int unansweredSinceMs;
    private int unansweredMs;
    private int roundTripNs;
    private int previousRoundTripNs = Integer.MAX_VALUE;
    private long roundTripPeriodNs;

    /** When a sync was last sent to this peer. */
    private long lastSyncSentNs = Long.MIN_VALUE / 2;
    /** When an acknowledgement was last sent to this peer. */
    private long lastAckSentNs = Long.MIN_VALUE / 2;
    /** Number of answers to this peer's pushes that are not to be delayed. */
    private byte promptAcks;
    /** Batch that collects acknowledgements for this peer. */
    private byte ackBatch = NONE;
    /** Pull session that waits for this peer. */
    private byte session = NONE;
    /** Place of the answer that is being sent to this peer. */
    private byte answer = NONE;
    /** Whether this peer's table may lack values. */
    private boolean isNew;
    /** Whether this peer receives what goes to the multicast group. */
    private boolean isMulticastReachable;
    /** Length that the path to this peer carries; null until a long datagram seems to be lost. */
    private PathMtu path;

    /** Messages in packets from this peer. */
    private long messagesReceived;
    /** Messages accepted from this peer. */
    private long messagesNew;
    /** Acknowledgements that said <i>no room</i>. */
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

    /** Node id. */
    public long id()
    {
        return id;
    }

    public int address()
    {
        return address;
    }

    /** Bit of this peer in sets of 64, shared if there are more peers. */
    public int bit()
    {
        return bit;
    }

    /** Whether this peer left, or knows that this node did. It is not live, whatever still arrives from it. */
    public boolean hasDeparted()
    {
        return hasDeparted;
    }

    /**
     * Length from which on this peer is not asked to acknowledge pushes, since it left three such pushes in a row
     * unanswered; 0 if it is asked for none.
     */
    public int askedLength()
    {
        return unansweredPushes < MAX_UNANSWERED ? Integer.MAX_VALUE :
            unansweredPushes < 2 * MAX_UNANSWERED ? shortestUnanswered : 0;
    }

    /**
     * Length of pushes from which on no message is held for this peer. Like {@link #askedLength()}, but only once
     * pushes were unanswered for some time: a pause of a few milliseconds must not look like a death.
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
     * A push was not acknowledged in time. A path may carry short datagrams and drop long ones, so lengths count.
     * Pushes that were under way at the same time count as one: timeouts matter, not the datagrams of a burst.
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
            isMulticastReachable = false; // it may be the group that is silent: ask the peer by itself
            unansweredPushes = 0;
        }
    }

    /** A push was acknowledged, in time or late. No other packet shows that pushes arrive. */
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
            // it was gone and starts afresh; whether it still hears the group has to be seen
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

    /** Write this peer's row of the status table. */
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

    /** Whether discovery names this peer's address, or a probe was acknowledged from there. */
    public boolean isVerified()
    {
        return isVerified;
    }

    /** Smallest round trip of the last one to two seconds; 0 without a sample. */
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
