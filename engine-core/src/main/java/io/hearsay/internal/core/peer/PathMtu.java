package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.wire.PacketFlyweight;

/**
 * The state of path MTU discovery for one peer, based on RFC 8899. All lengths are UDP payload lengths.
 * <p>
 * A length is tested with a probe padded to that length. If no ACK arrives promptly, a small control probe checks that
 * the peer is reachable. If only the control probe is acknowledged, the padded probe counts as lost. Three lost probes
 * mean that the tested length exceeds the path MTU.
 * <p>
 * Discovery first checks the previous MTU estimate: a probe one byte longer should be lost, and a probe of exactly that
 * length should arrive. If the MTU has changed, a binary search finds the new value.
 * <p>
 * The protocol requires a minimum MTU. If the search ends below this minimum, more probes of the minimum length are
 * sent to rule out random packet loss.
 */
public final class PathMtu
{
    /** The UDP payload that every path supports: 576 bytes (RFC 1122 §3.3.2) minus the longest IP and UDP headers. */
    public static final int MIN_LENGTH = 508;

    /** Returned by {@link #next()} instead of a probe length when the path MTU has been determined. */
    public static final int FOUND = 0;

    private static final int MAX_MISSES = 3;

    /**
     * Number of lost probes after which a path's MTU is considered to be below the protocol's required minimum. The
     * number is high because a full queue also drops most long probes, while it admits the short control probes.
     */
    private static final int MAX_BASE_MISSES = 32;
    private static final long NOT_SENT = -1;

    private final int max;
    private int length;
    private int longestAcked;
    private int shortestLost;
    private boolean isBelowMinimum;
    private boolean isReported;
    private boolean isBaseProbed;
    private boolean isSearching;

    private int probed;
    private int misses;
    private long firstNumber;
    private long probeNumber;
    private long controlNumber;
    private long probedNs;
    private Outcome outcome = Outcome.PENDING;

    /** The outcome of the latest padded probe. */
    private enum Outcome
    {
        PENDING,

        /** Only the control probe has been acknowledged so far. */
        MISSED,

        ACKED
    }

    /**
     * Starts path MTU discovery for a peer.
     *
     * @param interfaceLength the longest UDP payload that the local interface can send, which is the initial estimate
     *     of the path MTU. Must exceed {@link #MIN_LENGTH}.
     */
    public PathMtu(final int interfaceLength, final long nowNs)
    {
        max = interfaceLength;
        length = interfaceLength;
        begin(nowNs);
    }

    /** Returns the current estimate of the path MTU, as a UDP payload length. */
    public int length()
    {
        return length;
    }

    /** Returns true if the path MTU is smaller than the MTU of the local interface. */
    public boolean isReduced()
    {
        return length < max;
    }

    /**
     * Returns true if the path does not carry the protocol's minimum. The estimate alone does not show that, because
     * congestion can also lower it until the search has ended.
     */
    boolean isBelowMinimum()
    {
        return isBelowMinimum;
    }

    public boolean isSearching()
    {
        return isSearching;
    }

    /**
     * Returns true if the path MTU was found to be below the protocol's required minimum. Returns true only once, so
     * that the caller logs the problem only once.
     */
    public boolean pollBelowMinimum()
    {
        final boolean shouldReport = isBelowMinimum && !isReported;
        isReported |= isBelowMinimum;
        return shouldReport;
    }

    /** Starts a new search for the path MTU. */
    public void begin(final long nowNs)
    {
        longestAcked = MIN_LENGTH;
        shortestLost = max + 1;
        isBaseProbed = max <= PacketFlyweight.BASE_PACKET_LENGTH;
        isSearching = true;
        firstNumber = NOT_SENT;
        onProbed(0, NOT_SENT, nowNs);
        misses = 0;
    }

    /**
     * Returns the time since the last path MTU probe was sent. Before the first probe, returns the time since path MTU
     * discovery started.
     */
    public long ageNs(final long nowNs)
    {
        return nowNs - probedNs;
    }

    /** Returns true if the next path MTU probe can be sent, because the outcome of any previous probe is known. */
    public boolean isReady()
    {
        return probed == 0 || outcome != Outcome.PENDING;
    }

    /**
     * Returns true if no control probe has been sent since the last path MTU probe. A control probe is a small packet
     * that distinguishes an oversized MTU probe from an unreachable peer.
     */
    public boolean isControlDue()
    {
        return controlNumber == NOT_SENT;
    }

    public void onControl(final long packetNumber)
    {
        controlNumber = packetNumber;
    }

    /**
     * Updates the path MTU estimate with the outcome of the last probe. Returns the datagram length to probe next, or
     * {@link #FOUND} if the path MTU has been determined.
     */
    public int next()
    {
        if (outcome == Outcome.ACKED)
        {
            onResult(true);
        }
        else if (outcome == Outcome.MISSED && ++misses >= (isLengthFound() ? MAX_BASE_MISSES : MAX_MISSES))
        {
            onResult(false);
        }
        outcome = Outcome.PENDING;

        probed = choose();
        isSearching = probed != FOUND;
        return probed;
    }

    public void onProbed(final int probeLength, final long packetNumber, final long nowNs)
    {
        probed = probeLength;
        if (firstNumber == NOT_SENT)
        {
            firstNumber = packetNumber;
        }
        probeNumber = packetNumber;
        controlNumber = NOT_SENT;
        probedNs = nowNs;
        outcome = Outcome.PENDING;
    }

    /** Handles a probe ACK. Returns false if the probe does not belong to the current path MTU search. */
    public boolean onAck(final long packetNumber)
    {
        final long lastNumber = Math.max(probeNumber, controlNumber);
        if (firstNumber == NOT_SENT || packetNumber < firstNumber || packetNumber > lastNumber)
        {
            return false;
        }

        if (packetNumber == probeNumber)
        {
            outcome = Outcome.ACKED;
        }
        else if (packetNumber == controlNumber && outcome == Outcome.PENDING)
        {
            outcome = Outcome.MISSED;
        }
        return true;
    }

    private int choose()
    {
        if (isLengthFound())
        {
            return length < PacketFlyweight.BASE_PACKET_LENGTH && !isBaseProbed ?
                PacketFlyweight.BASE_PACKET_LENGTH : FOUND;
        }
        if (shortestLost > max)
        {
            return longestAcked > MIN_LENGTH ? max : Math.min(length + 1, max);
        }
        return longestAcked == MIN_LENGTH && shortestLost == length + 1 ? length : longestAcked + shortestLost >>> 1;
    }

    private void onResult(final boolean isDelivered)
    {
        misses = 0;
        if (isLengthFound())
        {
            isBaseProbed = true;
            isBelowMinimum = !isDelivered;
            if (isDelivered)
            {
                length = probed;
            }
        }
        else if (isDelivered)
        {
            longestAcked = probed;
            length = Math.max(length, longestAcked);
            isBelowMinimum &= length < PacketFlyweight.BASE_PACKET_LENGTH;
        }
        else
        {
            shortestLost = probed;
            if (shortestLost <= length)
            {
                length = longestAcked;
            }
        }
    }

    private boolean isLengthFound()
    {
        return shortestLost - longestAcked <= 1;
    }
}
