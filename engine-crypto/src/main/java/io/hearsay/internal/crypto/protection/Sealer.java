package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.crypto.cipher.PacketCipher;

/**
 * Selects the cipher for a node's own packets, and creates a new one when the suite, the epoch of packet numbers or (in
 * tests) the node id changes. Refuses a packet number that was sealed before, since a repeated nonce reveals both
 * packets.
 */
final class Sealer
{
    private final int receiveWindow;
    private CipherSuite suite;
    private PacketCipher cipher;
    private ReplayWindow sealed;
    private long sender;
    private int epoch;

    /** @param receiveWindow packet numbers further back than this are not sealed. */
    Sealer(final int receiveWindow)
    {
        this.receiveWindow = receiveWindow;
    }

    /**
     * Returns the cipher for a packet, and uses up its number.
     *
     * @throws IllegalStateException if the number was used before, with whatever suite.
     */
    PacketCipher cipher(final CipherSuite sending, final long nodeId, final long packetNumber)
    {
        if (sealed == null || sender != nodeId)
        {
            wipe();
            sealed = new ReplayWindow(receiveWindow);
            sender = nodeId;
        }
        if (sealed.check(packetNumber) < 0)
        {
            throw new IllegalStateException("packet number " + packetNumber + " was sealed before");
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

    /** Overwrites the key. Idempotent. */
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
