package io.hearsay.internal.crypto.protection;

import java.lang.reflect.Proxy;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.testing.TestPacket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests per-node sender keys. The keys are copied between nodes directly instead of through handshakes.
 */
class NodeProtectionTest
{
    private static final long ALICE = 0xA1;
    private static final long BOB = 0xB0;
    private static final long SWEEP_NS = TimeUnit.MILLISECONDS.toNanos(NodeKeys.SWEEP_MS);
    private static final int BODY_LENGTH = 43;

    private final Random random = new Random(1);
    private NodeKeys alicesKeys;
    private NodeKeys bobsKeys;
    private final Keyring alice = protection(true);
    private final Keyring bob = protection(false);
    private long packetNumber;
    private long nowNs;

    private Keyring protection(final boolean isAlice)
    {
        try (ClusterKey key = TestPacket.key(1))
        {
            final Keyring protection = new ClusterProtection().key(key).senderKeys(random, nodeKeys ->
            {
                alicesKeys = isAlice ? nodeKeys : alicesKeys;
                bobsKeys = isAlice ? bobsKeys : nodeKeys;
                return noHandshakes();
            }).build();
            protection.onCycle(0, TestPacket.NOW_US);
            return protection;
        }
    }

    static SenderKeys noHandshakes()
    {
        return (SenderKeys)Proxy.newProxyInstance(
            SenderKeys.class.getClassLoader(), new Class<?>[]{SenderKeys.class}, (proxy, method, arguments) -> null);
    }

    @AfterEach
    void close()
    {
        alice.close();
        bob.close();
    }

    private TestPacket sealed(final long sender)
    {
        return TestPacket.sealed(alice, sender, packetNumber++, TestPacket.NOW_US);
    }

    private void distributeKeys()
    {
        bobsKeys.put(ALICE, alicesKeys.localKeys());
    }

    private void sweep()
    {
        nowNs += SWEEP_NS;
        bob.onCycle(nowNs, TestPacket.NOW_US);
    }

    @Test
    void shouldAcceptOnlyKnownSenderKeys()
    {
        assertEquals(PacketProtection.UNKNOWN_KEY, sealed(ALICE).open(bob, true));
        distributeKeys();
        assertEquals(BODY_LENGTH, sealed(ALICE).open(bob, true));
        assertEquals(PacketProtection.UNKNOWN_KEY, sealed(BOB).open(bob, true), "spoofed sender ID");
        bobsKeys.revoke(id -> id == ALICE);
        assertEquals(PacketProtection.UNKNOWN_KEY, sealed(ALICE).open(bob, true), "revoked sender");
    }

    @Test
    void shouldAcceptClusterKeyOnlyForHandshakes()
    {
        distributeKeys();
        try (ClusterKey key = TestPacket.key(1); Keyring attacker = new ClusterProtection().key(key).build())
        {
            final TestPacket message = TestPacket.sealed(attacker, ALICE, 1, TestPacket.NOW_US);
            assertEquals(PacketProtection.UNKNOWN_KEY, message.open(bob, true));
            final String reason = bob.explain(PacketProtection.UNKNOWN_KEY, message.buffer, TestPacket.OFFSET);
            assertTrue(reason.contains("has no identity"), reason);

            final TestPacket exchange = TestPacket.sealed(
                attacker, PacketFlyweight.KEY_EXCHANGE, ALICE, Long.MAX_VALUE, TestPacket.NOW_US,
                new byte[BODY_LENGTH]);
            assertEquals(BODY_LENGTH, exchange.open(bob, true));
            assertEquals(BODY_LENGTH, sealed(ALICE).open(bob, true), "handshakes must not advance the replay window");
            assertEquals(BODY_LENGTH, TestPacket.sealed(
                alice, PacketFlyweight.KEY_EXCHANGE, ALICE, packetNumber, TestPacket.NOW_US, new byte[BODY_LENGTH])
                .open(bob, true), "the attacker's packet numbers must not block handshakes");
        }
    }

    @Test
    void shouldRetirePreviousKeyOnceNextIsUsed()
    {
        distributeKeys();
        final int before = bobsKeys.keyId(ALICE);
        alicesKeys.generateKey();
        distributeKeys();
        assertNotEquals(before, bobsKeys.keyId(ALICE));
        for (int i = 0; i < 10; i++)
        {
            sweep();
            assertEquals(BODY_LENGTH, sealed(ALICE).open(bob, true), "the previous key is still active");
        }

        final TestPacket late = sealed(ALICE);
        final TestPacket tooLate = sealed(ALICE);
        alicesKeys.activateKey();
        assertEquals(BODY_LENGTH, sealed(ALICE).open(bob, true));
        assertEquals(BODY_LENGTH, late.open(bob, true));
        sweep();
        sweep();
        assertEquals(PacketProtection.UNKNOWN_KEY, tooLate.open(bob, true));
        assertEquals(BODY_LENGTH, sealed(ALICE).open(bob, true));
    }

    @Test
    void shouldRecoverFromReorderedKeyUpdates()
    {
        final byte[] late = alicesKeys.localKeys();
        alicesKeys.generateKey();
        alicesKeys.activateKey();
        distributeKeys();
        bobsKeys.put(ALICE, late);
        assertEquals(BODY_LENGTH, sealed(ALICE).open(bob, true), "the displaced key must still be accepted");
        distributeKeys();
        assertEquals(alicesKeys.localKeyId(), bobsKeys.keyId(ALICE));
        assertEquals(BODY_LENGTH, sealed(ALICE).open(bob, true));
    }

    @Test
    void shouldLimitIncarnationsPerMember()
    {
        for (int i = 0; i < 100; i++)
        {
            bobsKeys.put(ALICE + (i << 8), alicesKeys.localKeys());
            sweep();
        }

        int count = 0;
        for (int i = 0; i < 100; i++)
        {
            count += bobsKeys.keyId(ALICE + (i << 8)) == SenderKeys.NO_KEY ? 0 : 1;
        }
        assertEquals(8, count);
        assertEquals(alicesKeys.localKeyId(), bobsKeys.keyId(ALICE + (99 << 8)));
    }

    @Test
    void shouldNotAllocate()
    {
        distributeKeys();
        final TestPacket packet = new TestPacket();
        Allocation.assertEndsAt(0, 10, () ->
        {
            for (int i = 0; i < 10_000; i++)
            {
                if (i % 100 == 0)
                {
                    sweep();
                }
                PacketFlyweight.putHeader(
                    packet.buffer, TestPacket.OFFSET, PacketFlyweight.PUSH_MESSAGE, ALICE, packetNumber++,
                    TestPacket.NOW_US);
                packet.length = alice.seal(packet.buffer, TestPacket.OFFSET, BODY_LENGTH);
                assertEquals(BODY_LENGTH, packet.openInPlace(bob, true));
            }
        });
    }
}
