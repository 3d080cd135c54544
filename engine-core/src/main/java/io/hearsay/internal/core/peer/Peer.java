package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.congestion.NetworkPath;
import io.hearsay.internal.core.congestion.SentPackets;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterTable;
import io.hearsay.internal.core.failuredetection.Liveness;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.wire.RouteFlyweight;

/**
 * A remote node from which this node has received an authenticated packet. Stores the node's ID, address and RTT,
 * and the per-peer state of the push and pull protocols.
 */
public final class Peer extends Liveness<Peer>
{
    private static final long UNKNOWN_OFFSET = Long.MIN_VALUE;
    private static final int MAX_DRIFT_DIVISOR = 100;
    /** The value of {@link #responseSlot()} while no response is in progress. */
    public static final int NONE = -1;

    private static final int MAX_CONSECUTIVE_LOSSES = 2;
    private static final int MAX_TIMEOUT_DOUBLINGS = 16;

    private final long id;
    private final NetworkPath path;
    private final AckState acks = new AckState();
    private final HandoverState handover = new HandoverState();
    private final PeerProgress broadcastProgress = new PeerProgress();
    private final PeerProgress pointToPointProgress = new PeerProgress();
    private int address;

    /** The zone in the peer's member record, or null until that record is known. */
    private String zone;
    /** Index of this peer in the peer array of {@link KnownAddresses}. */
    private int index;
    /** True while the peer is in the {@link WaitingPeers}. */
    private boolean isWaiting;
    private long verificationNs;
    private boolean isVerified;
    private boolean hasDeparted;
    private boolean hasExited;
    private boolean isRemoved;
    private long streamLeaseEndNs;
    /** Anti-amplification limit: the number of bytes that may be sent to the peer while its address is unverified. */
    private long credit;

    private long lastSyncSentNs = Long.MIN_VALUE / 2;
    private long avoidedUntilNs;

    /**
     * The index of the slot that tracks this node's response to the peer's pull request, or {@link #NONE} if no
     * response is in progress.
     */
    private byte responseSlot = NONE;
    private InitialSync initialSync = InitialSync.UNOBSERVED;
    private boolean isResumed;
    /** The peer's wall clock minus this node's monotonic clock. It is too low by the one-way delay. */
    private long clockOffsetUs = UNKNOWN_OFFSET;
    private long lastSentAtUs;
    private long liveSinceNs;
    private long probeDelayNs;
    /** True if the peer receives the datagrams that this node sends to the multicast group. */
    private boolean isMulticastReachable;
    private int consecutiveLosses;
    /** The state of path MTU discovery for this peer. Null until a lost packet first triggers path MTU discovery. */
    private PathMtu pathMtu;

    /** The number of probe timeouts since the peer last received messages or advanced a cumulative ACK. */
    private int timeoutCount;
    private long statusSentNs;

    /** The total time for which publishing has waited for this peer. */
    private long limitingNs;

    /** The peer's initial sync of the replicated table, as far as its packets have shown it. */
    private enum InitialSync
    {
        UNOBSERVED, RUNNING, FINISHED
    }

    Peer(final long id, final int address, final SentPackets packets, final WaitingPeers waiting)
    {
        this.id = id;
        this.address = address;
        path = new NetworkPath(packets, () -> waiting.add(this));
    }

    boolean isWaiting()
    {
        return isWaiting;
    }

    void isWaiting(final boolean value)
    {
        isWaiting = value;
    }

    public NetworkPath path()
    {
        return path;
    }

    public AckState acks()
    {
        return acks;
    }

    public PeerProgress broadcastProgress()
    {
        return broadcastProgress;
    }

    public PeerProgress pointToPointProgress()
    {
        return pointToPointProgress;
    }

    public long id()
    {
        return id;
    }

    public long position()
    {
        return RouteFlyweight.position(id);
    }

    String zone()
    {
        return zone;
    }

    void zone(final String name)
    {
        zone = name;
    }

    public int address()
    {
        return address;
    }

    /**
     * Returns true if the peer has left the cluster or has acknowledged that this node is leaving. Such a peer never
     * becomes live again.
     */
    public boolean hasDeparted()
    {
        return hasDeparted;
    }

    /** Returns true if the peer has failed because its process has ended. */
    public boolean hasExited()
    {
        return hasExited;
    }

