package io.hearsay.internal.crypto.certificate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class IdentityPatternTest
{
    @ParameterizedTest
    @CsvSource({
        "spiffe://**.example.org/limits/*, spiffe://a.b.example.org/limits/m, true",
        "spiffe://**.example.org/limits/*, spiffe://evil.example/x.example.org/limits/m, false",
        "spiffe://*.example.org/limits/*, spiffe://a.example.org/limits/m, true",
        "spiffe://*.example.org/limits/*, spiffe://a.b.example.org/limits/m, false",
        "spiffe://**.example.org/*, spiffe://evil.example?.example.org/m, false",
        "spiffe://**.example.org/*, spiffe://evil.example#.example.org/m, false",
        "spiffe://**.example.org/*, spiffe://evil.example:.example.org/m, false",
        "spiffe://**.example.org/*, spiffe://evil.example\\.example.org/m, false",
        "spiffe://**.example.org/*, spiffe://evil.example%2f.example.org/m, false",
        "spiffe://**/admin, spiffe://example.org/admin, true",
        "spiffe://**/admin, spiffe://example.org/guest/admin, false",
        "spiffe://example.org/**/admin, spiffe://example.org/a/b/admin, true",
        "spiffe://example.org/**/admin, spiffe://example.org/guest?/admin, false",
        "spiffe:**.example.org/m, spiffe://evil.example/x.example.org/m, false",
        "spiffe:/**, spiffe://evil.example/m, false",
        "spiffe://**, spiffe://example.org/a/b, true",
        "spiffe://**, https://example.org/a, false",
        "https://example.org:*/a, https://example.org:8443/a, true",
        "urn:example:*, urn:example:a, true",
        "*.example.org, *.example.org, true",
        "**.example.org, evil.example#.example.org, false",
        "**, '', false"})
    void shouldMatchHostAndPathSeparately(final String glob, final String identity, final boolean isMatch)
    {
        assertEquals(isMatch, IdentityPattern.of(glob).matches(identity));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "a/b", "a@b", "web?", "spiffe://x/a#b", "spiffe://x/../a", "*://x/a", ":a"})
    void shouldRejectInvalidPattern(final String glob)
    {
        final String message =
            assertThrows(IllegalArgumentException.class, () -> IdentityPattern.of(glob)).getMessage();

        assertTrue(message.contains('"' + glob + '"'), message);
    }

    @Test
    void shouldBeLiteralWithoutWildcards()
    {
        assertTrue(IdentityPattern.of("spiffe://example.org/a").isLiteral());
        assertFalse(IdentityPattern.of("spiffe://example.org/*").isLiteral());
    }
}
