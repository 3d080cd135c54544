package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterTable;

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
    int address;
    /** In {@link KnownAddresses}. */
    int index;
    long lastSeenNs;
    byte unansweredProbes;
    /** How long this node waited for answers to these probes. */
    int unansweredUs;
    long probedNs;
    long verificationNs;
    boolean isVerified;
    boolean hasDeparted;
    /** Bytes that may be sent to its address while that is not verified. */
    long credit;
    PeerList list;
    Peer previous;
    Peer next;

    // pushes left unanswered in a row; packed, as there may be many peers
    private byte unansweredPushes;
    private short shortestUnanswered;
    private int unansweredSinceMs;
    private int unansweredMs;
    private int roundTripNs;
    private int previousRoundTripNs = Integer.MAX_VALUE;
    private long roundTripPeriodNs;

    /** When a sync was last sent to this peer. */
    public long lastSyncSentNs = Long.MIN_VALUE / 2;
    /** When an acknowledgement was last sent to this peer. */
    public long lastAckSentNs = Long.MIN_VALUE / 2;
    /** Number of answers to this peer's pushes that are not to be delayed. */
    public byte promptAcks;
    /** Batch that collects acknowledgements for this peer. */
    public byte ackBatch = NONE;
    /** Pull session that waits for this peer. */
    public byte session = NONE;
    /** When this peer got the first request that it has not answered since; 0 if there is none. */
    public long askedNs;
    /** Requests left unanswered in a row. */
    public byte unansweredRequests;
    /** When this peer may be asked again for messages that it did not send. */
    public long askAgainNs;
    /** Least time that this peer gets for a response, since it once took that long. */
    public long patienceNs;
    /** Place of the answer that is being sent to this peer. */
    public byte answer = NONE;
    /** Whether this peer's table may lack values. */
    public boolean isNew;
    /** Whether this peer receives what goes to the multicast group. */
    public boolean isMulticastReachable;
    /** Length that the path to this peer carries; null until a long datagram seems to be lost. */
    public PathMtu path;

    /** Messages in packets from this peer. */
    public long messagesReceived;
    /** Messages accepted from this peer. */
    public long messagesNew;
    /** Acknowledgements that said <i>no room</i>. */
    public long noRoomCount;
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
        return lastSeenNs;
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
        lastSeenNs = nowNs;
        if (unansweredProbes > 0)
        {
            // it was gone and starts afresh; whether it still hears the group has to be seen
            isMulticastReachable &= unansweredPushes == 0;
            unansweredPushes = 0;
            unansweredProbes = 0;
            unansweredUs = 0;
        }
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
        table.set(row, CounterDescriptor.PEER_LAST_SEEN, nowMs - (nowNs - lastSeenNs) / 1_000_000);
        table.set(row, CounterDescriptor.PEER_RTT, roundTripNs());
        table.set(row, CounterDescriptor.PEER_PACKETS_RECEIVED, packetsReceived);
        table.set(row, CounterDescriptor.PEER_BYTES_RECEIVED, bytesReceived);
        table.set(row, CounterDescriptor.PEER_PACKETS_SENT, packetsSent);
        table.set(row, CounterDescriptor.PEER_BYTES_SENT, bytesSent);
        table.set(row, CounterDescriptor.PEER_MESSAGES_RECEIVED, messagesReceived);
        table.set(row, CounterDescriptor.PEER_MESSAGES_NEW, messagesNew);
        table.set(row, CounterDescriptor.PEER_ACK_TIMEOUTS, pushesUnanswered);
        table.set(row, CounterDescriptor.PEER_BACK_PRESSURE, noRoomCount);
        table.set(row, CounterDescriptor.PEER_PROBES_UNACKED, unansweredProbes);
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
}
