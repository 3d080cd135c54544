package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.crypto.cipher.PacketCipher;

/**
 * The state that this node keeps for one authenticated sender: the replay window, the time of the last activity and the
 * two most recent decryption keys.
 * <p>
 * Each key is valid for one cipher suite and one range of 2^32 packet numbers, called an epoch. The older key is kept
 * because packets encrypted with it may still be in flight after a key change.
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

    /** True until this sender sends a packet from an address that was found by peer discovery. */
    private boolean isUnlisted = true;

    /** The monotonic time at which this node last accepted a packet from this sender. */
    private long lastSeenNs;

    /** The highest send timestamp among the packets that this node has accepted from this sender. */
    private long latestSentAtUs = Long.MIN_VALUE;

    /** The neighbors of this sender in the least-recently-used list of senders. */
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
