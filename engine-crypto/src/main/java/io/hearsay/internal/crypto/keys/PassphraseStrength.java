package io.hearsay.internal.crypto.keys;

import java.nio.CharBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import org.jspecify.annotations.NullMarked;

/**
 * Recognizes the passphrases that an attacker tries first. A passphrase is split into parts, each of which is a
 * pattern or a single character, and needs a minimum number of parts. There is no dictionary, so a passphrase that
 * passes can still be weak. Case and word separators are ignored.
 * <p>
 * A passphrase that is added to these patterns stops the nodes that use it from starting, and needs an upgrade step.
 */
@NullMarked
public final class PassphraseStrength
{
    /** Describes a guessable passphrase, and how to replace it without splitting a cluster. */
    public static final String GUESSABLE =
        "The passphrase is easy to guess, because it consists of repetitions, sequences or a published example. " +
        "Use several unrelated words or a key file. If a running cluster uses it, list it first and a new " +
        "passphrase second in hearsay.passphraseFile, and continue with the key rotation in SECURITY.md.";

    private static final int MIN_PARTS = 6;
    private static final int MIN_PATTERN_LENGTH = 3;
    private static final String SEPARATORS = "-_.,";

    private static final List<String> SEQUENCES = List.of(
        "01234567890", "0011223344556677889900", "aabbccddeeffgghh", "a1b2c3d4e5f6g7h8", "!@#$%^&*()+",
        "qwertyuiopasdfghjklzxcvbnm", "qwertzuiopasdfghjklyxcvbnm", "azertyuiopqsdfghjklmwxcvbn",
        "1q2w3e4r5t6y7u8i9o0p", "1qaz2wsx3edc4rfv5tgb6yhn7ujm", "qazwsxedcrfvtgbyhnujm");

    /** The examples and test vectors of the documentation, and the words that stand in for a secret. */
    private static final List<String> PUBLISHED = List.of(
        "walnutharborquietlanternmeadow", "copperorchidgraveltundraviolin", "correcthorsebatterystaple",
        "gr\u00fc\u00dfe\u4e16\u754c\ud83d\ude00", "password", "passphrase", "changeme", "hearsay", "secret");

    private static final List<char[]> PATTERNS = Stream.of(
        SEQUENCES.stream(), SEQUENCES.stream().map(text -> new StringBuilder(text).reverse().toString()),
        PUBLISHED.stream()).flatMap(texts -> texts).map(String::toCharArray).toList();

    private PassphraseStrength()
    {
    }

    /** Returns true if a passphrase repeats a text that is too short by itself, or consists of a few patterns. */
    public static boolean isGuessable(final char[] passphrase)
    {
        final char[] text = normalize(passphrase);
        try
        {
            return isRepetition(text) || hasFewParts(text);
        }
        finally
        {
            Arrays.fill(text, '\0');
        }
    }

    private static char[] normalize(final char[] passphrase)
    {
        final char[] text = new char[(int)CharBuffer.wrap(passphrase).chars().filter(c -> !isSeparator(c)).count()];
        int length = 0;
        for (final char character : passphrase)
        {
            if (!isSeparator(character))
            {
                text[length++] = Character.toLowerCase(character);
            }
        }

        return text;
    }

    private static boolean isSeparator(final int character)
    {
        return Character.isWhitespace(character) || SEPARATORS.indexOf(character) >= 0;
    }

    private static boolean isRepetition(final char[] text)
    {
        for (int period = 1; period < Passphrase.MIN_LENGTH && 2 * period <= text.length; period++)
        {
            if (period + commonLength(text, period, text, 0) == text.length)
            {
                return true;
            }
        }

        return false;
    }

    private static boolean hasFewParts(final char[] text)
    {
        int count = 0;
        for (int at = 0; at < text.length && count < MIN_PARTS; count++)
        {
            final int length = patternLength(text, at);
            at += length < MIN_PATTERN_LENGTH ? 1 : length;
        }

        return count < MIN_PARTS;
    }

    /** Returns the length of the longest run, copy of earlier text or part of a known pattern at an index. */
    private static int patternLength(final char[] text, final int at)
    {
        int longest = 0;
        for (int step = -1; step <= 1; step++)
        {
            int length = 1;
            while (at + length < text.length && text[at + length] == text[at] + step * length)
            {
                length++;
            }
            longest = Math.max(longest, length);
        }
        for (int from = 0; from < at; from++)
        {
            longest = Math.max(longest, commonLength(text, at, text, from));
        }
        for (final char[] pattern : PATTERNS)
        {
            for (int from = 0; from < pattern.length; from++)
            {
                longest = Math.max(longest, commonLength(text, at, pattern, from));
            }
        }

        return longest;
    }

    private static int commonLength(final char[] text, final int at, final char[] other, final int from)
    {
        final int mismatch = Arrays.mismatch(text, at, text.length, other, from, other.length);
        return mismatch < 0 ? text.length - at : mismatch;
    }
}
