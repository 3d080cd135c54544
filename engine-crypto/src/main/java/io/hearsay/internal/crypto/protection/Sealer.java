package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.crypto.cipher.PacketCipher;

/**
 * Provides the cipher for outgoing packets. Replaces the cipher when the key, the node ID or the key epoch (the upper
 * 32 bits of the packet number) changes. Rejects a reused packet number, because the packet number is the nonce and
 * nonce reuse breaks the encryption.
 */
final class Sealer
{
    private final int replayWindow;
    private CipherSuite suite;
    private PacketCipher cipher;
    private ReplayWindow sealed;
    private long sender;
    private int epoch;

    /** @param replayWindow number of recent packet numbers to track; older numbers are rejected. */
    Sealer(final int replayWindow)
    {
        this.replayWindow = replayWindow;
    }

    /**
     * Returns the cipher for an outgoing packet, and marks the packet number as used. The number serves as a nonce and
     * must never be reused.
     *
     * @throws IllegalStateException if the packet number was already used with any key, or is below the range of recent
     *     numbers that this class tracks.
     */
    PacketCipher cipher(final CipherSuite sending, final long nodeId, final long packetNumber)
    {
        if (sealed == null || sender != nodeId)
        {
            wipe();
            sealed = new ReplayWindow(replayWindow);
            sender = nodeId;
        }
        if (sealed.check(packetNumber) < 0)
        {
            throw new IllegalStateException(
                "Cannot encrypt packet number " + packetNumber +
                ": it may have been used as a nonce before. Report this as a bug.");
        }

        final int packetEpoch = Sender.epoch(packetNumber);
        if (suite != sending || epoch != packetEpoch)
        {
            wipe();
            cipher = sending.newSealer(nodeId, packetEpoch);
            suite = sending;
            epoch = packetEpoch;
        }

        sealed.accept(packetNumber);
        return cipher;
    }

    /** Zeroes the packet key. Idempotent. */
    void wipe()
    {
        if (cipher != null)
        {
            cipher.wipe();
            cipher = null;
            suite = null;
        }
    }
}
