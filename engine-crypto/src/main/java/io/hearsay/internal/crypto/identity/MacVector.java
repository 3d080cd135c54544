package io.hearsay.internal.crypto.identity;

import java.security.DigestException;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.util.Arrays;

import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.crypto.cipher.CbcBlocks;
import io.hearsay.internal.crypto.cipher.HkdfSha256;
import io.hearsay.internal.crypto.cipher.JdkCrypto;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Origin authentication for up to {@link #MAX_MEMBERS} members. The authenticator of a message batch is a vector with
 * one 8-byte MAC per member, ordered by member number.
 * <pre>
 *   key(a, b)     = HKDF-SHA-256(X25519(a, b), no salt, "hearsay proof" ‖ cluster name), 32 bytes
 *   mac(a, b, x)  = first 8 bytes of AES-256-CBC-MAC(key(a, b), SHA-256(x))
 *   authenticator = for each member b: mac(a, b, origin ‖ batch without its hop count), or zeros if b was removed
 *   datagram MAC  = mac(a, b, type (4 bytes) ‖ header without key ID ‖
 *                             body without padding, messages and authenticators)
 * </pre>
 * CBC-MAC is secure here because its input has a fixed length. Only members a and b know their pairwise key, so a third
 * member cannot forge their MACs. The pairwise keys are independent of the cluster key, so journaled batches remain
 * verifiable after a key rotation.
 */
public final class MacVector implements OriginAuthenticator, AutoCloseable
{
    public static final int MAX_MEMBERS = MAX_LENGTH / Long.BYTES;
    private static final int MAX_BATCH_LENGTH = PacketFlyweight.BASE_PACKET_LENGTH;
    private static final int KEY_LENGTH = 32;

    private final Identity identity;
    private final byte[] purpose;
    private final int localNumber;
    private final CbcBlocks[] macs = new CbcBlocks[MAX_MEMBERS];
    private final MessageDigest digest = JdkCrypto.newDigest("SHA-256");
    private final UnsafeBuffer input = new UnsafeBuffer(new byte[Long.BYTES + PacketFlyweight.MAX_PACKET_LENGTH]);
    private final UnsafeBuffer hash = new UnsafeBuffer(new byte[HASH_LENGTH]);
    private final UnsafeBuffer block = new UnsafeBuffer(new byte[HASH_LENGTH]);
    private final UnsafeBuffer mac = new UnsafeBuffer(new byte[HASH_LENGTH]);
    private TrustList list;
    private int length;

    /**
     * Derives the MAC keys that this node shares with the members on the trust list, one key per member.
     *
     * @throws IllegalArgumentException if this node is not among the first {@link #MAX_MEMBERS} members on the list.
     */
    public MacVector(final Identity identity, final TrustList list, final String clusterName)
    {
        this.identity = identity;
        purpose = ("hearsay proof" + clusterName).getBytes(UTF_8);
        localNumber = list.numberOf(identity.publicKey());
        if (localNumber < 0 || localNumber >= MAX_MEMBERS)
        {
            throw new IllegalArgumentException("Cannot enable origin authentication: " + (localNumber < 0 ?
                "this node is not in the trust list. Add public key " + TrustList.format(identity.publicKey()) +
                " with 'hearsay trust add'." :
                "only the first " + MAX_MEMBERS + " members of a trust list are supported, and this node is number " +
                localNumber + ". Set hearsay.originAuthentication=false on all nodes."));
        }
        update(list);
    }

    /**
     * Updates the MAC keys that this node shares with each member, after the list of trusted members has changed. Must
     * be called between duty cycles. Each new member requires a slow Diffie-Hellman computation, unless the
     * {@link Identity} has already cached the shared secret.
     */
    public void update(final TrustList next)
    {
        for (int i = 0; i < MAX_MEMBERS; i++)
        {
            final TrustList.Member old = list == null ? null : list.member(i);
            final TrustList.Member member = next.member(i);
            if (member == null)
            {
                macs[i] = null;
            }
            else if (old == null || !Arrays.equals(old.publicKey(), member.publicKey()))
            {
                macs[i] = macWith(member.publicKey());
            }
        }
        list = next;
        length = Long.BYTES * Math.min(MAX_MEMBERS, next.members().size());
    }

    /** Creates the pairwise MAC for a member, or returns null if its public key is invalid. */
    private CbcBlocks macWith(final byte[] publicKey)
    {
        final byte[] key = new byte[KEY_LENGTH];
        try
        {
            final byte[] secret = identity.agreeWithMember(publicKey);
            try (HkdfSha256 hkdf = new HkdfSha256(secret, new byte[0]))
            {
                hkdf.expand(purpose, key, KEY_LENGTH);
            }
            Arrays.fill(secret, (byte)0);
        }
        catch (final InvalidKeyException ex)
        {
            return null;
        }

        final CbcBlocks blocks = new CbcBlocks(false);
        blocks.init(key, KEY_LENGTH);
        Arrays.fill(key, (byte)0);
        return blocks;
    }

    @Override
    public int length()
    {
        return length;
    }

    @Override
    public void authenticate(
        final long origin, final MutableDirectBuffer buffer, final int offset, final int batchLength)
    {
        digest(origin, buffer, offset, batchLength);
        for (int i = 0, at = offset + batchLength; at < offset + batchLength + length; i++, at += Long.BYTES)
        {
            buffer.putLong(at, macs[i] == null || list.member(i).isRemoved() ? 0 : mac(macs[i], hash), BIG_ENDIAN);
        }
    }

    @Override
    public int verify(
        final long origin, final DirectBuffer buffer, final int offset, final int batchLength,
        final int authenticatorLength)
    {
        final int number = SenderKeys.memberOf(origin);
        final boolean isWellFormed = number < MAX_MEMBERS && macs[number] != null && batchLength <= MAX_BATCH_LENGTH &&
            authenticatorLength % Long.BYTES == 0 && authenticatorLength <= MAX_LENGTH &&
            number < authenticatorLength / Long.BYTES;
        if (!isWellFormed)
        {
            // Reject a batch whose array of MACs is malformed or cannot be checked. For example, the array has one
            // element per trusted member, so it must be long enough to include the publisher's element.
            return INVALID;
        }
        if (localNumber >= authenticatorLength / Long.BYTES)
        {
            return TOO_OLD;
        }

        digest(origin, buffer, offset, batchLength);
        final long received = buffer.getLong(offset + batchLength + localNumber * Long.BYTES, BIG_ENDIAN);
        return mac(macs[number], hash) == received ? VALID : INVALID;
    }

    @Override
    public void hash(
        final DirectBuffer packet, final int offset, final int packetLength, final MutableDirectBuffer target)
    {
        final byte type = PacketFlyweight.type(packet, offset);
        input.putInt(0, type, BIG_ENDIAN);
        input.putBytes(Integer.BYTES, packet, offset + PacketFlyweight.VERSION_OFFSET, Integer.BYTES);
        final int rest = PacketFlyweight.BODY_OFFSET - PacketFlyweight.SENDER_OFFSET;
        input.putBytes(Long.BYTES, packet, offset + PacketFlyweight.SENDER_OFFSET, rest);
        final int end = offset + packetLength;
        int at = offset + PacketFlyweight.BODY_OFFSET;
        int length = Long.BYTES + rest;
        final boolean hasBatches = PacketFlyweight.hasBatches(type);
        // Stop hashing at a malformed message batch. Packet validation rejects such a packet later.
        while (at >= 0 && at < end)
        {
            final int chunkLength = hasBatches ? Math.min(BatchFlyweight.HEADER_LENGTH, end - at) : end - at;
            input.putBytes(length, packet, at, chunkLength);
            length += chunkLength;
            at = hasBatches ? PacketValidator.endOfBatch(packet, at, end) : end;
        }
        digest(length, target.byteArray());
    }

    @Override
    public long mac(final long nodeId, final DirectBuffer packetHash)
    {
        final int number = SenderKeys.memberOf(nodeId);
        return number < MAX_MEMBERS && macs[number] != null ? mac(macs[number], packetHash) : 0;
    }

    private void digest(final long origin, final DirectBuffer buffer, final int offset, final int batchLength)
    {
        final int rest = BatchFlyweight.HOPS_OFFSET + Byte.BYTES;
        input.putLong(0, origin, BIG_ENDIAN);
        input.putBytes(Long.BYTES, buffer, offset, BatchFlyweight.HOPS_OFFSET);
        input.putBytes(Long.BYTES + BatchFlyweight.HOPS_OFFSET, buffer, offset + rest, batchLength - rest);
        digest(Long.BYTES + batchLength - Byte.BYTES, hash.byteArray());
    }

    private void digest(final int inputLength, final byte[] target)
    {
        digest.update(input.byteArray(), 0, inputLength);
        try
        {
            digest.digest(target, 0, HASH_LENGTH);
        }
        catch (final DigestException ex)
        {
            throw new IllegalStateException("Failed to compute a SHA-256 digest.", ex);
        }
    }

    private long mac(final CbcBlocks blocks, final DirectBuffer digested)
    {
        block.putBytes(0, digested, 0, HASH_LENGTH); // Copy the hash, because encryption modifies its input.
        blocks.encipher(0, 0, block.byteArray(), 0, HASH_LENGTH, mac.byteArray(), 0);
        return mac.getLong(HASH_LENGTH / 2, BIG_ENDIAN);
    }

    /** Zeroes the pairwise keys, but not the long-term identity. Idempotent. */
    @Override
    public void close()
    {
        for (final CbcBlocks blocks : macs)
        {
            if (blocks != null)
            {
                blocks.init(new byte[KEY_LENGTH], KEY_LENGTH);
            }
        }
        Arrays.fill(macs, null);
        length = 0;
    }
}