    void hasExited(final boolean value)
    {
        hasExited = value;
    }

    /** Returns true if the peer has departed, has exited or has been removed. Otherwise it may still be running. */
    public boolean isGone()
    {
        return hasDeparted || hasExited || isRemoved;
    }

    /**
     * Returns true if the peer is no longer in the peer table. Its address handle may then be invalid or belong to
     * another node, so a component that keeps a peer across duty cycles must check this before it sends to the peer.
     * A removed peer is never live.
     */
    public boolean isRemoved()
    {
        return isRemoved;
    }

    /**
     * Returns the time at which an ACK is overdue. The timeout doubles with each consecutive expiry, up to a maximum.
     *
     * @param sinceNs the time since which the ACK has been awaited.
     */
    public long overdueNs(final long sinceNs, final long timeoutNs, final long maxNs)
    {
        return Math.max(sinceNs, statusSentNs) + Math.max(timeoutNs, Math.min(maxNs, timeoutNs << timeoutCount));
    }

    /** Records an expired probe timeout. */
    public void onAckTimeout(final long nowNs)
    {
        statusSentNs = nowNs;
        timeoutCount = Math.min(MAX_TIMEOUT_DOUBLINGS, timeoutCount + 1);
    }

    /** Ends the backoff of the probe timeout. */
    public void resetAckTimeout()
    {
        timeoutCount = 0;
    }

    /** Records whether the packets that an ACK covers have all been lost. If that repeats, multicast is suspended. */
    public void onPushesResolved(final boolean areAllLost)
    {
        consecutiveLosses = areAllLost ? Math.min(MAX_CONSECUTIVE_LOSSES, consecutiveLosses + 1) : 0;
        if (consecutiveLosses == MAX_CONSECUTIVE_LOSSES && isMulticastReachable)
        {
            isMulticastReachable = false;
            consecutiveLosses = 0;
        }
    }

    /**
     * Returns true if the peer acknowledges syncs but misses pushes regardless of congestion, as on a path that drops
     * long datagrams.
     */
    public boolean isLosingPushes()
    {
        return consecutiveLosses == MAX_CONSECUTIVE_LOSSES || isBelowMinimumMtu();
    }

    /**
     * Returns true if a broadcast may be pushed to this peer now. A peer that is behind gets its pull responses first,
     * so that its link carries the stream in order.
     */
    public boolean acceptsBroadcast(final long nowNs)
    {
        return path.canPush(nowNs) &&
            (broadcastProgress.isBehind() ? responseSlot == NONE : !path.isResponseNext(nowNs));
    }

    /** Returns true if routes have recently omitted this peer, which makes it a poor relay or source for a repair. */
    public boolean isAvoided(final long nowNs)
    {
        return nowNs < avoidedUntilNs;
    }

    /**
     * Returns true if this peer is worth asking for a message that its publisher could supply. A request that gets no
     * response delays the message by the timeout of its path, which stays long for a while after congestion.
     */
    public boolean respondsPromptly(final long nowNs)
    {
        return !MemberState.of(this, nowNs).isSilent() && !isAvoided(nowNs) &&
            path.rtt().timeoutNs() < ProtocolParameters.ACK_TIMEOUT_NS;
    }

    /** Extends the time for which this peer is avoided, up to a limit. */
    public void avoid(final long extensionNs, final long limitNs, final long nowNs)
    {
        avoidedUntilNs = Math.min(Math.max(avoidedUntilNs, nowNs) + extensionNs, nowNs + limitNs);
    }

    /** Returns true if the path MTU is too low for some messages. */
    public boolean isBelowMinimumMtu()
    {
        return pathMtu != null && pathMtu.isBelowMinimum();
    }

    /** Adds to the time for which publishing has waited for this peer. */
    public void onLimiting(final long durationNs)
    {
        limitingNs += durationNs;
    }

    void onPacket(final int length, final long nowNs)
    {
        credit += length;
        markSeen(nowNs);
    }

    boolean takeCredit(final int length)
    {
        final boolean isEnough = isVerified || credit >= length;
        credit -= isEnough ? length : 0;
        return isEnough;
    }

