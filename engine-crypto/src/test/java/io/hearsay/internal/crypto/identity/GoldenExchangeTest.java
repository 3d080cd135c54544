package io.hearsay.internal.crypto.identity;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.random.RandomGenerator;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.KeyFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that a handshake produces the same bytes as an independent implementation.
 */
class GoldenExchangeTest
{
    private static final int MEMBERS = 0xF0;

    private final Map<String, String> golden = new HashMap<>();
    private TrustList list;

    /** A handshake participant whose keys come from the golden file. */
    private final class Node
    {
        private final long id;
        private final PacketProtection protection;
        private Handshakes handshakes;
        private final int clusterKeyId;
        private long packetNumber;

        private Node(final String name)
        {
            id = ByteBuffer.wrap(value("sender" + name)).getLong();
            final byte[] bytes = ByteBuffer.allocate(2 * ClusterKey.LENGTH)
                .put(value("senderKey" + name)).put(value("ephemeral" + name)).array();
            final ByteBuffer left = ByteBuffer.wrap(bytes);
            final RandomGenerator random = new RandomGenerator()
            {
                @Override
                public long nextLong()
                {
                    throw new IllegalStateException("Only nextBytes is supported.");
                }

                @Override
                public void nextBytes(final byte[] target)
                {
                    left.get(target);
                }
            };
            try (ClusterKey key = ClusterKey.take(value("clusterKey")))
            {
                clusterKeyId = key.id();
                protection = new ClusterProtection().key(key).senderKeys(random, nodeKeys ->
                {
                    handshakes = new Handshakes(
                        nodeKeys, new Identity(value("identity" + name)), list, random, new InlineWorker());
                    return handshakes;
                }).build();
            }
            assertEquals(id, handshakes.nodeId(id));
            protection.onCycle(0, ByteBuffer.wrap(value("sentAt")).getLong());
        }

        private void assertSends(final String name, final Node receiver, final int kind, final byte[] message)
        {
            final UnsafeBuffer packet = new UnsafeBuffer(new byte[PacketFlyweight.MAX_PACKET_LENGTH]);
            KeyFlyweight.put(
                packet,
                PacketFlyweight.BODY_OFFSET,
                handshakes.localKeyId(),
                handshakes.keyId(receiver.id),
                kind,
                message);
            assertSends(name, receiver, PacketFlyweight.KEY_EXCHANGE, packet, KeyFlyweight.LENGTH);
        }

        private void assertSends(
            final String name, final Node receiver, final byte type, final UnsafeBuffer packet, final int bodyLength)
        {
            final byte[] body = new byte[bodyLength];
            packet.getBytes(PacketFlyweight.BODY_OFFSET, body);
            assertEquals(golden.get(name + ".body"), HexFormat.of().formatHex(body));

            PacketFlyweight.putHeader(
                packet, 0, type, id, packetNumber++, ByteBuffer.wrap(value("sentAt")).getLong());
            final byte[] datagram = new byte[protection.seal(packet, 0, bodyLength)];
            packet.getBytes(0, datagram);
            assertEquals(golden.get(name + ".datagram"), HexFormat.of().formatHex(datagram));
            assertEquals(bodyLength, receiver.protection.open(packet, 0, datagram.length, true));
        }

        /** Processes a golden handshake message and asserts that the response matches the golden file. */
        private void assertResponds(final String name, final String request, final Node sender)
        {
            final byte[] body = value(request + ".body");
            final int kind = KeyFlyweight.kind(new UnsafeBuffer(body), 0);
            assertTrue(kind == KeyFlyweight.OFFER ? handshakes.initiate(sender.id, 0) : handshakes.respond(
                kind, sender.id, 0, clusterKeyId, new UnsafeBuffer(body), KeyFlyweight.MESSAGE_OFFSET));
            assertEquals(
                1, handshakes.poll((next, peerId, address, message) -> assertSends(name, sender, next, message)));
        }
    }

    private byte[] value(final String name)
    {
        return HexFormat.of().parseHex(golden.get(name));
    }

    private void read() throws IOException
    {
        try (InputStream in = ClusterKey.class.getResourceAsStream("/io/hearsay/internal/crypto/golden/exchange-1.txt"))
        {
            String prefix = "";
            for (final String line : new String(in.readAllBytes(), US_ASCII).split("\n"))
            {
                final String[] words = line.split(" ");
                prefix = words[0].equals("name") ? words[1] + "." : prefix;
                if (words.length == 2)
                {
                    golden.put(prefix + words[0], words[1]);
                }
            }
        }
    }

    /** Builds a trust list with both nodes at their member numbers and placeholder keys at all other numbers. */
    private TrustList list(final long one, final long other)
    {
        final OperatorKey operator = new OperatorKey(new byte[ClusterKey.LENGTH]);
        TrustList result = TrustList.create(operator);
        for (int i = 0; i < MEMBERS; i++)
        {
            final byte[] placeholder = new byte[ClusterKey.LENGTH];
            Arrays.fill(placeholder, (byte)(i + 1));
            final byte[] key =
                i == (one & 0xFF) ? value("publicA") : i == (other & 0xFF) ? value("publicB") : placeholder;
            result = result.add("node-" + i, key, operator);
        }
        return result;
    }

    @Test
    void shouldMatchGoldenHandshake() throws IOException
    {
        read();
        list = list(ByteBuffer.wrap(value("senderA")).getLong(), ByteBuffer.wrap(value("senderB")).getLong());
        final Node a = new Node("A");
        final Node b = new Node("B");
        assertArrayEquals(value("publicA"), new Identity(value("identityA")).publicKey());

        a.assertSends("OFFER", b, KeyFlyweight.OFFER, null);
        b.assertResponds("ASK", "OFFER", a);
        a.assertResponds("GIVE", "ASK", b);
        b.assertResponds("RETURN", "GIVE", a);
        a.assertResponds("HAVE", "RETURN", b);
        final byte[] body = value("PushMessage.body");
        final UnsafeBuffer packet = new UnsafeBuffer(new byte[PacketFlyweight.MAX_PACKET_LENGTH]);
        packet.putBytes(PacketFlyweight.BODY_OFFSET, body);
        a.assertSends("PushMessage", b, PacketFlyweight.PUSH_MESSAGE, packet, body.length);
    }
}
