package io.hearsay.system.role;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

import io.hearsay.Codec;
import io.hearsay.Counters;
import io.hearsay.Role;
import io.hearsay.Table;
import io.hearsay.internal.node.table.ReservedTables;
import io.hearsay.internal.status.RoleTable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Lets n2 write entries that no release writes, while n0 and n1 use roles and counters. */
class ForeignEntriesTest
{
    private static final String ID = "0".repeat(24);
    private static final String OFFER_KEY = "offer/" + ID + "/feed";
    private static final String CLAIM_KEY = "claim/" + ID + "/feed";
    private static final Duration PROMPTLY = ofSeconds(1);

    private final RoleCluster cluster = new RoleCluster(1, 3);
    private final Table<String> roles = open("hearsay.roles", Codec.text());

    @AfterEach
    void closeCluster()
    {
        try (cluster)
        {
            assertEquals(List.of(), cluster.errors.stream().filter(RuntimeException.class::isInstance).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "ff00c3", "31202d312031"})
    void shouldElectDespiteMalformedValues(final String hex)
    {
        final Table<byte[]> entries = open("hearsay.roles", Codec.bytes());
        List.of(OFFER_KEY, CLAIM_KEY, "fence/feed", "offer//feed", "later/feed")
            .forEach(key -> entries.putEphemeral(key, HexFormat.of().parseHex(hex)));

        electAndFailOver();
    }

    @Test
    void shouldIgnoreAnOfferThatWouldOutliveItsWriter()
    {
        roles.put(OFFER_KEY, "1 0 0");
        roles.put(CLAIM_KEY, "1 5000 0");

        electAndFailOver();
    }

    @Test
    void shouldIgnoreAClaimThatWouldTakeDaysToLapse()
    {
        roles.putEphemeral(OFFER_KEY, "0 0 0");
        roles.put(CLAIM_KEY, "1 999999999 0");

        electAndFailOver();
    }

    @Test
    void shouldElectOnceTheWriterOfABlockingOfferAndClaimHasFailed()
    {
        roles.putEphemeral(OFFER_KEY, "1 0 0");
        roles.put(CLAIM_KEY, "999999999999999999 5000 0");
        cluster.run(PROMPTLY);
        cluster.stand("n0", "n1");
        cluster.run(PROMPTLY);
        assertEquals(List.of(), cluster.checker.holders());

        cluster.vanish("n2");

        cluster.awaitHolder("n0", ofSeconds(15));
    }

    @Test
    void shouldPassTheRoleAroundDespiteTheHighestRank()
    {
        roles.putEphemeral(OFFER_KEY, "0 999999999999999999 0");
        cluster.run(PROMPTLY);
        cluster.stand("n0", "n1");

        for (final String name : List.of("n0", "n1", "n0", "n1"))
        {
            cluster.awaitHolder(name, PROMPTLY);
            cluster.role(name).resign();
        }
    }

    @Test
    void shouldRestoreEntriesThatAnotherMemberHasOverwritten()
    {
        cluster.stand("n0");
        cluster.awaitHolder("n0", PROMPTLY);
        cluster.run(PROMPTLY);

        final Map<String, String> offers = roles.entries("offer/");
        roles.putAll(offers);
        roles.entries("claim/").keySet().forEach(key -> roles.put(key, "?"));
        roles.put("fence/feed", "?");
        final long term = cluster.role("n0").term();

        cluster.await(PROMPTLY, () -> cluster.role("n0").term() > term);
        cluster.assertKeeps("n0", PROMPTLY);
        assertTrue(offers.keySet().stream().allMatch(key -> roles.entry(key).isEphemeral()));
    }

    @Test
    void shouldWriteTheSpecifiedEntries()
    {
        cluster.stand("n0");
        cluster.awaitHolder("n0", PROMPTLY);
        cluster.run(PROMPTLY);

        final String id = roles.get("fence/feed");
        assertTrue(id.matches("[0-9a-f]{24}"), id);
        assertTrue(roles.get(RoleTable.offerKey(id, "feed")).matches("1 \\d+ \\d+"));
        assertTrue(roles.get(RoleTable.claimKey(id, "feed")).matches(cluster.role("n0").term() + " 5000 [01]"));
        assertEquals(3, roles.entries("").size());
    }

    @Test
    void shouldCountDespiteMalformedPages()
    {
        final long dayMs = ofDays(1).toMillis();
        final String window = "/" + (cluster.host("n0").time() / dayMs + 1) * dayMs + "/" + dayMs + "/hits";
        final Counters hits = cluster.node("n0").counters("hits", ofDays(1));
        final Table<byte[]> pages = open("hearsay.counters", Codec.bytes());

        pages.put("later", new byte[3]);
        pages.put("0123456789abcdef/0/0/0/hits", new byte[10]);
        pages.put("0123456789abcdef/0" + window, HexFormat.of().parseHex("0000000000000001ffff61"));
        pages.put("0123456789abcdef/1" + window, HexFormat.of().parseHex("0000000000000005000161ff"));
        cluster.node("n1").counters("hits", ofDays(1)).add("a", 2);
        cluster.run(PROMPTLY);

        assertEquals(7, hits.get("a"));
        assertEquals(7, cluster.node("n2").counters("hits", ofDays(1)).get("a"));
    }

    private void electAndFailOver()
    {
        cluster.run(PROMPTLY);
        cluster.stand("n0", "n1");
        cluster.awaitHolder("n0", PROMPTLY);
        final Role first = cluster.role("n0");
        first.close();
        cluster.awaitHolder("n1", PROMPTLY);
        assertTrue(cluster.role("n1").term() > first.term());
    }

    private <V> Table<V> open(final String name, final Codec<V> codec)
    {
        return ((ReservedTables)cluster.node("n2")).reservedTable(name, codec);
    }
}
