package io.hearsay.internal.crypto.protection;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.hearsay.internal.core.spi.Credentials;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.HkdfSha256;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.testing.ReferenceCiphers;
import io.hearsay.internal.crypto.testing.TestPacket;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Searches heap dumps for key material to verify that retired keys are zeroed while their keyrings remain reachable.
 */
class KeyWipeTest
{
    private static final Set<Algorithm> KEYED = EnumSet.complementOf(EnumSet.of(Algorithm.NONE));
    private static final int OLD = 0;
    private static final int NEW = 100;

    @TempDir
    Path directory;

    private final List<Secret> secrets = new ArrayList<>();

    /** A 32-byte secret to search for. Its bits are stored inverted, so that the search does not find this copy. */
    private record Secret(int key, String name, long[] inverted)
    {
    }

    @Test
    void shouldWipeRemovedAndClosedKeys() throws IOException
    {
        final List<Keyring> rings = new ArrayList<>();
        for (final Algorithm algorithm : KEYED)
        {
            watch(algorithm, OLD);
            watch(algorithm, NEW);
            rings.add(ring(algorithm));
            rings.add(ring(algorithm));
        }
        exchange(rings, 1);
        assertFound(OLD, "the search must find active keys");

        for (int i = 0; i < rings.size(); i++)
        {
            try (ClusterKey key = key(algorithmOf(i), NEW))
            {
                rings.get(i).addKey(key);
                rings.get(i).useKey(key.id());
            }
        }
        exchange(rings, 2);
        for (int i = 0; i < rings.size(); i++)
        {
            try (ClusterKey key = key(algorithmOf(i), OLD))
            {
                rings.get(i).removeKey(key.id());
            }
        }
        exchange(rings, 3);
        assertEquals(Set.of(), found(OLD), "removed keys remain in the heap");
        assertFound(NEW, "the search must find active keys");

        rings.forEach(Keyring::close);
        assertEquals(Set.of(), found(NEW), "keys remain in the heap after close");
        Reference.reachabilityFence(rings);
    }

    /** Forward secrecy requires that a replaced session key does not remain in memory. */
    @Test
    void shouldWipeRetiredSessionKeys() throws IOException
    {
        final List<Keyring> rings = new ArrayList<>();
        final List<Sessions> sessions = new ArrayList<>();
        for (final Algorithm algorithm : KEYED)
        {
            watch(algorithm, OLD);
            watch(algorithm, NEW);
            rings.add(nodeRing(algorithm, sessions));
            rings.add(nodeRing(algorithm, sessions));
        }
        addSessions(rings, sessions, OLD);
        assertFound(OLD, "the search must find active keys");

        addSessions(rings, sessions, NEW);
        rings.forEach(ring -> ring.onCycle(2 * PeerSessions.RETIREMENT_NS, TestPacket.NOW_US));
        assertEquals(Set.of(), found(OLD), "replaced keys remain in the heap");
        assertFound(NEW, "the search must find active keys");
        rings.forEach(Keyring::close);
        assertEquals(Set.of(), found(NEW), "keys remain in the heap after close");
        Reference.reachabilityFence(rings);
    }

    /** Adds a session to each pair of nodes, and sends a packet from the first node to the second. */
    private static void addSessions(final List<Keyring> rings, final List<Sessions> sessions, final int key)
    {
        for (int i = 0; i < rings.size(); i += 2)
        {
            final Algorithm algorithm = algorithmOf(i);
            sessions.get(i).reset(TestPacket.SENDER);
            sessions.get(i).add(1, new Sessions.Secrets(key(algorithm, key), TestPacket.key(key)), true);
            sessions.get(i + 1).add(
                TestPacket.SENDER, new Sessions.Secrets(TestPacket.key(key), key(algorithm, key)), false);

            final UnsafeBuffer packet = new UnsafeBuffer(new byte[128]);
            PacketFlyweight.putHeader(packet, 0, PacketFlyweight.PUSH_MESSAGE, TestPacket.SENDER, 0, TestPacket.NOW_US);
            assertEquals(9, rings.get(i + 1).open(packet, 0, sessions.get(i).sealFor(1, packet, 9), true));
        }
    }

    private static Keyring nodeRing(final Algorithm algorithm, final List<Sessions> sessions)
    {
        return new ClusterProtection().algorithm(algorithm).credentials(created ->
        {
            sessions.add(created);
            return (Credentials)Proxy.newProxyInstance(
                Credentials.class.getClassLoader(), new Class<?>[]{Credentials.class}, (proxy, method, args) -> null);
        }).build();
    }

    private void assertFound(final int key, final String message) throws IOException
    {
        final Set<String> found = found(key);
        for (final Algorithm algorithm : KEYED)
        {
            assertTrue(found.contains(algorithm + " packet key"), message + ": " + found);
            assertTrue(found.contains(algorithm + " inner key"), message + ": " + found);
        }
    }

