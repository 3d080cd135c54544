package io.hearsay.internal.crypto.protection;

import java.nio.ByteOrder;
import java.util.Set;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.testing.TestPacket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static io.hearsay.internal.core.spi.PacketProtection.DERIVATIONS_EXHAUSTED;
import static io.hearsay.internal.core.spi.PacketProtection.NOT_AUTHENTIC;
import static io.hearsay.internal.core.spi.PacketProtection.REPLAYED;
import static io.hearsay.internal.core.spi.PacketProtection.SENDERS_FULL;
import static io.hearsay.internal.core.spi.PacketProtection.STALE;
import static io.hearsay.internal.core.spi.PacketProtection.TOO_OLD;
import static io.hearsay.internal.core.spi.PacketProtection.UNKNOWN_KEY;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests replay protection, timestamp checks, sender eviction and key derivation limits.
 */
class SuiteProtectionTest
{
    private static final long SECOND_US = 1_000_000;
    private static final long NOW_US = TestPacket.NOW_US;
    private static final long EPOCH = 1L << 32;
    private static final int BODY_LENGTH = 43;
    private static final int MAX_SENDERS = DerivationBudget.LIMIT;
    private static final int WINDOW = 16_384;

    private final Settings settings = new Settings().set(EngineOption.MAX_SENDERS, MAX_SENDERS);
    private Algorithm algorithm;
    private SuiteProtection receiver;
    private long nowNs;

