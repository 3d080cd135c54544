package io.hearsay.internal.crypto.keys;

import io.hearsay.internal.crypto.testing.Hex;
import io.hearsay.internal.crypto.testing.ReferenceDatagram;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClusterKeyTest
{
    private static final String KEY = "00112233445566778899aabbccddeeff0123456789abcdeffedcba9876543210";

    @Test
    void shouldCopyAndZeroSourceArray()
    {
        final byte[] given = Hex.bytes(KEY);
        try (ClusterKey key = ClusterKey.take(given))
        {
            assertArrayEquals(new byte[ClusterKey.LENGTH], given);
            assertEquals(KEY, Hex.text(key.bytes()));
        }
    }

    @Test
    void shouldWipeOnIdempotentClose()
    {
        final ClusterKey key = ClusterKey.take(Hex.bytes(KEY));
        final byte[] inside = key.bytes();
        final int id = key.id();

        key.close();
        key.close();

        assertArrayEquals(new byte[ClusterKey.LENGTH], inside);
        assertThrows(IllegalStateException.class, key::bytes);
        assertEquals(id, key.id());
        assertTrue(key.toString().endsWith(", closed]"), key.toString());
    }

    @Test
    void shouldNotPrintTheKey()
    {
        try (ClusterKey key = ClusterKey.take(Hex.bytes(KEY)))
        {
            assertEquals("ClusterKey[id=" + String.format("%08x", key.id()) + "]", key.toString());
            assertFalse(KEY.contains(String.format("%08x", key.id())));
        }
    }

    /** Uses the key derivation test vectors in PROTOCOL.md. */
    @ParameterizedTest
    @CsvSource({
        "'', 000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f, d79cf5dc",
        "prod, bd7b4919acb799d0769e5a1a2b732ea224fadef470ed600e38c5982e85dd2b15, 41a50d12",
        "K\u00f6ln, eb1f230b6f0f564f677a5e7a59bd3282433e21cd9394d641dee515e6ce06e10f, 18a3850a",
    })
    void shouldDeriveDistinctKeyPerClusterName(final String clusterName, final String expected, final String expectedId)
    {
        final byte[] bytes = Hex.bytes("000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f");
        assertEquals(expected, Hex.text(ReferenceDatagram.clusterKey(bytes, clusterName)), "reference implementation");
        try (ClusterKey key = ClusterKey.take(bytes);
            ClusterKey named = key.forCluster(clusterName);
            ClusterKey twice = named.forCluster("another"))
        {
            assertEquals(expected, Hex.text(named.bytes()));
            assertEquals(expectedId, ClusterKey.format(named.id()));
            assertEquals(expected, Hex.text(twice.bytes()), "a key must be bound to only one cluster name");
        }
    }

    @Test
    void shouldNotRebindPassphraseKey()
    {
        try (ClusterKey key = Passphrase.deriveKey("correct horse battery staple".toCharArray(), "prod");
            ClusterKey named = key.forCluster("prod"))
        {
            assertArrayEquals(key.bytes(), named.bytes());
        }
    }

    @Test
    void shouldRejectInvalidLength()
    {
        assertThrows(IllegalArgumentException.class, () -> ClusterKey.take(new byte[31]));
        assertThrows(IllegalArgumentException.class, () -> ClusterKey.take(new byte[33]));
    }
}