    /** Writes this peer's statistics to a row of the status table. */
    public void writeStatus(final CounterTable table, final int row)
    {
        table.set(row, CounterDescriptor.PEER_MULTICAST_REACHABLE, isMulticastReachable);
        table.set(row, CounterDescriptor.PEER_RTT, rttNs());
        table.set(row, CounterDescriptor.PEER_LIMITING_TIME, limitingNs);
        table.set(row, CounterDescriptor.PEER_RECEIVE_WINDOW, path.pushWindow());
        table.set(row, CounterDescriptor.PEER_CONGESTION_WINDOW, path.congestionWindow());
    }

    /** Returns true if discovery lists the peer's address or a probe was acknowledged from that address. */
    public boolean isVerified()
    {
        return isVerified;
    }

    /** Returns the lowest recent RTT sample, or 0 if there is none. */
    public long rttNs()
    {
        return path.rtt().hasSample() ? path.rtt().minNs() : 0;
    }

    /** Returns the time that the latest acknowledged probe took. Unlike an RTT sample, it is never limited. */
    public long probeDelayNs()
    {
        return probeDelayNs;
    }

    void probeDelayNs(final long delayNs)
    {
        probeDelayNs = delayNs;
    }

    public long lastSyncSentNs()
    {
        return lastSyncSentNs;
    }

    public void onSyncSent(final long nowNs)
    {
        lastSyncSentNs = nowNs;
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

    /**
     * Returns true if this node's view of the peer's broadcast stream is current. Otherwise, the peer may have
     * published and confirmed messages that this node does not know.
     */
    public boolean hasStreamLease(final long nowNs)
    {
        return nowNs < streamLeaseEndNs;
    }

    /** Returns true if a lease has been granted, and has ended. */
    public boolean hasExpiredStreamLease(final long nowNs)
    {
        return streamLeaseEndNs != 0 && !hasStreamLease(nowNs);
    }

    public void extendStreamLease(final long endNs)
    {
        streamLeaseEndNs = Math.max(streamLeaseEndNs, endNs);
    }

    public boolean isNew()
    {
        return initialSync == InitialSync.RUNNING;
    }

    /** Returns true if this node had contact with the peer during the peer's initial sync. */
    public boolean hasBeenNew()
    {
        return initialSync != InitialSync.UNOBSERVED;
    }

    /** Returns true if the peer's latest ACK was sent during its initial sync after resuming from a journal. */
    public boolean isResumed()
    {
        return isResumed;
    }

    public void isResumed(final boolean value)
    {
        isResumed = value;
    }

    public HandoverState handover()
    {
        return handover;
    }

    /** Returns the time at which the failure detector last declared the peer live. */
    public long liveSinceNs()
    {
        return liveSinceNs;
    }

    public void onLive(final long nowNs)
    {
        liveSinceNs = nowNs;
    }

    /**
     * Records whether the latest packet from this peer had the NEW flag. A node sets the flag until it has finished its
     * initial sync of the replicated table.
     */
    public void onNewFlag(final boolean isSet)
    {
        if (isSet != isNew())
        {
            initialSync = isSet ? InitialSync.RUNNING : InitialSync.FINISHED;
        }
    }

    /**
     * Updates the estimate of the peer's clock with the timestamp of a packet. The packet with the least delay gives
     * the best estimate, so the estimate falls only slowly, to follow a clock that drifts or is set back slightly. A
     * peer whose clock jumps by more than a second changes its ID.
     */
    public void onTimestamp(final long sentAtUs, final long nowNs)
    {
        final long offsetUs = sentAtUs - nowNs / 1_000;
        final long driftUs = Math.max(0, sentAtUs - lastSentAtUs) / MAX_DRIFT_DIVISOR;
        clockOffsetUs = hasTimestamp() ? Math.max(offsetUs, clockOffsetUs - driftUs) : offsetUs;
        lastSentAtUs = sentAtUs;
    }

    /** Returns true once {@link #onTimestamp} has been called. */
    public boolean hasTimestamp()
    {
        return clockOffsetUs != UNKNOWN_OFFSET;
    }

    /** Returns the time that the peer's wall clock shows at a time of this node's monotonic clock. */
    public long clockUs(final long nowNs)
    {
        return nowNs / 1_000 + clockOffsetUs;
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

    void markRemoved()
    {
        isRemoved = true;
    }

    void markDeparted()
    {
        hasDeparted = true;
    }
}
