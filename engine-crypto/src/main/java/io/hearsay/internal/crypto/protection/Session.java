package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.crypto.cipher.HmacSha256;
import io.hearsay.internal.crypto.keys.ClusterKey;

import java.util.Arrays;

/** The keys that result from one handshake: a packet key and a key for multicast MACs in each direction. */
final class Session implements AutoCloseable
{
    private static final String MAC_PURPOSE = "hearsay multicast mac";

    final SessionKey sending;
    final SessionKey receiving;
    final long createdNs;

    private final HmacSha256 sendingMac;
    private final HmacSha256 receivingMac;
    private long usedNs;

    Session(
        final SessionKey sending,
        final SessionKey receiving,
        final ClusterKey sendingSecret,
        final ClusterKey receivingSecret,
        final long createdNs)
    {
        this.sending = sending;
        this.receiving = receiving;
        this.createdNs = createdNs;
        sendingMac = newMac(sendingSecret);
        receivingMac = newMac(receivingSecret);
        usedNs = createdNs;
    }

    /** Returns the last time at which this session was known to be in use in either direction. */
    long usedNs()
    {
        return usedNs;
    }

    void onUsed(final long nowNs)
    {
        usedNs = nowNs;
    }

    long sendingMac(final byte[] hash)
    {
        return truncate(sendingMac.compute(hash, 0, hash.length));
    }

    long receivingMac(final byte[] hash)
    {
        return truncate(receivingMac.compute(hash, 0, hash.length));
    }

    @Override
    public void close()
    {
        sending.close();
        receiving.close();
        sendingMac.wipe();
        receivingMac.wipe();
    }

    private static HmacSha256 newMac(final ClusterKey secret)
    {
        final HmacSha256 mac = new HmacSha256();
        final byte[] key = secret.derive(MAC_PURPOSE);
        mac.init(key, 0, key.length);
        Arrays.fill(key, (byte)0);
        return mac;
    }

    private static long truncate(final byte[] mac)
    {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++)
        {
            value = value << Byte.SIZE | mac[i] & 0xFF;
        }

        return value;
    }
}
