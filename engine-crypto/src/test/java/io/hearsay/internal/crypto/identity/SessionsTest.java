package io.hearsay.internal.crypto.identity;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Sha256;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.protection.ClusterProtection;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SessionsTest
{
    private static final int BODY_LENGTH = 43;

    @TempDir
    Path directory;

    private final UnsafeBuffer packet = new UnsafeBuffer(new byte[256]);
    private TestNode a;
    private TestNode b;
    private TestNode m;
    private long packetNumber;
    private long nowNs;

    @BeforeEach
    void connect()
    {
        final Path files = new TestCa("root").issue("replica").writeTo(directory, new TestCa("root"));
        a = TestNode.of(files, new Random(1));
        b = TestNode.of(files, new Random(2));
        m = TestNode.of(files, new Random(3));
        for (final TestNode initiator : List.of(a, b, m))
        {
            Stream.of(a, b, m).filter(other -> other != initiator).forEach(initiator::connectTo);
        }
    }

    @Test
    void shouldLetOnlyReceiverOpenUnicastPacketOnce()
    {
        final byte[] sealed = seal(a, b);

        assertEquals(PacketProtection.UNKNOWN_KEY, open(m, sealed));
        assertEquals(PacketProtection.UNKNOWN_KEY, open(a, sealed));
        assertEquals(BODY_LENGTH, open(b, sealed));
        assertEquals(PacketProtection.REPLAYED, open(b, sealed));
    }

    @Test
    void shouldRejectEveryModification()
    {
        final byte[] sealed = seal(a, b);
        for (int bit = 0; bit < sealed.length * Byte.SIZE; bit++)
        {
            final byte[] modified = sealed.clone();
            modified[bit / Byte.SIZE] ^= (byte)(1 << bit % Byte.SIZE);
            assertTrue(open(b, modified) < 0, "bit " + bit);
        }
        assertEquals(BODY_LENGTH, open(b, sealed));
    }

    @Test
    void shouldRetireReplacedSessionAndExpireUnreplacedOne()
    {
        final byte[] delayed = seal(a, b);
        final byte[] tooLate = seal(a, b);
        a.connectTo(b);
        assertEquals(BODY_LENGTH, open(b, seal(a, b)));
        assertEquals(BODY_LENGTH, open(b, delayed));
        assertEquals(BODY_LENGTH, open(b, seal(a, b)));

        advance(20);
        assertEquals(PacketProtection.UNKNOWN_KEY, open(b, tooLate));
        assertEquals(BODY_LENGTH, open(a, seal(b, a)));

        advance(70 * 60);
        assertFalse(b.credentials.hasSession(a.id()));
    }

    @Test
    void shouldKeepSessionInUseDespiteUnconfirmedHandshakes()
    {
        assertEquals(BODY_LENGTH, open(b, seal(a, b)));
        for (int i = 0; i < 10; i++)
        {
            assertEquals(a.id(), b.respond(a.initiate().request()).peerId());
        }

        assertEquals(BODY_LENGTH, open(b, seal(a, b)));
        assertEquals(BODY_LENGTH, open(a, seal(b, a)));
    }

    @Test
    void shouldRestrictHandshakePacketsToHoldersOfClusterKey()
    {
        try (ClusterKey key = ClusterKey.take(Sha256.digest("key", new byte[0]));
            PacketProtection keyed = new ClusterProtection().key(key).credentials(created -> b.credentials).build())
        {
            for (final PacketProtection sender : List.of(keyed, m.protection))
            {
                for (final PacketProtection receiver : List.of(keyed, m.protection))
                {
                    PacketFlyweight.putHeader(packet, 0, PacketFlyweight.KEY_EXCHANGE, 7, packetNumber++, 0);
                    receiver.onCycle(0, 0);

                    assertEquals(
                        sender == receiver ? BODY_LENGTH : PacketProtection.UNKNOWN_KEY,
                        receiver.open(packet, 0, sender.seal(packet, 0, BODY_LENGTH), true));
                }
            }
        }
    }

    @Test
    void shouldNotAllocate()
    {
        final long sender = a.id();
        Allocation.assertEndsAt(0, 10, () ->
        {
            for (int i = 0; i < 5_000; i++)
            {
                nowNs += MS_NS;
                b.protection.onCycle(nowNs, 0);
                b.credentials.poll(b, TestNode.NOW_MS + nowNs / MS_NS);
                putHeader(sender);
                final int length = a.protection.sealFor(b.id(), packet, BODY_LENGTH);
                assertEquals(BODY_LENGTH, b.protection.open(packet, 0, length, true));
                assertNotNull(b.credentials.verifier(sender, 0));
            }
        });
    }

    private void advance(final int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            nowNs += SECOND_NS;
            List.of(a, b).forEach(node -> node.protection.onCycle(nowNs, 0));
        }
    }

    private void putHeader(final long sender)
    {
        PacketFlyweight.putHeader(packet, 0, PacketFlyweight.PUSH_MESSAGE, sender, packetNumber++, 0);
    }

    private byte[] seal(final TestNode from, final TestNode to)
    {
        putHeader(from.id());
        return Arrays.copyOf(packet.byteArray(), from.protection.sealFor(to.id(), packet, BODY_LENGTH));
    }

    private static int open(final TestNode receiver, final byte[] sealed)
    {
        return receiver.protection.open(new UnsafeBuffer(sealed.clone()), 0, sealed.length, true);
    }
}
