package io.hearsay.internal.net;

import static io.hearsay.internal.core.spi.PacketTransport.NULL_ADDRESS;

import java.util.Arrays;

/**
 * Ranks peers by traffic, so that the busiest peers get the limited number of connected UDP sockets.
 * <p>
 * A periodic scan updates each peer's traffic score. The scan halves the score and adds the number of datagrams
 * exchanged with the peer since the previous scan. Nothing is added if this node received no datagram from the peer,
 * because connected sockets mainly speed up receiving.
 * <p>
 * Once all connected sockets are in use, a scan starts every <code>max(256, 32 × peers)</code> datagrams. With more
 * frequent scans, random variation would keep moving sockets between equally active peers.
 */
final class PeerRanking
{
    private static final int MIN_INTERVAL = 256;
    private static final int INTERVAL_PER_PEER = 32;
    private static final int INTERVAL_NOT_FULL = 32;
    private static final int STEP = 256;
    private static final int MAX_COUNT = 1 << 28;

    /**
     * The hysteresis margin for assigning the limited number of connected UDP sockets to the busiest peers. Each peer
     * has a score that measures its recent traffic. A peer takes over another peer's socket only if {@code score > 2 *
     * ownerScore + MIN_GAIN}.
     */
    private static final int MIN_GAIN = 32;

    private int[] received = new int[0];
    private int[] sent = new int[0];
    private int[] scores = new int[0];
    private long datagramCount;
    private int cursor;
    private boolean isSweeping;
    private int best = NULL_ADDRESS;
    private int worst = NULL_ADDRESS;

    void onReceived(final int handle)
    {
        received[handle]++;
        datagramCount++;
    }

    void onSent(final int handle)
    {
        sent[handle]++;
        datagramCount++;
    }

    void ensureCapacity(final int capacity)
    {
        if (capacity > scores.length)
        {
            received = Arrays.copyOf(received, capacity);
            sent = Arrays.copyOf(sent, capacity);
            scores = Arrays.copyOf(scores, capacity);
        }
    }

    void reset(final int handle)
    {
        received[handle] = 0;
        sent[handle] = 0;
        scores[handle] = 0;
        if (best == handle)
        {
            best = NULL_ADDRESS;
        }
        if (worst == handle)
        {
            worst = NULL_ADDRESS;
        }
    }

    /**
     * Performs one step of the periodic scan that ranks peers by traffic. Each step scores a limited number of peers.
     * Returns true if this step completed the scan, in which case {@link #best()} may be called.
     */
    boolean sweep(final AddressTable addresses, final UdpChannel[] connections, final boolean isFull)
    {
        if (!isSweeping)
        {
            final long interval = isFull ?
                Math.max(MIN_INTERVAL, (long)INTERVAL_PER_PEER * addresses.retainedCount()) : INTERVAL_NOT_FULL;
            if (datagramCount < interval)
            {
                return false;
            }

            isSweeping = true;
            datagramCount = 0;
            cursor = 0;
            best = NULL_ADDRESS;
            worst = NULL_ADDRESS;
        }

        final int stepEnd = Math.min(addresses.end(), cursor + STEP);
        for (; cursor < stepEnd; cursor++)
        {
            if (addresses.isRetained(cursor) && !addresses.isFlow(cursor))
            {
                rank(cursor, connections[cursor] != null);
            }
        }

        isSweeping = cursor < addresses.end();
        return !isSweeping;
    }

    /** Returns the handle of the most active peer without a connected socket, or NULL_ADDRESS if there is none. */
    int best()
    {
        return best;
    }

    /** Returns the handle of the least active peer with a connected socket, or NULL_ADDRESS if there is none. */
    int worst()
    {
        return worst;
    }

    /**
     * Returns true if the busiest peer without a connected socket has much more traffic than the least busy peer that
     * has one. The socket should then be reassigned to the busier peer.
     */
    boolean isBestClearlyBetter()
    {
        return best != NULL_ADDRESS && worst != NULL_ADDRESS &&
            scores[best] > 2L * scores[worst] + MIN_GAIN;
    }

    private void rank(final int handle, final boolean isConnected)
    {
        final int count = received[handle] == 0 ? 0 : Math.min(MAX_COUNT, received[handle] + sent[handle]);
        final int score = scores[handle] / 2 + count;
        scores[handle] = score;
        received[handle] = 0;
        sent[handle] = 0;

        if (isConnected)
        {
            if (worst == NULL_ADDRESS || score < scores[worst])
            {
                worst = handle;
            }
        }
        else if (score > 0)
        {
            if (best == NULL_ADDRESS || score > scores[best])
            {
                best = handle;
            }
        }
    }
}
