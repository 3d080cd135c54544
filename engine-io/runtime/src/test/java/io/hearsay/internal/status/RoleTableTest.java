package io.hearsay.internal.status;

import java.util.List;
import java.util.Random;

import io.hearsay.internal.status.RoleTable.Claim;
import io.hearsay.internal.status.RoleTable.Key;
import io.hearsay.internal.status.RoleTable.Offer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Pins the roles of COORDINATION-FORMAT.md. The next release must read these entries, so never change them. */
class RoleTableTest
{
    private static final String ID = "0123456789abcdef00000002";
    private static final String OFFER = "1 1767225600000 1767225600250";
    private static final String CLAIM = "1767225601000000 5000 1";

    @Test
    void shouldWriteTheGoldenEntries()
    {
        assertEquals("hearsay.roles", RoleTable.NAME);
        assertEquals("offer/0123456789abcdef00000002/feed", RoleTable.offerKey(ID, "feed"));
        assertEquals("claim/0123456789abcdef00000002/feed", RoleTable.claimKey(ID, "feed"));
        assertEquals("fence/feed", RoleTable.fenceKey("feed"));
        assertEquals(OFFER, new Offer(true, 1_767_225_600_000L, 1_767_225_600_250L).format());
        assertEquals(CLAIM, new Claim(1_767_225_601_000_000L, 5_000, true).format());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", " 7 later", " two\nlines"})
    void shouldReadTheGoldenValuesAndIgnoreAppendedFields(final String appended)
    {
        assertEquals(new Offer(true, 1_767_225_600_000L, 1_767_225_600_250L), Offer.parse(OFFER + appended));
        assertEquals(new Claim(1_767_225_601_000_000L, 5_000, true), Claim.parse(CLAIM + appended));
    }

    @ParameterizedTest
    @ValueSource(strings = {"feed", "/", "a/b\nc", " ü ", "claim/" + ID + "/feed"})
    void shouldRoundTripTheNameOfARole(final String role)
    {
        assertEquals(new Key(false, ID, role), Key.parse(RoleTable.offerKey(ID, role)));
        assertEquals(new Key(true, ID, role), Key.parse(RoleTable.claimKey(ID, role)));
    }

    @Test
    void shouldRoundTripTheLimitsOfEachField()
    {
        final long max = 999_999_999_999_999_999L;

        List.of(new Offer(false, 0, 0), new Offer(true, max, max))
            .forEach(offer -> assertEquals(offer, Offer.parse(offer.format())));
        List.of(new Claim(0, 0, false), new Claim(8_999_999_999_999_999_999L, 3_600_000, true))
            .forEach(claim -> assertEquals(claim, Claim.parse(claim.format())));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "", "offer", "fence/feed", "later/" + ID + "/feed", "offer/" + ID, "offer/" + ID + "/", "claim/0123/feed",
        "claim/" + ID + "0/feed", "offer/0123456789ABCDEF00000002/feed"})
    void shouldIgnoreOtherKeys(final String key)
    {
        assertNull(Key.parse(key));
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {
        "1", "1 1", "2 1 2", "1 -1 1", "1 +1 1", "1  1 1", " 1 1 1", "1 1 1x", "1 1 1\n", "1 ١ 1",
        "1 9223372036854775808 1", "9223372036854775808 1 1"})
    void shouldIgnoreAMalformedValue(final String value)
    {
        assertNull(Offer.parse(value));
        assertNull(Claim.parse(value));
    }

    @Test
    void shouldIgnoreAClaimWithATimeoutThatNoNodeCanHave()
    {
        assertNull(Claim.parse("1 3600001 0"));
    }

    @Test
    void shouldReadADamagedValueConsistentlyOrNotAtAll()
    {
        final Random random = new Random(1);
        final String alphabet = "0199  -x\n\0";
        int acceptedCount = 0;
        for (int i = 0; i < 10_000; i++)
        {
            final StringBuilder text = new StringBuilder(random.nextBoolean() ? OFFER : CLAIM);
            final int start = random.nextInt(text.length());
            final String inserted = Character.toString(alphabet.charAt(random.nextInt(alphabet.length())));
            text.replace(start, start + random.nextInt(4), inserted.repeat(random.nextInt(9)));

            if (Offer.parse(text.toString()) instanceof final Offer offer)
            {
                assertEquals(offer, Offer.parse(offer.format()));
                acceptedCount++;
            }
            if (Claim.parse(text.toString()) instanceof final Claim claim)
            {
                assertEquals(claim, Claim.parse(claim.format()));
            }
        }
        assertTrue(acceptedCount > 0);
    }
}
