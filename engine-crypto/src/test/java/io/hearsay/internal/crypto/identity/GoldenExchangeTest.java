package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Properties;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.simnet.SimulatedClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Compares a handshake and its first packets with vectors from an independent implementation of the specification. */
class GoldenExchangeTest
{
    @TempDir
    Path directory;

    private final Properties golden = new Properties();

    @Test
    void shouldMatchGoldenExchange() throws IOException
    {
        try (InputStream in = getClass().getResourceAsStream("/io/hearsay/internal/crypto/golden/exchange-1.txt"))
        {
            golden.load(in);
        }
        final TestNode a = node("A", 16);
        final TestNode b = node("B", 32);
        assertArrayEquals(value("credentialA"), a.trust.local().credential().encoded());

        final Credentials.Initiation initiation = a.initiate();
        assertArrayEquals(value("request"), initiation.request());
        assertArrayEquals(value("response"), b.respond(value("request")).response());
        assertEquals(
            ByteBuffer.wrap(value("nodeIdB")).getLong(),
            a.<Credentials.Outcome>await(callback -> initiation.finish(value("response"), callback)).peerId());

        final UnsafeBuffer packet = new UnsafeBuffer(new byte[128]);
        PacketFlyweight.putHeader(packet, 0, PacketFlyweight.PUSH_MESSAGE, a.id(), 1L << 32, SimulatedClock.START_US);
        assertPacket("unicastA", packet, a.protection.sealFor(b.id(), packet, 0), b);

        PacketFlyweight.putHeader(packet, 0, PacketFlyweight.PUSH_MESSAGE, b.id(), 7, SimulatedClock.START_US);
        assertPacket("unicastB", packet, b.protection.sealFor(a.id(), packet, 0), a);
    }

    private void assertPacket(final String name, final UnsafeBuffer packet, final int length, final TestNode receiver)
    {
        assertArrayEquals(value(name), Arrays.copyOf(packet.byteArray(), length));
        assertEquals(0, receiver.protection.open(packet, 0, length, true));
    }

    /** The vectors contain the keys that {@link KeyGenerator} derives from these random bytes. */
    private TestNode node(final String name, final int firstByte)
    {
        final Path files = directory.resolve(name);
        TestCa.write(files.resolve("ca.crt"), TestCa.pem("CERTIFICATE", value("ca")));
        TestCa.write(files.resolve("tls.crt"), TestCa.pem("CERTIFICATE", value("certificate" + name)));
        TestCa.write(files.resolve("tls.key"), TestCa.pem("PRIVATE KEY", value("certificateKey" + name)));
        final RandomGenerator random = new RandomGenerator()
        {
            private int next = firstByte;

            @Override
            public long nextLong()
            {
                return 0x0101_0101_0101_0101L * next++;
            }

            @Override
            public void nextBytes(final byte[] bytes)
            {
                Arrays.fill(bytes, (byte)nextLong());
            }
        };

        return new TestNode(files, TestNode.ANY, "golden", null, () -> TestNode.NOW_MS, random, new Settings());
    }

    private byte[] value(final String name)
    {
        return HexFormat.of().parseHex(golden.getProperty(name));
    }
}
