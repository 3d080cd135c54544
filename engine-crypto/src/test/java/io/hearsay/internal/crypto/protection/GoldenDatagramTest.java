package io.hearsay.internal.crypto.protection;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.HkdfSha256;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.testing.GoldenDatagrams;
import io.hearsay.internal.crypto.testing.Hex;
import io.hearsay.internal.crypto.testing.ReferenceCiphers;
import io.hearsay.internal.crypto.testing.TestPacket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.hearsay.internal.core.wire.PacketFlyweight.BODY_OFFSET;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that the engine and the reference implementation both reproduce the golden datagrams.
 */
class GoldenDatagramTest
{
    private static final int RECORDS_PER_ALGORITHM = 20;

    @Test
    void shouldMatchReferenceImplementation()
    {
        assertEquals(GoldenDatagrams.text(), GoldenDatagrams.resource());
    }

    @ParameterizedTest
    @EnumSource
    void shouldSealAndOpenGoldenDatagrams(final Algorithm algorithm)
    {
        final List<Map<String, String>> records = GoldenDatagrams.records(algorithm);
        assertEquals(RECORDS_PER_ALGORITHM, records.size());
        for (final Map<String, String> golden : records)
        {
            try (PacketProtection sender = protection(algorithm, golden);
                PacketProtection receiver = protection(algorithm, golden))
            {
                final byte[] body = hex(golden, "body");
                final long sentAtUs = number(golden, "sentAt");
                final byte type = Byte.parseByte(golden.get("type"));
                final TestPacket packet = TestPacket.sealed(
                    sender, type, hex(golden, "flags")[0], number(golden, "sender"), number(golden, "packetNumber"),
                    sentAtUs, body);
                assertEquals(golden.get("datagram"), Hex.text(packet.bytes()));
                assertEquals(golden.get("header"), Hex.text(packet.bytes(0, BODY_OFFSET)));
                assertEquals(algorithm.number(), Byte.parseByte(golden.get("algorithm")));

                receiver.onCycle(0, sentAtUs);
                final TestPacket received = TestPacket.from(hex(golden, "datagram"));
                assertTrue(PacketValidator.isHeaderValid(received.buffer, TestPacket.OFFSET, received.length));
                assertEquals(body.length, received.openInPlace(receiver, true));
                assertArrayEquals(body, received.bytes(BODY_OFFSET, body.length));
                final boolean isValid =
                    PacketValidator.arePacketFlagsKnown(PacketFlyweight.flags(received.buffer, TestPacket.OFFSET)) &&
                    PacketValidator.isBodyValid(
                        type, received.buffer, TestPacket.OFFSET + BODY_OFFSET, body.length);
                assertEquals(!golden.containsKey("dropped"), isValid);
            }
        }
    }

    /** Checks the intermediate values: key ID, packet key and nonce. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void shouldDeriveGoldenValues(final Algorithm algorithm)
    {
        for (final Map<String, String> golden : GoldenDatagrams.records(algorithm))
        {
            try (ClusterKey key = ClusterKey.take(hex(golden, "clusterKey"));
                HkdfSha256 hkdf = new HkdfSha256(hex(golden, "clusterKey"), new byte[0]))
            {
                assertEquals(golden.get("keyId"), String.format("%08x", key.id()));
                final byte[] packetKey = new byte[algorithm.keyLength()];
                hkdf.expand(hex(golden, "info"), packetKey, packetKey.length);
                assertEquals(golden.get("packetKey"), Hex.text(packetKey));
            }

            final byte[] header = hex(golden, "header");
            final byte[] body = hex(golden, "body");
            final byte[] nonce = hex(golden, "nonce");
            assertEquals("00000000" + golden.get("packetNumber"), golden.get("nonce"));
            final byte[] sealed = ReferenceCiphers.seal(
                algorithm.number(), hex(golden, "packetKey"), nonce, header, body);
            assertEquals(golden.get("datagram"), golden.get("header") + Hex.text(sealed));
        }
    }

    private static PacketProtection protection(final Algorithm algorithm, final Map<String, String> golden)
    {
        if (!algorithm.isKeyed())
        {
            assertEquals(GoldenDatagrams.CLUSTER_NAME, new String(hex(golden, "clusterName"), UTF_8));
            return new ClusterProtection().algorithm(algorithm).clusterName(GoldenDatagrams.CLUSTER_NAME).build();
        }
        try (ClusterKey key = ClusterKey.take(hex(golden, "clusterKey")))
        {
            return new ClusterProtection().algorithm(algorithm).key(key).build();
        }
    }

    private static byte[] hex(final Map<String, String> golden, final String name)
    {
        return Hex.bytes(golden.get(name));
    }

    private static long number(final Map<String, String> golden, final String name)
    {
        return ByteBuffer.wrap(hex(golden, name)).getLong();
    }
}
