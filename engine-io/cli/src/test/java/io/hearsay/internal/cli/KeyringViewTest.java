package io.hearsay.internal.cli;

import java.util.List;

import io.hearsay.engine.KeyStatus;
import io.hearsay.internal.crypto.cipher.Algorithm;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class KeyringViewTest
{
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final List<KeyStatus> ENTRIES = List.of(
        new Key("957bcabe", "AES-256-OCB", false, 1_234_567, NOW_MS - 95_000),
        new Key("957bcabe", "NONE", false, 0, 0),
        new Key("00c0ffee", "AES-256-OCB", true, 42, NOW_MS - 450));

    private static String text(final boolean isJson)
    {
        return String.join("\n", KeyringView.lines(ENTRIES, isJson, NOW_MS));
    }

    private record Key(String keyId, String algorithm, boolean isSending, long acceptedCount, long lastAcceptedMs)
        implements KeyStatus
    {
    }

    @Test
    void shouldShowKeys()
    {
        assertEquals("""
            key       algorithm    sending  accepted  last accepted
            957bcabe  AES-256-OCB            1234567  95 s ago
            957bcabe  NONE                         0  never
            00c0ffee  AES-256-OCB  yes            42  0.4 s ago""",
            text(false));
    }

    @Test
    void shouldPrintJsonLines()
    {
        assertEquals(
            "{\"key\":\"957bcabe\",\"algorithm\":\"AES-256-OCB\",\"sending\":false,\"accepted\":1234567," +
            "\"lastMs\":1799999905000}\n" +
            "{\"key\":\"957bcabe\",\"algorithm\":\"NONE\",\"sending\":false,\"accepted\":0,\"lastMs\":null}\n" +
            "{\"key\":\"00c0ffee\",\"algorithm\":\"AES-256-OCB\",\"sending\":true,\"accepted\":42," +
            "\"lastMs\":1799999999550}",
            text(true));
    }

    @Test
    void shouldFitInEightyColumns()
    {
        for (final Algorithm algorithm : Algorithm.values())
        {
            final List<KeyStatus> entries =
                List.of(new Key(
                    "ffffffff", algorithm.label(), true, 99_999_999_999_999L, NOW_MS - 864_000_000_000L));
            for (final String line : KeyringView.lines(entries, false, NOW_MS))
            {
                assertTrue(line.length() <= 80, line);
            }
        }
    }

    @Test
    void shouldFormatElapsedTime()
    {
        final long second = 1_000;
        assertEquals("never", KeyringView.ago(0, NOW_MS));
        assertEquals("0.0 s ago", KeyringView.ago(NOW_MS + second, NOW_MS));
        assertEquals("0.0 s ago", KeyringView.ago(NOW_MS, NOW_MS));
        assertEquals("9.9 s ago", KeyringView.ago(NOW_MS - 10 * second + 1, NOW_MS));
        assertEquals("10 s ago", KeyringView.ago(NOW_MS - 10 * second, NOW_MS));
        assertEquals("119 s ago", KeyringView.ago(NOW_MS - 119 * second, NOW_MS));
        assertEquals("2 min ago", KeyringView.ago(NOW_MS - 120 * second, NOW_MS));
        assertEquals("119 min ago", KeyringView.ago(NOW_MS - 7_199 * second, NOW_MS));
        assertEquals("2 h ago", KeyringView.ago(NOW_MS - 7_200 * second, NOW_MS));
        assertEquals("47 h ago", KeyringView.ago(NOW_MS - 172_799 * second, NOW_MS));
        assertEquals("2 days ago", KeyringView.ago(NOW_MS - 172_800 * second, NOW_MS));
    }

    @Test
    void shouldRejectRemovalOfRecentlyUsedKey()
    {
        final List<KeyStatus> entries = List.of(
            new Key("1", "AES-256-OCB", false, 5, NOW_MS - 9_999),
            new Key("2", "AES-256-OCB", false, 5, NOW_MS - 10_000),
            new Key("3", "AES-256-OCB", true, 0, 0));

        final IllegalStateException rejection = assertThrows(
            IllegalStateException.class,
            () -> KeyringView.requireUnused("key 00000001", entries, entry -> entry.keyId().equals("1"), NOW_MS));
        assertEquals(
            "Cannot remove key 00000001 because it is in use: a packet was accepted 9.9 s ago. Switch all nodes to " +
            "the new key first, or use --force.", rejection.getMessage());
        assertDoesNotThrow(() ->
        {
            KeyringView.requireUnused("key", entries, entry -> entry.keyId().equals("2"), NOW_MS);
            KeyringView.requireUnused("key", entries, entry -> entry.keyId().equals("3"), NOW_MS);
            KeyringView.requireUnused("key", entries, entry -> entry.keyId().equals("4"), NOW_MS);
        });
    }
}
