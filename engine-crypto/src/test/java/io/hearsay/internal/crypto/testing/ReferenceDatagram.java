package io.hearsay.internal.crypto.testing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Arrays;

import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;

/**
 * An independent implementation of packet protection, written from PROTOCOL.md §2 and §3 with BouncyCastle. It exposes
 * all intermediate values and shares no code with the engine.
 */
public final class ReferenceDatagram
{
    public static final int LABEL_LENGTH = 6;
    public static final int BODY_OFFSET = 38;

    public final int algorithm;
    public final byte[] keyId;
    public final byte[] info;
    public final byte[] packetKey;
    public final byte[] nonce;

    /** The initialization vector for AES-256-CBC, or an empty array for other algorithms. */
    public final byte[] iv;

    /**
     * Derives the key and nonce of one packet.
     *
     * @param algorithm the algorithm's wire number.
     * @param secret the cluster key, or the cluster name if encryption is disabled.
     * @param sender the sender's node ID.
     * @param packetNumber the packet number.
     */
    public ReferenceDatagram(final int algorithm, final byte[] secret, final long sender, final long packetNumber)
    {
        this.algorithm = algorithm;
        this.keyId = Arrays.copyOf(sha256(algorithm == 0 ? "hearsay none" : "hearsay key id", secret), 4);
        this.nonce = ByteBuffer.allocate(12).putInt(0).putLong(packetNumber).array();
        if (algorithm == 0)
        {
            info = new byte[0];
            packetKey = new byte[0];
        }
        else
        {
            info = ByteBuffer.allocate(22)
                .put("hearsay 1".getBytes(US_ASCII))
                .put((byte)algorithm)
                .putLong(sender)
                .putInt((int)(packetNumber >>> 32))
                .array();
            packetKey = hkdf(secret, info, algorithm == 1 ? 96 : 32);
        }
        iv = algorithm == 1 ? ReferenceCiphers.iv(packetKey, nonce) : new byte[0];
    }

    /** Derives the key of a named cluster from the bytes of a key file. */
    public static byte[] clusterKey(final byte[] keyFile, final String clusterName)
    {
        return clusterName.isEmpty() ?
            keyFile.clone() : hkdf(keyFile, ("hearsay cluster" + clusterName).getBytes(UTF_8), 32);
    }

    private static byte[] hkdf(final byte[] secret, final byte[] info, final int length)
    {
        final byte[] key = new byte[length];
        final HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
        hkdf.init(new HKDFParameters(secret, null, info));
        hkdf.generateBytes(key, 0, length);
        return key;
    }

    /** Creates an instance for the sender and packet number in a datagram's header. */
    public static ReferenceDatagram of(final int algorithm, final byte[] secret, final byte[] datagram)
    {
        final ByteBuffer header = ByteBuffer.wrap(datagram);
        return new ReferenceDatagram(algorithm, secret, header.getLong(14), header.getLong(22));
    }

    public byte[] seal(
        final int type,
        final int flags,
        final long sender,
        final long packetNumber,
        final long sentAtUs,
        final byte[] body)
    {
        final int paddedLength = algorithm == 1 ? (body.length / 16 + 1) * 16 : body.length;
        final int size = BODY_OFFSET - LABEL_LENGTH + paddedLength + (algorithm == 0 ? 0 : 16);
        final byte[] front = ByteBuffer.allocate(BODY_OFFSET)
            .put((byte)type)
            .put((byte)algorithm)
            .putInt(size)
            .put((byte)1)
            .put((byte)flags)
            .putShort((short)0)
            .put(keyId)
            .putLong(sender)
            .putLong(packetNumber)
            .putLong(sentAtUs)
            .array();
        final byte[] sealed = ReferenceCiphers.seal(algorithm, packetKey, nonce, front, body);
        return ByteBuffer.allocate(LABEL_LENGTH + size).put(front).put(sealed).array();
    }

    /** Returns the decrypted body, or null if the header does not match or authentication fails. */
    public byte[] open(final byte[] datagram)
    {
        final ByteBuffer buffer = ByteBuffer.wrap(datagram);
        final byte[] front = Arrays.copyOf(datagram, BODY_OFFSET);
        final boolean fits = buffer.get(1) == algorithm &&
            buffer.getInt(2) == datagram.length - LABEL_LENGTH &&
            buffer.getInt(6) == 0x0100_0000 &&
            buffer.getInt(10) == ByteBuffer.wrap(keyId).getInt();
        return fits ? ReferenceCiphers.open(
            algorithm, packetKey, nonce, front, Arrays.copyOfRange(datagram, BODY_OFFSET, datagram.length)) : null;
    }

    private static byte[] sha256(final String purpose, final byte[] value)
    {
        final SHA256Digest digest = new SHA256Digest();
        final byte[] purposeBytes = purpose.getBytes(US_ASCII);
        digest.update(purposeBytes, 0, purposeBytes.length);
        digest.update(value, 0, value.length);
        final byte[] result = new byte[32];
        digest.doFinal(result, 0);
        return result;
    }
}
