package io.hearsay.internal.crypto.protection;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.CipherFactory;
import io.hearsay.internal.crypto.cipher.PacketCipher;
import io.hearsay.internal.crypto.keys.ClusterKey;
import org.agrona.MutableDirectBuffer;

import java.util.Arrays;
import java.util.Objects;

import static io.hearsay.internal.core.wire.PacketFlyweight.BODY_OFFSET;

/** The key with which one node encrypts packets in one session. */
final class SessionKey implements AutoCloseable
{
    private final long sender;
    private final PacketKeys keys;
    private final CipherFactory factory;
    private final PacketCipher[] ciphers = new PacketCipher[Algorithm.values().length];

    /** The accepted packet numbers, or null if this node sends with the key. */
    private final ReplayWindow window;
    private long sealedCount;

    SessionKey(final ClusterKey key, final long sender, final CipherFactory factory, final ReplayWindow window)
    {
        this.sender = sender;
        this.factory = factory;
        this.window = window;
        keys = new PacketKeys(key);
    }

    int id()
    {
        return keys.keyId();
    }

    long sealedCount()
    {
        return sealedCount;
    }

    /** Seals the packet at offset 0, and returns its length. */
    int seal(final Algorithm algorithm, final MutableDirectBuffer packet, final int bodyLength)
    {
        sealedCount++;
        PacketFlyweight.putProtection(
            packet, 0, algorithm.number(), BODY_OFFSET + algorithm.sealedLength(bodyLength), id());
        return BODY_OFFSET +
            cipher(algorithm).seal(0, PacketFlyweight.packetNumber(packet, 0), packet, 0, BODY_OFFSET, bodyLength);
    }

    /** Opens a packet, and returns its body length or a result code of {@link PacketProtection}. */
    int open(final Algorithm algorithm, final MutableDirectBuffer packet, final int offset, final int length)
    {
        final long packetNumber = PacketFlyweight.packetNumber(packet, offset);
        final int rejection =
            algorithm.isSealedLength(length - BODY_OFFSET) ? window.check(packetNumber) : PacketProtection.MALFORMED;
        if (rejection < 0)
        {
            return rejection;
        }

        final int bodyLength =
            cipher(algorithm).open(0, packetNumber, packet, offset, BODY_OFFSET, length - BODY_OFFSET);
        if (bodyLength < 0)
        {
            return PacketProtection.NOT_AUTHENTIC;
        }

        window.accept(packetNumber);
        return bodyLength;
    }

    @Override
    public void close()
    {
        keys.close();
        Arrays.stream(ciphers).filter(Objects::nonNull).forEach(PacketCipher::wipe);
    }

    /** The epoch in the derivation is always 0, because a handshake replaces the key. */
    private PacketCipher cipher(final Algorithm algorithm)
    {
        if (ciphers[algorithm.ordinal()] == null)
        {
            final byte[] key = new byte[algorithm.keyLength()];
            keys.derive(algorithm, sender, 0, key);
            ciphers[algorithm.ordinal()] = factory.newCipher(algorithm, window != null);
            ciphers[algorithm.ordinal()].init(key);
            Arrays.fill(key, (byte)0);
        }

        return ciphers[algorithm.ordinal()];
    }
}
