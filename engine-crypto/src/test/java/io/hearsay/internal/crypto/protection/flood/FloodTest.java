package io.hearsay.internal.crypto.protection.flood;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.testing.TestProtection;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that a flood of forged datagrams causes bounded CPU and memory use and does not block genuine senders.
 */
class FloodTest
{
    private static final long NOW_US = TestProtection.NOW_US;
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final int MAX_SENDERS = 64;
    private static final int FLOOD = 200;
    private static final int DERIVATIONS = 64;
    private static final int UNLISTED_DERIVATIONS = 32;
    private static final int MAX_BYTES_PER_DERIVATION = 16 * 1024;

    private final SplittableRandom random = new SplittableRandom(1);
    private final UnsafeBuffer received =
        new UnsafeBuffer(ByteBuffer.allocateDirect(PacketFlyweight.MAX_PACKET_LENGTH));
    private final int[] counts = new int[-PacketProtection.MALFORMED + 1];
    private PacketProtection receiver;
    private long nowNs;

    @AfterEach
    void close()
    {
        receiver.close();
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldLimitDerivationsAndStillAcceptListedSenders(final Algorithm algorithm)
    {
        launch(algorithm);
        final Forgery forgery = new Forgery(algorithm, 20);
        for (int cycle = 1; cycle <= 50; cycle++)
        {
            cycle();
            for (int i = 0; i < FLOOD; i++)
            {
                open(forgery.of(random.nextLong(), random.nextLong(), NOW_US), false);
            }
            assertEquals(cycle * UNLISTED_DERIVATIONS, counts[-PacketProtection.NOT_AUTHENTIC]);
            assertEquals(
                cycle * (FLOOD - UNLISTED_DERIVATIONS), counts[-PacketProtection.DERIVATIONS_EXHAUSTED]);

            // Forged senders are not added to the sender table, so genuine senders still fit.
            assertEquals(9, open(seal(algorithm, cycle, 1), true), "new sender at a listed address");
            assertEquals(9, open(seal(algorithm, cycle, 2), false), "known sender at an unlisted address");
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldLimitDerivationsForSpoofedAddresses(final Algorithm algorithm)
    {
        launch(algorithm);
        assertEquals(9, open(seal(algorithm, 1, 1), true));
        final Forgery forgery = new Forgery(algorithm, 20);
        for (int cycle = 1; cycle <= 50; cycle++)
        {
            cycle();
            for (int i = 0; i < FLOOD; i++)
            {
                open(forgery.of(random.nextLong(), random.nextLong(), NOW_US), random.nextBoolean());
            }
            assertEquals(cycle * DERIVATIONS, counts[-PacketProtection.NOT_AUTHENTIC]);
            assertEquals(9, open(seal(algorithm, 1, 1 + cycle), false), "known senders need no derivation");
        }
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldPreserveStateOfSpoofedSender(final Algorithm algorithm)
    {
        launch(algorithm);
        final Forgery forgery = new Forgery(algorithm, 20);
        long number = 1L << 32;
        assertEquals(9, open(seal(algorithm, 7, number++), false));
        for (int cycle = 0; cycle < 50; cycle++)
        {
            cycle();
            for (int i = 0; i < FLOOD; i++)
            {
                // No forged packet number, whether near or in another epoch, may advance the replay window or evict a
                // key.
                final long forged = switch (i % 3)
                {
                    case 0 -> number + random.nextInt(100);
                    case 1 -> number + random.nextLong(1L << 62);
                    default -> random.nextLong();
                };
                assertTrue(open(forgery.of(7, forged, NOW_US), random.nextBoolean()) < 0);
            }
            assertEquals(9, open(seal(algorithm, 7, number++), false));
            assertEquals(9, open(seal(algorithm, 7, number++), false));
        }
        cycle();
        assertEquals(9, open(seal(algorithm, 7, (1L << 32) - 1), false), "packet from the previous key epoch");
    }

    /** Half of the sender table is reserved for addresses that discovery lists. */
    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldReserveCapacityForListedSenders(final Algorithm algorithm)
    {
        launch(algorithm);
        for (int id = 1; id <= 8; id++)
        {
            assertEquals(9, open(seal(algorithm, id, 1), true));
        }
        for (int i = 0; i < 2 * MAX_SENDERS; i++)
        {
            cycle();
            open(seal(algorithm, 1_000 + i, 1), false);
        }

        assertEquals(MAX_SENDERS / 2, counts[0] - 8);
        assertEquals(2 * MAX_SENDERS - MAX_SENDERS / 2, counts[-PacketProtection.SENDERS_FULL]);
        for (int id = 1; id <= 8; id++)
        {
            assertEquals(9, open(seal(algorithm, id, 2), false));
        }
        cycle();
        assertEquals(9, open(seal(algorithm, 9, 1), true));

        nowNs += 121_000_000_000L;
        for (int i = 0; i < MAX_SENDERS / DERIVATIONS; i++)
        {
            cycle();
        }
        assertEquals(9, open(TestProtection.seal(
            algorithm, TestProtection.KEY, PUSH, 9, 2, NOW_US + nowNs / 1_000, new byte[9]), true),
            "after idle senders were evicted");
    }

    /** The most expensive forged datagram may allocate no more than one key derivation does. */
    @ParameterizedTest
    @EnumSource(names = "NONE", mode = Mode.EXCLUDE)
    void shouldAllocateLittleForAForgedDatagram(final Algorithm algorithm)
    {
        launch(algorithm);
        final byte[] forged = new Forgery(algorithm, 64).of(1, 1, NOW_US);
        final long[] sender = {0};
        Allocation.assertEndsAt((long)FLOOD * MAX_BYTES_PER_DERIVATION, 20, () ->
        {
            for (int i = 0; i < FLOOD; i++)
            {
                cycle();
                received.putBytes(0, forged);
                received.putLong(PacketFlyweight.SENDER_OFFSET, sender[0]++);
                assertEquals(PacketProtection.NOT_AUTHENTIC, receiver.open(received, 0, forged.length, true));
            }
        });
    }

    private void launch(final Algorithm algorithm)
    {
        receiver = TestProtection.build(
            algorithm, TestProtection.KEY, new Settings().set(EngineOption.MAX_SENDERS, MAX_SENDERS));
        cycle();
    }

    private void cycle()
    {
        // Advance far enough to refill the key derivation budget for a full duty cycle.
        nowNs += 8_000_000;
        receiver.onCycle(nowNs, NOW_US + nowNs / 1_000);
    }

    private static byte[] seal(final Algorithm algorithm, final long sender, final long packetNumber)
    {
        return TestProtection.seal(algorithm, TestProtection.KEY, PUSH, sender, packetNumber, NOW_US, new byte[9]);
    }

    private int open(final byte[] datagram, final boolean discovered)
    {
        received.putBytes(0, datagram);
        final int result = receiver.open(received, 0, datagram.length, discovered);
        counts[Math.max(0, -result)]++;
        return result;
    }
}
