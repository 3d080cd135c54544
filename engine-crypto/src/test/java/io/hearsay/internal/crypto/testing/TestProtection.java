package io.hearsay.internal.crypto.testing;

import java.util.Arrays;
import java.util.List;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Creates packet protection instances and encrypted datagrams for tests, using only public classes.
 */
public final class TestProtection
{
    public static final long NOW_US = 1_700_000_000_000_000L;

    /** Selects the key of the cluster under attack. */
    public static final int KEY = 1;

    /** Selects the key of an unrelated cluster. */
    public static final int OTHER_KEY = 101;

    private TestProtection()
    {
    }

    public static List<Algorithm> keyedAlgorithms()
    {
        return Arrays.stream(Algorithm.values()).filter(Algorithm::isKeyed).toList();
    }

    public static byte[] keyBytes(final int first)
    {
        final byte[] bytes = new byte[ClusterKey.LENGTH];
        for (int i = 0; i < bytes.length; i++)
        {
            bytes[i] = (byte)(first + 37 * i);
        }
        return bytes;
    }

    /** Creates an instance that sends with the given algorithm and accepts all compatible algorithms. */
    public static PacketProtection acceptingAll(final Algorithm algorithm, final int key, final Settings settings)
    {
        final Algorithm[] all = keyedAlgorithms().toArray(new Algorithm[0]);
        return build(algorithm, key, settings, algorithm.isKeyed() ? all : new Algorithm[0]);
    }

    public static PacketProtection build(
        final Algorithm algorithm, final int key, final Settings settings, final Algorithm... accepted)
    {
        try (ClusterKey clusterKey = ClusterKey.take(keyBytes(key)))
        {
            return new ClusterProtection()
                .algorithm(algorithm).accept(accepted).key(clusterKey).settings(settings).build();
        }
    }

    /** Encrypts one datagram with a temporary instance, so that tests can reuse packet numbers. */
    public static byte[] seal(
        final Algorithm algorithm,
        final int key,
        final byte type,
        final long sender,
        final long packetNumber,
        final long sentAtUs,
        final byte... body)
    {
        try (PacketProtection once = build(algorithm, key, new Settings()))
        {
            return seal(once, type, sender, packetNumber, sentAtUs, body);
        }
    }

    public static byte[] seal(
        final PacketProtection protection,
        final byte type,
        final long sender,
        final long packetNumber,
        final long sentAtUs,
        final byte... body)
    {
        final UnsafeBuffer packet =
            new UnsafeBuffer(new byte[PacketFlyweight.BODY_OFFSET + body.length + PacketFlyweight.MAX_OVERHEAD_LENGTH]);
        PacketFlyweight.putHeader(packet, 0, type, sender, packetNumber, sentAtUs);
        packet.putBytes(PacketFlyweight.BODY_OFFSET, body);
        final byte[] datagram = new byte[protection.seal(packet, 0, body.length)];
        packet.getBytes(0, datagram);
        return datagram;
    }
}
