package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.crypto.cipher.PacketCipher;

/**
 * The state kept for receiving from one authenticated sender: its replay window, last activity and two most recent
 * packet keys. A packet key is valid for one cipher suite and one range of 2^32 packet numbers (an epoch). Two keys are
 * cached because, during a key change, packets encrypted with the old key may still be in flight.
 */
final class Sender
{
    private static final int CACHE_SIZE = 2;

    final long id;
    final ReplayWindow window;

    /** Time at which the sender's first packet was accepted, in microseconds since the Unix epoch. */
    final long firstSeenUs;

    private final PacketCipher[] ciphers = new PacketCipher[CACHE_SIZE];
    private final CipherSuite[] suites = new CipherSuite[CACHE_SIZE];
    private final int[] epochs = new int[CACHE_SIZE];
    private int newest;

    /** True if none of this sender's packets so far came from an address that discovery lists. */
    private boolean isUnlisted = true;

    /** Monotonic time at which the sender's last packet was accepted. */
    private long lastSeenNs;

    /** The highest send timestamp in any packet accepted from this sender. */
    private long latestSentAtUs = Long.MIN_VALUE;

    /** Links in the sender table's least-recently-used list. */
    private Sender previous;
    private Sender next;

    Sender(final long id, final int replayWindow, final long firstSeenUs)
    {
        this.id = id;
        this.firstSeenUs = firstSeenUs;
        this.window = new ReplayWindow(replayWindow);
    }

    /** Returns a packet's key epoch, which is the upper 32 bits of its packet number. */
    static int epoch(final long packetNumber)
    {
        return (int)(packetNumber >>> Integer.SIZE);
    }

    void onPacket(final boolean isDiscovered, final long sentAtUs, final long nowNs)
    {
        isUnlisted &= !isDiscovered;
        lastSeenNs = nowNs;
        latestSentAtUs = Math.max(latestSentAtUs, sentAtUs);
    }

    boolean isUnlisted()
    {
        return isUnlisted;
    }

    long lastSeenNs()
    {
        return lastSeenNs;
    }

    long latestSentAtUs()
    {
        return latestSentAtUs;
    }

    Sender previous()
    {
        return previous;
    }

    void previous(final Sender sender)
    {
        previous = sender;
    }

    Sender next()
    {
        return next;
    }

    void next(final Sender sender)
    {
        next = sender;
    }

    /** Returns the cached cipher for a suite and key epoch, or null if there is none. */
    PacketCipher cipher(final CipherSuite suite, final int epoch)
    {
        for (int i = 0; i < CACHE_SIZE; i++)
        {
            if (suites[i] == suite && epochs[i] == epoch)
            {
                return ciphers[i];
            }
        }

        return null;
    }

    /** Caches a cipher, replacing and wiping the older of the two cached ciphers. */
    void cache(final CipherSuite suite, final int epoch, final PacketCipher cipher)
    {
        newest = (newest + 1) % CACHE_SIZE;
        wipe(newest);
        suites[newest] = suite;
        epochs[newest] = epoch;
        ciphers[newest] = cipher;
    }

    /** Wipes the cached ciphers that were derived from removed keys. */
    void wipeClosedSuites()
    {
        for (int i = 0; i < CACHE_SIZE; i++)
        {
            if (suites[i] != null && suites[i].isClosed())
            {
                wipe(i);
            }
        }
    }

    void wipe()
    {
        for (int i = 0; i < CACHE_SIZE; i++)
        {
            wipe(i);
        }
    }

    private void wipe(final int index)
    {
        if (ciphers[index] != null)
        {
            ciphers[index].wipe();
            ciphers[index] = null;
            suites[index] = null;
        }
    }
}