    @ParameterizedTest
    @EnumSource
    void shouldRejectReplay(final Algorithm algorithm)
    {
        launch(algorithm);
        final TestPacket packet = packet(1, 5);

        assertEquals(BODY_LENGTH, packet.open(receiver, true));
        assertEquals(REPLAYED, packet.open(receiver, true));
        assertEquals(BODY_LENGTH, packet(1, 4).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(1, 5 + WINDOW).open(receiver, true));
        assertEquals(TOO_OLD, packet(1, 3).open(receiver, true));
        assertEquals(TOO_OLD, packet.open(receiver, true));
        assertEquals(BODY_LENGTH, packet(1, 6).open(receiver, true));
        assertEquals(1, receiver.senderCount());
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepSeparateWindowPerSender(final Algorithm algorithm)
    {
        launch(algorithm);
        for (int id = 1; id <= MAX_SENDERS; id++)
        {
            assertEquals(BODY_LENGTH, packet(id, 5).open(receiver, true));
            assertEquals(REPLAYED, packet(id, 5).open(receiver, true));
        }
        assertEquals(MAX_SENDERS, receiver.senderCount());
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectStalePacketFromUnknownSender(final Algorithm algorithm)
    {
        launch(algorithm);
        final long skewUs = 60 * SECOND_US;
        for (final long sentAtUs : new long[]{
            NOW_US - skewUs - 1, NOW_US + skewUs + 1, 0, -1, Long.MIN_VALUE, Long.MAX_VALUE})
        {
            assertEquals(STALE, packet(1, 1, sentAtUs).open(receiver, true), "sent at " + sentAtUs);
        }
        assertEquals(0, receiver.senderCount());

        assertEquals(BODY_LENGTH, packet(1, 1, NOW_US - skewUs).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(2, 1, NOW_US + skewUs).open(receiver, true));
        assertEquals(REPLAYED, packet(1, 1).open(receiver, true));
    }

    /** The receiver may already have accepted such a packet before a restart. */
    @ParameterizedTest
    @EnumSource
    void shouldRejectStalePacketThatMayPredateFirstContact(final Algorithm algorithm)
    {
        launch(algorithm);
        assertEquals(BODY_LENGTH, packet(1, 5, NOW_US - 50 * SECOND_US).open(receiver, true));
        advance(50 * SECOND_NS);
        assertEquals(STALE, packet(1, 6, NOW_US - 11 * SECOND_US).open(receiver, true));
        assertEquals(STALE, packet(1, 4, NOW_US - 11 * SECOND_US).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(1, 4, NOW_US - 9 * SECOND_US).open(receiver, true));
        advance(100 * SECOND_NS);
        assertEquals(STALE, packet(1, 7, NOW_US + 60 * SECOND_US).open(receiver, true));

        // Even with the maximum clock skew, this packet was sent after first contact, so the replay window covers it.
        assertEquals(BODY_LENGTH, packet(1, 7, NOW_US + 61 * SECOND_US).open(receiver, true));
    }

    @Test
    void shouldReportNameOfMismatchedAlgorithm()
    {
        launch(Algorithm.AES_256_OCB);
        final TestPacket packet = packet(1, 1);
        packet.buffer.putByte(TestPacket.OFFSET + PacketFlyweight.ALGORITHM_OFFSET, Algorithm.AES_256_GCM.number());
        final String text = receiver.explain(UNKNOWN_KEY, packet.buffer, TestPacket.OFFSET);
        assertTrue(text.contains("uses algorithm AES-256-GCM, but this node accepts only AES-256-OCB"), text);
    }

    @Test
    void shouldRejectStalePacketsAfterReplayIntroducedSender()
    {
        launch(Algorithm.AES_256_OCB);
        final TestPacket[] recorded = new TestPacket[6];
        for (int i = 0; i < recorded.length; i++)
        {
            recorded[i] = packet(1, 1 + i, NOW_US - 50 * SECOND_US + i);
        }
        assertEquals(BODY_LENGTH, recorded[0].open(receiver, true), "the first packet is still fresh");
        for (int i = 1; i < recorded.length; i++)
        {
            advance(110 * SECOND_NS);
            assertEquals(STALE, recorded[i].open(receiver, true));
        }
    }

    @Test
    void shouldSpendNoDerivationOnStaleOrReplayedOrForeignPackets()
    {
        launch(Algorithm.AES_256_OCB);
        assertEquals(BODY_LENGTH, packet(1, 1).open(receiver, true));
        for (int i = 0; i < 100; i++)
        {
            assertEquals(STALE, packet(2 + i, 1, 0).open(receiver, true));
            assertEquals(REPLAYED, packet(1, 1).open(receiver, true));
            final TestPacket foreign = packet(2 + i, 2);
            foreign.buffer.putInt(TestPacket.OFFSET + PacketFlyweight.KEY_ID_OFFSET, 0);
            assertEquals(UNKNOWN_KEY, foreign.open(receiver, true));
            assertEquals(NOT_AUTHENTIC, packet(1, 100 + i).flipped(8 * 40).open(receiver, true));
        }
        for (int i = 1; i < DerivationBudget.LIMIT; i++)
        {
            assertEquals(BODY_LENGTH, packet(1_000 + i, 1).open(receiver, true));
        }
        assertEquals(SENDERS_FULL, packet(2_000, 1).open(receiver, true));
    }

    @Test
    void shouldServeDiscoveredAddressesFirst()
    {
        launch(Algorithm.AES_256_OCB);
        int id = 1;
        for (int i = 0; i < DerivationBudget.UNLISTED_LIMIT; i++)
        {
            assertEquals(NOT_AUTHENTIC, forged(id++, 1).open(receiver, false));
        }
        assertEquals(DERIVATIONS_EXHAUSTED, packet(id++, 1).open(receiver, false));

        for (int i = 0; i < DerivationBudget.LIMIT - DerivationBudget.UNLISTED_LIMIT; i++)
        {
            assertEquals(BODY_LENGTH, packet(id++, 1).open(receiver, true));
        }
        assertEquals(DERIVATIONS_EXHAUSTED, packet(id, 1).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(id - 1, 2).open(receiver, false), "known senders need no derivation");

        advance(1);
        assertEquals(BODY_LENGTH, packet(id, 1).open(receiver, false));
    }

    @Test
    void shouldBoundDerivationsForForgedEpochsOfKnownSender()
    {
        launch(Algorithm.AES_256_OCB);
        assertEquals(BODY_LENGTH, packet(1, 1).open(receiver, true));
        for (int i = 1; i < DerivationBudget.LIMIT; i++)
        {
            assertEquals(NOT_AUTHENTIC, forged(1, i * EPOCH).open(receiver, true));
        }
        assertEquals(DERIVATIONS_EXHAUSTED, packet(1, EPOCH).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(1, 2).open(receiver, true));

        advance(1);
        assertEquals(BODY_LENGTH, packet(1, EPOCH).open(receiver, true));
    }

    @Test
    void shouldNeedNoDerivationsForClearText()
    {
        settings.set(EngineOption.MAX_SENDERS, 100);
        launch(Algorithm.NONE);
        for (int id = 1; id <= 100; id++)
        {
            assertEquals(BODY_LENGTH, packet(id, 1).open(receiver, true));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTwoEpochs(final Algorithm algorithm)
    {
        launch(algorithm);
        for (final long boundary : new long[]{EPOCH, 2 * EPOCH, 1L << 63, -EPOCH})
        {
            for (int i = -40; i < 40; i += 2)
            {
                assertEquals(BODY_LENGTH, packet(1, boundary + i).open(receiver, true));
            }
            // Late packets from both epochs use cached keys, so they are accepted although the derivation budget is
            // exhausted.
            spendDerivations();
            for (int i = -39; i < 40; i += 2)
            {
                assertEquals(BODY_LENGTH, packet(1, boundary - i).open(receiver, true));
                assertEquals(REPLAYED, packet(1, boundary - i).open(receiver, true));
            }
            assertEquals(TOO_OLD, packet(1, boundary + 38 - WINDOW).open(receiver, true));
            advance(1);
        }
        assertEquals(1, receiver.senderCount());
    }

    @Test
    void shouldAcceptEarlierEpochAfterFirstContact()
    {
        launch(Algorithm.AES_256_OCB);
        assertEquals(BODY_LENGTH, packet(1, 7 * EPOCH + 3).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(1, 7 * EPOCH - 3).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(1, 9 * EPOCH + 1).open(receiver, true));
        assertEquals(TOO_OLD, packet(1, 7 * EPOCH + 4).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(1, 9 * EPOCH - 1).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(1, -1).open(receiver, true));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectNewSenderWhenTableIsFull(final Algorithm algorithm)
    {
        launch(algorithm);
        fillTable();
        assertEquals(SENDERS_FULL, packet(100, 1).open(receiver, true));
        assertEquals(STALE, packet(100, 1, 0).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(1, 2).open(receiver, true));
        assertEquals(MAX_SENDERS, receiver.senderCount());
    }

    @Test
    void shouldEvictSenderWithFutureTimestampAfterOneHour()
    {
        launch(Algorithm.AES_256_OCB);
        assertEquals(BODY_LENGTH, packet(1, 1).open(receiver, true));
        final TestPacket ahead = packet(1, 2, NOW_US + 3_600 * SECOND_US);
        assertEquals(BODY_LENGTH, ahead.open(receiver, true));
        assertEquals(STALE, packet(1, 3, NOW_US + 3_600 * SECOND_US + 1).open(receiver, true));
        assertEquals(STALE, packet(1, 3, Long.MAX_VALUE).open(receiver, true));

        advance(3_600 * SECOND_NS);
        assertEquals(1, receiver.senderCount());
        assertEquals(REPLAYED, ahead.open(receiver, true));
        advance(61 * SECOND_NS);
        assertEquals(0, receiver.senderCount());
        assertEquals(STALE, ahead.open(receiver, true));
    }

    /** Future timestamps delay eviction, so a key holder could use them to fill the sender table for an hour. */
    @Test
    void shouldRejectFutureTimestampFromUnlistedSender()
    {
        launch(Algorithm.AES_256_OCB);
        assertEquals(BODY_LENGTH, packet(1, 1).open(receiver, false));
        assertEquals(STALE, packet(1, 2, NOW_US + 61 * SECOND_US).open(receiver, false));
    }

    @Test
    void shouldExplainConfigurationMismatches()
    {
        launch(Algorithm.AES_256_OCB);
        assertExplained(
            "uses key 00000007, but this node accepts only key ", UNKNOWN_KEY, packet(1, 1), Algorithm.AES_256_OCB);
        assertExplained("sender uses plaintext", UNKNOWN_KEY, packet(1, 1), Algorithm.NONE);
        assertExplained(
            "sender's clock is 61000 ms behind", STALE, packet(1, 1, NOW_US - 61 * SECOND_US), Algorithm.AES_256_OCB);
        assertNull(receiver.explain(REPLAYED, packet(1, 1).buffer, TestPacket.OFFSET));
        receiver.close();

        launch(Algorithm.NONE);
        assertExplained("belongs to another cluster", UNKNOWN_KEY, packet(1, 1), Algorithm.NONE);
    }

    private void assertExplained(final String expected, final int code, final TestPacket packet, final Algorithm named)
    {
        packet.buffer.putByte(TestPacket.OFFSET + PacketFlyweight.ALGORITHM_OFFSET, named.number());
        packet.buffer.putInt(TestPacket.OFFSET + PacketFlyweight.KEY_ID_OFFSET, 7, ByteOrder.BIG_ENDIAN);
        final String text = receiver.explain(code, packet.buffer, TestPacket.OFFSET);
        assertTrue(text.contains(expected), text);
    }

    @ParameterizedTest
    @EnumSource
    void shouldEvictSenderOnlyWhenReplayIsImpossible(final Algorithm algorithm)
    {
        launch(algorithm);
        final TestPacket recorded = packet(1, 1, NOW_US + 60 * SECOND_US);
        assertEquals(BODY_LENGTH, recorded.open(receiver, true));

        advance(120 * SECOND_NS);
        assertEquals(1, receiver.senderCount());
        assertEquals(REPLAYED, recorded.open(receiver, true));

        advance(SECOND_NS / 1_000_000);
        assertEquals(0, receiver.senderCount());
        assertEquals(STALE, recorded.open(receiver, true));
    }

    @Test
    void shouldMeasureIdleTimeFromLastAcceptedPacket()
    {
        launch(Algorithm.AES_256_OCB);
        fillTable();
        advance(100 * SECOND_NS);
        assertEquals(BODY_LENGTH, packet(3, 2, NOW_US + 100 * SECOND_US).open(receiver, true));
        for (int i = 0; i < 5; i++)
        {
            assertEquals(
                NOT_AUTHENTIC,
                forged(4, 2 + i, NOW_US + 100 * SECOND_US).open(receiver, true),
                "forged packet");
        }
        advance(21 * SECOND_NS);

        assertEquals(1, receiver.senderCount());
        assertEquals(REPLAYED, packet(3, 2).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(100, 1, NOW_US + 121 * SECOND_US).open(receiver, true));
        assertEquals(BODY_LENGTH, packet(4, 3, NOW_US + 121 * SECOND_US).open(receiver, true));
    }

    @Test
    void shouldRetainSenderWhoseClockIsAhead()
    {
        launch(Algorithm.AES_256_OCB);
        assertEquals(BODY_LENGTH, packet(1, 1).open(receiver, true));
        final TestPacket ahead = packet(1, 2, NOW_US + 1_000 * SECOND_US);
        assertEquals(BODY_LENGTH, ahead.open(receiver, true));
        assertEquals(BODY_LENGTH, packet(2, 1).open(receiver, true));

        advance(121 * SECOND_NS);
        assertEquals(1, receiver.senderCount());
        advance(879 * SECOND_NS);
        assertEquals(REPLAYED, ahead.open(receiver, true), "the sender must be retained while the packet is fresh");
        advance(61 * SECOND_NS);
        assertEquals(0, receiver.senderCount());
        assertEquals(STALE, ahead.open(receiver, true));
    }

    @Test
    void shouldLimitEvictionsPerCycle()
    {
        settings.set(EngineOption.MAX_SENDERS, 160);
        launch(Algorithm.NONE);
        for (int id = 0; id < 160; id++)
        {
            assertEquals(BODY_LENGTH, packet(id, 1).open(receiver, true));
        }

        advance(121 * SECOND_NS);
        assertEquals(160 - SenderTable.EVICTION_LIMIT, receiver.senderCount());
        advance(1);
        advance(1);
        assertEquals(0, receiver.senderCount());
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectPacketNumberReuse(final Algorithm algorithm)
    {
        launch(algorithm);
        TestPacket.sealed(receiver, 1, 5, NOW_US);
        TestPacket.sealed(receiver, 1, 4, NOW_US);
        TestPacket.sealed(receiver, 1, EPOCH + 1, NOW_US);
        assertThrows(IllegalStateException.class, () -> TestPacket.sealed(receiver, 1, EPOCH + 1, NOW_US));
        assertThrows(IllegalStateException.class, () -> TestPacket.sealed(receiver, 1, 5, NOW_US));
        TestPacket.sealed(receiver, 2, 5, NOW_US);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectAllPacketsAfterClose(final Algorithm algorithm)
    {
        launch(algorithm);
        final TestPacket packet = packet(1, 1);
        assertEquals(BODY_LENGTH, packet.open(receiver, true));

        receiver.close();
        receiver.close();

        assertEquals(0, receiver.senderCount());
        assertEquals(UNKNOWN_KEY, packet.open(receiver, true));
        assertEquals(UNKNOWN_KEY, packet.flipped(400).open(receiver, true));
        final String message = assertThrows(
            IllegalStateException.class, () -> TestPacket.sealed(receiver, 1, 2, NOW_US)).getMessage();
        assertTrue(message.contains("closed"), message);
    }

    private void launch(final Algorithm algorithm)
    {
        this.algorithm = algorithm;
        receiver = new SuiteProtection(settings, ring(algorithm));
        advance(0);
    }

    private static SuiteRing ring(final Algorithm algorithm)
    {
        if (!algorithm.isKeyed())
        {
            return SuiteRing.plaintext("test");
        }
        try (ClusterKey key = TestPacket.key(9))
        {
            return SuiteRing.keyed(algorithm, Set.of(), key);
        }
    }

    private void advance(final long ns)
    {
        nowNs += ns;
        receiver.onCycle(Long.MAX_VALUE - 50 * SECOND_NS + nowNs, NOW_US + nowNs / 1_000);
    }

    private void fillTable()
    {
        for (int id = 1; id <= MAX_SENDERS; id++)
        {
            assertEquals(BODY_LENGTH, packet(id, 1).open(receiver, true));
        }
        advance(0);
    }

    private void spendDerivations()
    {
        for (int i = 0; algorithm.isKeyed() && i < DerivationBudget.LIMIT; i++)
        {
            forged(1_000 + i, 1).open(receiver, true);
        }
    }

    private TestPacket packet(final long id, final long packetNumber)
    {
        return packet(id, packetNumber, NOW_US);
    }

    private TestPacket packet(final long id, final long packetNumber, final long sentAtUs)
    {
        // Use a new instance for each packet, because an instance never reuses a packet number.
        try (SuiteProtection once = new SuiteProtection(settings, ring(algorithm)))
        {
            return TestPacket.sealed(once, id, packetNumber, sentAtUs);
        }
    }

    private TestPacket forged(final long id, final long packetNumber)
    {
        return forged(id, packetNumber, NOW_US);
    }

    private TestPacket forged(final long id, final long packetNumber, final long sentAtUs)
    {
        final TestPacket packet = packet(id, packetNumber, sentAtUs);
        return packet.flipped(8 * packet.length - 1);
    }
}