    private static Algorithm algorithmOf(final int ring)
    {
        return List.copyOf(KEYED).get(ring / 2);
    }

    private static ClusterKey key(final Algorithm algorithm, final int key)
    {
        return ClusterKey.take(bytes(algorithm, key));
    }

    private static byte[] bytes(final Algorithm algorithm, final int key)
    {
        final byte[] bytes = new byte[ClusterKey.LENGTH];
        new SplittableRandom(key + algorithm.number()).nextBytes(bytes);
        return bytes;
    }

    private static Keyring ring(final Algorithm algorithm)
    {
        try (ClusterKey key = key(algorithm, OLD))
        {
            return new ClusterProtection().algorithm(algorithm).key(key).build();
        }
    }

    /** Sends one forged and one genuine packet from the first keyring in each pair to the second. */
    private static void exchange(final List<Keyring> rings, final long packetNumber)
    {
        for (int i = 0; i < rings.size(); i += 2)
        {
            final Keyring receiver = rings.get(i + 1);
            receiver.onCycle(packetNumber, TestPacket.NOW_US);
            final TestPacket packet =
                TestPacket.sealed(rings.get(i), TestPacket.SENDER, 10 * packetNumber, TestPacket.NOW_US);
            assertTrue(packet.flipped(8 * PacketFlyweight.SENDER_OFFSET).open(receiver, true) < 0);
            assertEquals(43, packet.open(receiver, true));
        }
    }

    private void watch(final Algorithm algorithm, final int number)
    {
        final byte[] clusterKey = bytes(algorithm, number);
        watch(number, algorithm + " cluster key", clusterKey, 0, 0);

        final byte[] pseudoRandomKey = ReferenceCiphers.hmac(new byte[0], clusterKey);
        watch(number, algorithm + " pseudorandom key", pseudoRandomKey, 0, 0);
        watch(number, algorithm + " inner key", pseudoRandomKey, 0, 0x36);
        watch(number, algorithm + " outer key", pseudoRandomKey, 0, 0x5c);

        final byte[] packetKey = new byte[algorithm.keyLength()];
        final ByteBuffer info = ByteBuffer.allocate(22).put("hearsay 1".getBytes(US_ASCII)).put(algorithm.number());
        info.putLong(TestPacket.SENDER).putInt(0);
        new HkdfSha256(clusterKey, new byte[0]).expand(info.array(), packetKey, packetKey.length);
        watch(number, algorithm + " packet key", packetKey, 0, 0);
        for (int offset = 32; offset < packetKey.length; offset += 32)
        {
            watch(number, algorithm + " packet key " + offset, packetKey, offset, 0);
        }
    }

    private void watch(final int key, final String name, final byte[] bytes, final int offset, final int mask)
    {
        final long[] inverted = new long[4];
        for (int i = 0; i < 32; i++)
        {
            inverted[i / 8] = inverted[i / 8] << 8 | (~(bytes[offset + i] ^ mask) & 0xFF);
        }
        secrets.add(new Secret(key, name, inverted));
    }

    private Set<String> found(final int key) throws IOException
    {
        final Path file = directory.resolve("reachable.hprof");
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class).dumpHeap(file.toString(), true);
        final List<Secret> sought = secrets.stream().filter(secret -> secret.key == key).toList();
        // This filter on the first two bytes rejects almost every offset with one array access.
        final boolean[] isPrefix = new boolean[1 << Short.SIZE];
        sought.forEach(secret -> isPrefix[(int)(secret.inverted[0] >>> Long.SIZE - Short.SIZE)] = true);
        final Set<String> found = new TreeSet<>();
        try (FileChannel channel = FileChannel.open(file))
        {
            final MappedByteBuffer dump = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
            final UnsafeBuffer bytes = new UnsafeBuffer(dump);
            final int last = dump.limit() - 32;
            int prefix = ~bytes.getByte(0) & 0xFF;
            for (int at = 0; at <= last; at++)
            {
                prefix = (prefix << 8 | ~bytes.getByte(at + 1) & 0xFF) & 0xFFFF;
                for (int i = 0; isPrefix[prefix] && i < sought.size(); i++)
                {
                    if (isAt(dump, at, sought.get(i)))
                    {
                        found.add(sought.get(i).name);
                    }
                }
            }
        }
        Files.delete(file);
        return found;
    }

    private static boolean isAt(final MappedByteBuffer dump, final int at, final Secret secret)
    {
        boolean isSame = true;
        for (int i = 0; i < secret.inverted.length; i++)
        {
            isSame &= ~dump.getLong(at + i * Long.BYTES) == secret.inverted[i];
        }
        return isSame;
    }
}
