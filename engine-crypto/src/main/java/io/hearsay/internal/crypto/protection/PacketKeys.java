package io.hearsay.internal.crypto.protection;

import java.security.MessageDigest;
import java.util.Arrays;

import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.HkdfSha256;
import io.hearsay.internal.crypto.keys.ClusterKey;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Derives the packet keys of all senders from one cluster key: HKDF-SHA-256(cluster key, no salt, {@code "hearsay 1" ‖
 * algorithm (1) ‖ sender (8) ‖ epoch (4)}). Holds HKDF's pseudorandom key, not the cluster key.
 */
final class PacketKeys implements AutoCloseable
{
    private static final byte[] INFO_PURPOSE = {'h', 'e', 'a', 'r', 's', 'a', 'y', ' ', '1'};
    private static final int INFO_ALGORITHM_OFFSET = INFO_PURPOSE.length;
    private static final int INFO_SENDER_OFFSET = INFO_ALGORITHM_OFFSET + Byte.BYTES;
    private static final int INFO_EPOCH_OFFSET = INFO_SENDER_OFFSET + Long.BYTES;
    private static final int INFO_LENGTH = INFO_EPOCH_OFFSET + Integer.BYTES;

    private final int keyId;
    private final HkdfSha256 hkdf;
    /** Is derived from the purpose alone, so it differs from every packet key. */
    private final byte[] fingerprint = new byte[ClusterKey.LENGTH];
    private final byte[] info = new byte[INFO_LENGTH];
    private final UnsafeBuffer infoBuffer = new UnsafeBuffer(info);

    PacketKeys(final ClusterKey clusterKey)
    {
        keyId = clusterKey.id();
        hkdf = new HkdfSha256(clusterKey.bytes(), new byte[0]);
        infoBuffer.putBytes(0, INFO_PURPOSE);
        hkdf.expand(INFO_PURPOSE, fingerprint, fingerprint.length);
    }

    int keyId()
    {
        return keyId;
    }

    /**
     * Derives the key that encrypts a sender's packets, and writes it to the target array. The caller must zero the
     * array after use.
     */
    void derive(final Algorithm algorithm, final long sender, final int epoch, final byte[] target)
    {
        infoBuffer.putByte(INFO_ALGORITHM_OFFSET, algorithm.number());
        infoBuffer.putLong(INFO_SENDER_OFFSET, sender, BIG_ENDIAN);
        infoBuffer.putInt(INFO_EPOCH_OFFSET, epoch, BIG_ENDIAN);
        hkdf.expand(info, target, algorithm.keyLength());
    }

    /**
     * Returns true if both instances derive from the same cluster key. Comparing the 32-bit key IDs is not sufficient,
     * because they can collide.
     */
    boolean isSame(final PacketKeys other)
    {
        return MessageDigest.isEqual(fingerprint, other.fingerprint);
    }

    @Override
    public void close()
    {
        hkdf.close();
        Arrays.fill(fingerprint, (byte)0);
    }
}
