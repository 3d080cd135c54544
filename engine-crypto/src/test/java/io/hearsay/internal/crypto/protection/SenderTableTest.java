package io.hearsay.internal.crypto.protection;

import java.lang.reflect.Proxy;
import java.util.Set;

import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.testing.MemoryFootprint;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.PacketCipher;
import io.hearsay.internal.crypto.testing.TestPacket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SenderTableTest
{
    private static final long SKEW_NS = 1_000_000;
    private static final long SKEW_US = SKEW_NS / 1_000;

    private final CipherSuite suite = CipherSuite.plaintext("");
    private final SenderTable table = new SenderTable(3, 64, SKEW_NS);
    private int wiped;

    @Test
    void shouldEvictAndWipeLeastRecentlySeenFirst()
    {
        receiveFrom(1, 0);
        receiveFrom(2, 10);
        receiveFrom(3, 20);
        receiveFrom(1, 30);
        assertTrue(table.isFull(true));

        table.onCycle(2 * SKEW_NS + 11, 3 * SKEW_US);
        assertEquals(1, wiped);
        assertNull(table.get(2));
        assertEquals(2, table.size());

        table.onCycle(2 * SKEW_NS + 30, 3 * SKEW_US);
        assertEquals(2, wiped);
        assertNull(table.get(3));

        table.onCycle(2 * SKEW_NS + 31, 3 * SKEW_US);
        assertEquals(3, wiped);
        assertEquals(0, table.size());
        receiveFrom(4, 0);
        assertEquals(1, table.size());
    }

    @Test
    void shouldTakeAnEighthOfTheHeapAtMost()
    {
        assertEquals(16_384, SenderTable.capacity(16_384, 1L << 30));
        assertEquals(1_170, SenderTable.capacity(16_384, 64 << 20));
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void shouldStayWithinMemoryEstimatePerSender(final Algorithm algorithm)
    {
        final SuiteRing ring = SuiteRing.keyed(algorithm, Set.of(), TestPacket.key(1));
        final int count = 20;
        final long length = (lengthOfBusySenders(ring, 2 * count) - lengthOfBusySenders(ring, count)) / count;
        assertTrue(length <= SenderTable.MAX_SENDER_LENGTH, length + " bytes");
        assertTrue(length >= SenderTable.MAX_SENDER_LENGTH / 4, length + " bytes");
    }

    private static long lengthOfBusySenders(final SuiteRing ring, final int count)
    {
        final Sender[] senders = new Sender[count];
        for (int i = 0; i < count; i++)
        {
            senders[i] = new Sender(i, ProtocolParameters.REPLAY_WINDOW, 0);
            senders[i].cache(ring.sending(), 0, ring.sending().newOpener(i, 0));
            senders[i].cache(ring.sending(), 1, ring.sending().newOpener(i, 1));
            senders[i].window.accept(1);
            senders[i].window.accept(10_000);
        }

        return new MemoryFootprint().add(senders).length();
    }

    @Test
    void shouldCountSenderAsUnlistedUntilDiscovered()
    {
        final Sender sender = table.add(1, 0);
        table.onPacket(sender, false, 0, 0);
        assertTrue(table.isFull(false));
        assertFalse(table.isFull(true));

        table.onPacket(sender, true, 0, 0);
        assertFalse(table.isFull(false));
    }

    @Test
    void shouldWipeAllSendersOnIdempotentClose()
    {
        receiveFrom(1, 0);
        receiveFrom(2, 0);

        table.close();
        table.close();

        assertEquals(2, wiped);
        assertEquals(0, table.size());
        assertNull(table.get(1));
    }

    @Test
    void shouldKeepTwoPacketKeysAndWipeTheReplacedOne()
    {
        final Sender sender = table.add(1, 0);
        final PacketCipher[] ciphers = new PacketCipher[3];
        for (int epoch = 0; epoch < ciphers.length; epoch++)
        {
            ciphers[epoch] = countingCipher();
            assertEquals(0, wiped);
            sender.cache(suite, epoch, ciphers[epoch]);
        }

        assertEquals(1, wiped);
        assertNull(sender.cipher(suite, 0));
        assertSame(ciphers[1], sender.cipher(suite, 1));
        assertSame(ciphers[2], sender.cipher(suite, 2));
        assertNull(sender.cipher(CipherSuite.plaintext("x"), 2));
    }

    @Test
    void shouldWipeClosedSuiteIncrementallyDespiteTraffic()
    {
        final SenderTable large = new SenderTable(100, 64, SKEW_NS);
        final CipherSuite other = CipherSuite.plaintext("other");
        for (int id = 1; id <= 20; id++)
        {
            final Sender sender = large.add(id, 0);
            sender.cache(suite, 0, countingCipher());
            sender.cache(other, 0, countingCipher());
            large.onPacket(sender, true, 0, 0);
        }

        suite.close();
        large.wipeClosedSuites();
        assertEquals(0, wiped);
        large.onCycle(1, 0);
        assertEquals(4, wiped);
        for (int id = 1; id <= 20; id += 2)
        {
            large.onPacket(large.get(id), true, 0, 1);
        }
        for (int id = 20; id > 0; id--)
        {
            large.onCycle(2, 0);
            large.onPacket(large.get(id), true, 0, 2);
        }

        assertEquals(20, wiped);
        for (int id = 1; id <= 20; id++)
        {
            assertNull(large.get(id).cipher(suite, 0));
            assertNotNull(large.get(id).cipher(other, 0));
        }
        large.close();
        assertEquals(40, wiped);
    }

    private void receiveFrom(final long id, final long nowNs)
    {
        Sender sender = table.get(id);
        if (sender == null)
        {
            sender = table.add(id, 0);
            sender.cache(suite, 0, countingCipher());
        }
        table.onPacket(sender, true, 0, nowNs);
    }

    /** Returns a stub cipher that counts how often it is wiped. */
    private PacketCipher countingCipher()
    {
        return (PacketCipher)Proxy.newProxyInstance(
            PacketCipher.class.getClassLoader(),
            new Class<?>[]{PacketCipher.class},
            (proxy, method, arguments) ->
            {
                wiped += method.getName().equals("wipe") ? 1 : 0;
                return null;
            });
    }
}
