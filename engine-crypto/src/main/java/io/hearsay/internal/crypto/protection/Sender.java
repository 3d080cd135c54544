package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.crypto.cipher.PacketCipher;

/**
 * A known sender: its replay window, its last two packet keys and when it was heard from. A packet key belongs to a
 * suite and an epoch of 2^32 packet numbers. Two are enough for a sender that changes from one to the next, with
 * packets of both on the way.
 */
final class Sender
{
    private static final int KEPT = 2;

    final long id;
    final ReplayWindow window;

    /** When its first packet was accepted, microseconds since the epoch. */
    final long metAtUs;

    private final PacketCipher[] ciphers = new PacketCipher[KEPT];
    private final CipherSuite[] suites = new CipherSuite[KEPT];
    private final int[] epochs = new int[KEPT];
    private int newest;

    /** Whether discovery never named an address that it sent from. */
    boolean isStranger = true;

    /** When its last packet was accepted, monotonic. */
    long heardAtNs;

    /** Latest time of sending in any of its packets. */
    long latestSentAtUs = Long.MIN_VALUE;

    /** Neighbours in {@link SenderTable}, in the order of {@link #heardAtNs}. */
    Sender previous;
    Sender next;

    Sender(final long id, final int receiveWindow, final long metAtUs)
    {
        this.id = id;
        this.metAtUs = metAtUs;
        this.window = new ReplayWindow(receiveWindow);
    }

    /** Key epoch of a packet. */
    static int epoch(final long packetNumber)
    {
        return (int)(packetNumber >>> Integer.SIZE);
    }

    /** Returns the cipher with the key of a suite and epoch, or null if it is not kept. */
    PacketCipher cipher(final CipherSuite suite, final int epoch)
    {
        for (int i = 0; i < KEPT; i++)
        {
            if (suites[i] == suite && epochs[i] == epoch)
            {
                return ciphers[i];
            }
        }

        return null;
    }

    /** Keeps a cipher in place of the older one, which is wiped. */
    void keep(final CipherSuite suite, final int epoch, final PacketCipher cipher)
    {
        newest = (newest + 1) % KEPT;
        wipe(newest);
        suites[newest] = suite;
        epochs[newest] = epoch;
        ciphers[newest] = cipher;
    }

    /** Overwrites the keys of suites that are no longer accepted. */
    void forgetClosedSuites()
    {
        for (int i = 0; i < KEPT; i++)
        {
            if (suites[i] != null && suites[i].isClosed())
            {
                wipe(i);
            }
        }
    }

    void wipe()
    {
        for (int i = 0; i < KEPT; i++)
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
