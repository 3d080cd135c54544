package io.hearsay.internal.crypto.identity;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.text.ParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class TrustListTest
{
    private static final String GOLDEN = """
        hearsay-trust 1
        operator S7Z13k9jdqthc3Az1wFWDkQ0vh1nNlYq4puINbdjzSQ=
        serial 3
        0 ny-1 miYb0H6+vdFFbckFKdB5blNKuftNZdsuTmUhRyKZkh0= removed
        1 ny-2 ctpVjv9fc2cQ48E8zSZAPpqd7fdaNj8qc3KWzIS50lg=
        signature JlTQawU1z7Cas8bz05IUcChjur/BNQ5xfGMQjkC1c0pkn5cli9dsPsXQzuy+NlUZerWuJ1x/79xcXgaJ6GKGCw==
        """;

    private final OperatorKey operator = new OperatorKey(key(1));
    private final TrustList list = TrustList.create(operator)
        .add("ny-1", publicKey(10), operator).add("ny-2", publicKey(11), operator).remove("ny-1", operator);

    @Test
    void shouldRequireNewIdentityForRevokedNode()
    {
        assertEquals(1, list.requireLocalMember(publicKey(11)));
        final String message =
            assertThrows(IllegalArgumentException.class, () -> list.requireLocalMember(publicKey(10))).getMessage();
        assertTrue(message.contains("was removed") && message.contains("keygen --identity"), message);
    }

    @Test
    void shouldMatchGoldenFormat() throws ParseException
    {
        assertEquals(GOLDEN, new String(list.bytes(), US_ASCII));
        assertArrayEquals(list.bytes(), TrustList.parse(GOLDEN.getBytes(US_ASCII)).bytes());
    }

    @Test
    void shouldLookUpActiveAndRemovedMembers() throws ParseException
    {
        final TrustList parsed = TrustList.parse(list.bytes());

        assertEquals(3, parsed.serial());
        assertEquals(-1, parsed.numberOf(publicKey(10)));
        assertEquals(1, parsed.numberOf(publicKey(11)));
        assertEquals(-1, parsed.numberOf(publicKey(12)));
        assertTrue(parsed.member(0).isRemoved());
        assertEquals("ny-2", parsed.member(1).name());
        assertNull(parsed.member(2));
        assertNull(parsed.member(-1));
    }

    @Test
    void shouldNotReuseNumbersOrKeys()
    {
        assertRejected("cannot be reused", () -> list.add("ny-3", publicKey(10), operator));
        assertRejected("key of ny-2", () -> list.add("ny-3", publicKey(11), operator));
        assertRejected("ny-2 already exists", () -> list.add("ny-2", publicKey(12), operator));
        assertRejected("no member ny-1", () -> list.remove("ny-1", operator));
        assertRejected("Invalid member name", () -> list.add("ny 3", publicKey(12), operator));
        assertRejected("not a valid X25519 key", () -> list.add("ny-3", new byte[32], operator));
        assertRejected("another operator", () -> list.add("ny-3", publicKey(12), new OperatorKey(key(2))));

        assertEquals(2, list.add("ny-1", publicKey(12), operator).numberOf(publicKey(12)));
    }

    @Test
    void shouldBeBounded() throws ParseException
    {
        final StringBuilder text = new StringBuilder("hearsay-trust 1\noperator " + TrustList.format(key(1)) +
            "\nserial 0\n");
        final String signature = "signature " + TrustList.format(new byte[64]) + "\n";
        for (int i = 0; i < TrustList.MAX_MEMBERS; i++)
        {
            text.append(i).append(' ').append("x".repeat(97)).append(100 + i).append(' ')
                .append(TrustList.format(key(i))).append(" removed\n");
        }
        final TrustList full = TrustList.sign((text + signature).getBytes(US_ASCII), operator);

        assertArrayEquals(full.bytes(), TrustList.parse(full.bytes()).bytes());
        assertTrue(full.bytes().length < TrustList.MAX_LENGTH);
        assertRejected("full", () -> full.add("one-more", publicKey(300), operator));
        text.append("256 one-more ").append(TrustList.format(publicKey(300))).append('\n');
        assertUnreadable("exceeds the limit of 256", text + signature);
        assertUnreadable("exceeds the limit of 65536", " ".repeat(TrustList.MAX_LENGTH + 1));
    }

    @Test
    void shouldReplaceOlderListsOfTheSameOperator()
    {
        final TrustList next = list.remove("ny-2", operator);
        final TrustList conflicting = list.add("ny-3", publicKey(12), operator);

        assertTrue(next.isNewerThan(list));
        assertFalse(list.isNewerThan(next));
        assertFalse(list.isNewerThan(list));
        assertTrue(next.isNewerThan(conflicting) ^ conflicting.isNewerThan(next), "exactly one list must win a tie");
        assertFalse(TrustList.create(new OperatorKey(key(2))).isNewerThan(TrustList.create(operator)));
    }

    @Test
    void shouldSignManuallyEditedList() throws ParseException
    {
        final byte[] renamed = new String(list.bytes(), US_ASCII).replace("1 ny-2 ", "1   ldn-2 ").getBytes(US_ASCII);
        final OperatorKey other = new OperatorKey(key(2));

        assertUnreadable("hearsay trust sign", new String(renamed, US_ASCII));
        final TrustList signed = TrustList.parse(TrustList.sign(renamed, other).bytes());

        assertEquals("ldn-2", signed.member(1).name());
        assertEquals(list.serial() + 1, signed.serial());
        assertArrayEquals(other.publicKey(), signed.operator());
    }

    @Test
    void shouldReportInvalidLineNumber()
    {
        final String text = new String(list.bytes(), US_ASCII);
        assertUnreadable("does not begin with", "");
        assertUnreadable("does not begin with", "\n");
        assertUnreadable("does not begin with", text.replace("trust 1", "trust 2"));
        assertUnreadable("line 2: ", text.replace("operator", "operators"));
        assertUnreadable("line 3: ", text.replace("serial 3", "serial -3"));
        assertUnreadable("line 3: ", text.replace("serial 3", "serial 9223372036854775807"));
        assertUnreadable("line 4: The member number must be 0", text.replace("\n0 ", "\n2 "));
        assertUnreadable("line 5: ", text.replace("ny-2", "ny-2\u00e4"));
        assertUnreadable("line 5: ", text.replace(TrustList.format(publicKey(11)), TrustList.format(publicKey(10))));
        assertUnreadable("line 5: ", text.replace(TrustList.format(publicKey(11)), "ab".repeat(32)));
        assertUnreadable("line 6: ", text.replace("signature ", "signature x"));
    }

    /** Modifying, truncating or extending a signed list at any position must make it invalid. */
    @Test
    void shouldRejectAnyModification()
    {
        final SplittableRandom random = new SplittableRandom(25);
        final byte[] text = list.bytes();
        for (int i = 0; i < text.length; i++)
        {
            final byte[] changed = text.clone();
            changed[i] ^= (byte)(1 << random.nextInt(8));
            assertThrows(ParseException.class, () -> TrustList.parse(changed), () -> new String(changed, ISO_8859_1));
            final byte[] cut = Arrays.copyOf(text, i);
            assertThrows(ParseException.class, () -> TrustList.parse(cut), i + " bytes");
        }
        final byte[] longer = Arrays.copyOf(text, text.length + 1);
        longer[text.length] = '\n';
        assertThrows(ParseException.class, () -> TrustList.parse(longer));
    }

    /** Signing randomly edited text must either fail with a descriptive error or produce a valid list. */
    @Test
    void shouldSignOrRejectAnyText() throws ParseException
    {
        final SplittableRandom random = new SplittableRandom(26);
        final List<String> words = List.of(new String(list.bytes(), US_ASCII).split("(?<=[ \n])"));
        final List<String> pieces = new ArrayList<>(words);
        pieces.addAll(List.of(
            "\n", "\r\n", " ", "\t", "removed ", "-1 ", "0 ", "2 ", "9".repeat(30) + "\n", "ny-3 ", "=", "\0", "\u00ff",
            TrustList.format(key(1)) + "\n", TrustList.format(publicKey(12)) + "\n"));
        int signedCount = 0;
        for (int i = 0; i < 3_000; i++)
        {
            final List<String> text = new ArrayList<>(words);
            for (int changes = random.nextInt(1, 4); changes > 0; changes--)
            {
                final int at = random.nextInt(text.size());
                if (random.nextBoolean())
                {
                    text.remove(at);
                }
                if (random.nextInt(3) > 0)
                {
                    text.add(at, pieces.get(random.nextInt(pieces.size())));
                }
            }
            final TrustList signed = signedOrNull(String.join("", text).getBytes(ISO_8859_1));
            if (signed != null)
            {
                signedCount++;
                assertArrayEquals(signed.bytes(), TrustList.parse(signed.bytes()).bytes(), text::toString);
            }
        }
        assertTrue(signedCount > 100, signedCount + " were signed");
    }

    private TrustList signedOrNull(final byte[] text)
    {
        try
        {
            return TrustList.sign(text, operator);
        }
        catch (final ParseException ex)
        {
            assertTrue(ex.getMessage().startsWith("The trust list "), ex.getMessage());
            return null;
        }
    }

    private static void assertRejected(final String expected, final Executable change)
    {
        final String message = assertThrows(IllegalArgumentException.class, change).getMessage();
        assertTrue(message.contains(expected), message);
    }

    private static void assertUnreadable(final String expected, final String text)
    {
        final String message =
            assertThrows(ParseException.class, () -> TrustList.parse(text.getBytes(ISO_8859_1))).getMessage();
        assertTrue(message.contains(expected), message);
    }

    private static byte[] key(final int number)
    {
        final byte[] key = new byte[32];
        new SplittableRandom(number).nextBytes(key);
        return key;
    }

    private static byte[] publicKey(final int number)
    {
        return new Identity(key(number)).publicKey();
    }
}
