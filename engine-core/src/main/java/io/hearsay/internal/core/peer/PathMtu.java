package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.wire.PacketFlyweight;

/**
 * Longest datagram that reaches a peer in one piece, found by probes as in RFC 8899. A probe that is not answered at
 * once is followed by an ordinary one, the control. If only the control is answered, the first one was lost; three
 * losses mean that the path does not carry that length.
 * <p>
 * A search first tries one byte more than the last result, then that result, then bisects the rest. If the path seems
 * to carry less than every path has to, that length is tried again, and more often.
 */
public final class PathMtu
{
    /** Every path carries 576 bytes of IP (RFC 1122 §3.3.2), which is this much beside the longest headers. */
    public static final int MIN_LENGTH = 508;

    /** Result of {@link #next()} if no probe is left. */
    public static final int FOUND = 0;

    private static final int MAX_MISSES = 3;

    /** More than for other lengths, since the result is reported as an error. */
    private static final int MAX_BASE_MISSES = 12;
    private static final long NOT_SENT = -1;

    private final int max;
    private int length;
    private int carried;
    private int refused;
    private boolean isTooThin;
    private boolean isTold;
    private boolean isBaseProbed;
    private boolean isSearching;

    private int probed;
    private int misses;
    private long firstNumber;
    private long probeNumber;
    private long controlNumber;
    private long probedNs;
    private boolean isAnswered;
    private boolean isControlAnswered;

    /** Begin with the longest datagram that leaves the interface in one piece, more than {@link #MIN_LENGTH}. */
    public PathMtu(final int interfaceLength, final long nowNs)
    {
        max = interfaceLength;
        length = interfaceLength;
        begin(nowNs);
    }

    /** Longest datagram that arrives in one piece, as far as is known. */
    public int length()
    {
        return length;
    }

    /** Whether the path carries less than the interface. */
    public boolean isThin()
    {
        return length < max;
    }

    public boolean isSearching()
    {
        return isSearching;
    }

    /** Whether the path turned out to carry less than every path has to. True only once. */
    public boolean isNewlyTooThin()
    {
        final boolean isNews = isTooThin && !isTold;
        isTold |= isTooThin;
        return isNews;
    }

    /** Begin a new search. */
    public void begin(final long nowNs)
    {
        carried = MIN_LENGTH;
        refused = max + 1;
        isBaseProbed = max <= PacketFlyweight.BASE_PACKET_LENGTH;
        isSearching = true;
        firstNumber = NOT_SENT;
        onProbed(0, NOT_SENT, nowNs);
        misses = 0;
    }

    /** Time since the last probe, or since the search began. */
    public long ageNs(final long nowNs)
    {
        return nowNs - probedNs;
    }

    /** Whether the last probe was answered or lost, or none was sent. */
    public boolean isReady()
    {
        return probed == 0 || isAnswered || isControlAnswered;
    }

    /** Whether no control followed the last probe yet. */
    public boolean isControlDue()
    {
        return controlNumber == NOT_SENT;
    }

    public void onControl(final long packetNumber)
    {
        controlNumber = packetNumber;
    }

    /** Evaluate the last probe and return the length of the next one, or {@link #FOUND}. */
    public int next()
    {
        if (isAnswered)
        {
            onResult(true);
        }
        else if (isControlAnswered && ++misses >= (isLengthFound() ? MAX_BASE_MISSES : MAX_MISSES))
        {
            onResult(false);
        }
        isAnswered = false;
        isControlAnswered = false;

        probed = choose();
        isSearching = probed != FOUND;
        return probed;
    }

    public void onProbed(final int probeLength, final long packetNumber, final long nowNs)
    {
        probed = probeLength;
        firstNumber = firstNumber == NOT_SENT ? packetNumber : firstNumber;
        probeNumber = packetNumber;
        controlNumber = NOT_SENT;
        probedNs = nowNs;
        isAnswered = false;
        isControlAnswered = false;
    }

    /**
     * The peer answered a probe.
     *
     * @return false if it does not belong to this search.
     */
    public boolean onAnswer(final long packetNumber)
    {
        final long lastNumber = Math.max(probeNumber, controlNumber);
        if (firstNumber == NOT_SENT || packetNumber < firstNumber || packetNumber > lastNumber)
        {
            return false;
        }

        isAnswered |= packetNumber == probeNumber;
        isControlAnswered |= packetNumber == controlNumber;
        return true;
    }

    private int choose()
    {
        if (isLengthFound())
        {
            return length < PacketFlyweight.BASE_PACKET_LENGTH && !isBaseProbed ?
                PacketFlyweight.BASE_PACKET_LENGTH : FOUND;
        }
        if (refused > max)
        {
            return carried > MIN_LENGTH ? max : Math.min(length + 1, max);
        }
        return carried == MIN_LENGTH && refused == length + 1 ? length : carried + refused >>> 1;
    }

    private void onResult(final boolean isCarried)
    {
        misses = 0;
        if (isLengthFound())
        {
            isBaseProbed = true;
            isTooThin = !isCarried;
            length = isCarried ? probed : length;
        }
        else if (isCarried)
        {
            carried = probed;
            length = Math.max(length, carried);
        }
        else
        {
            refused = probed;
            length = refused > length ? length : carried;
        }
    }

    private boolean isLengthFound()
    {
        return refused - carried <= 1;
    }
}
