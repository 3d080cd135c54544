package io.hearsay.internal.authorization;

import java.util.List;
import java.util.stream.Stream;

import io.hearsay.internal.core.spi.Permissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RulesTest
{
    private static final String IDENTITY = "spiffe://example.org/a";

    @ParameterizedTest
    @ValueSource(strings = {
        "spiffe://example.org/a serve quote fx.* # not audit\nspiffe://example.org/a write-tables",
        "spiffe://example.org/a serve quote fx.*\r\nspiffe://example.org/a write-tables\r\n",
        "\ufeffspiffe://example.org/a serve quote fx.*\n\ufeffspiffe://example.org/a write-tables",
        "\n \nspiffe://example.org/a\tserve  quote fx.* \t\n\n  spiffe://example.org/a write-tables  \n\n",
        "SPIFFE://Example.ORG/a SERVE quote fx.*\nspiffe://example.org/a Write-Tables"})
    void shouldGrantTheSameHoweverTheFileIsSaved(final String text)
    {
        final Permissions permissions = Rules.parse(text).permissionsOf(IDENTITY);

        assertTrue(permissions.writesTables());
        assertEquals(
            List.of("quote", "fx.eur"),
            Stream.of("quote", "Quote", "fx.eur", "not", "audit", "#").filter(permissions::mayServe).toList());
    }

    @Test
    void shouldKeepLetterCaseOfPaths()
    {
        assertFalse(Rules.parse("spiffe://example.org/A serve *").permissionsOf(IDENTITY).mayServe("quote"));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "quote // see audit", "quote //audit", "quote// audit", "quote//see audit", "quote# audit", "quote ; audit",
        "quote ;audit", "quote; audit", "quote;audit", "quote;", "quote -- audit", "quote - audit", "quote % audit",
        "quote /* audit */", "quote /*audit*/", "quote <!-- audit -->", "quote REM audit", "quote (see audit)",
        "quote#see audit", "* no audit", "* audit=deny", "audit false", "quote TODO remove audit", "$TOPIC",
        "prices.#", "prices.+", "prices/#",
        "quote note: audit", "quote \u2013 audit", "quote\u00a0# audit", "quote\u00a0", "quote\u200b", "\"quote\"",
        "'quote'", "`quote`", "\u201cquote\u201d", "\"my audit log\"", "[quote]", "[ quote audit ]", "quote, audit",
        "quote | audit", "= quote", "* !audit", "* -audit", "* ^audit", "* except audit", "* but NOT audit",
        "audit deny", "quote and audit", "quote publish audit", "quote write-tables", "${NAMES}", "fx.$(ZONE)",
        "{{ audit }}", "fx.>"})
    void shouldRefuseNamesInAnotherSyntax(final String names)
    {
        assertRefused(IDENTITY + " serve " + names);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "\"a.example\"", "a.example,b.example", "a.example:", ";a.example", "--a.example", "//a.example", "${PEER}",
        "spiffe://x/a,spiffe://x/b", "spiffe://x/a,", "spiffe://x/${PEER}", "[a.example]", "a.example|b.example"})
    void shouldRefuseIdentityInAnotherSyntax(final String identity)
    {
        assertRefused(identity + " write-tables");
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "7 -5 *", "/orders/* /fills orders/* a", "/*", "shop.Order##NaturalId shop.Order$Line c a#b", "EUR|USD a=b a:b",
        "https://example.org/a b", "o'brien {tenant}.events size(large) $SYS", "se no dk", "orders invalidate",
        "b\u00f6rse \u4fa1\u683c \ud83d\udcc8 a", "not", "publish", "C#", "_", "write-tables"})
    void shouldGrantNamesWithPunctuation(final String names)
    {
        final Permissions permissions = Rules.parse(IDENTITY + " serve " + names).permissionsOf(IDENTITY);

        Stream.of(names.split(" ")).forEach(name -> assertTrue(permissions.mayServe(name), name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"*.my_zone.example-1.org", "**", "urn:a:b;c", "https://example.org:*/a,b", "spiffe://**"})
    void shouldAcceptIdentityWithPunctuation(final String pattern)
    {
        assertTrue(Rules.parse(pattern + " write-tables").permissionsOf(pattern.replace('*', '1')).writesTables());
    }

    @Test
    void shouldNameInvisibleSeparator()
    {
        assertEquals(
            "line 1 is invalid. The word a?serve contains an invisible character. Separate words by ordinary spaces.",
            assertThrows(IllegalArgumentException.class, () -> Rules.parse("a\u00a0serve quote")).getMessage());
    }

    @Test
    void shouldReadStoredRulesAsTheirEngineEnforcesThem()
    {
        assertTrue(Rules.parseStored(IDENTITY + " serve quote // audit").permissionsOf(IDENTITY).mayServe("audit"));
    }

    private static void assertRefused(final String line)
    {
        final String message =
            assertThrows(IllegalArgumentException.class, () -> Rules.parse("** serve ping\n\n" + line)).getMessage();
        assertTrue(message.startsWith("line 3 is invalid. "), message);
    }
}
