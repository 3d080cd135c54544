package io.hearsay.internal.crypto.keys;

import java.util.Arrays;

/**
 * Rejects easily guessed passphrases. Each character scores one point, but a repeated substring, a sequence
 * ({@code aaaa}, {@code 4321}) or a common word ({@code P@ssw0rd}) scores only one point in total. Well-known sentences
 * are not detected, so a key file is safer. Temporary copies of the passphrase are zeroed.
 */
final class PassphraseStrength
{
    /**
     * Minimum strength score of a passphrase, at one point per unpredictable character. Twelve random letters have 56
     * bits of entropy. Guessing them by brute force takes about 200 million core-years at 0.1 s per Argon2id guess.
     */
    static final int MIN_SCORE = 12;

    private static final int MIN_PATTERN_LENGTH = 3;
    private static final String LOOKALIKES = "@4301!$57";
    private static final String LETTERS = "aaeolisst";
    private static final String[] WORDS = {
        "password", "passwort", "passphrase", "passwd", "secret", "geheim", "changeme", "letmein", "welcome", "default",
        "admin", "root", "user", "test", "demo", "example", "qwerty", "qwertz", "azerty", "asdf", "zxcvbn", "yxcvbn",
        "iloveyou", "monkey", "dragon", "master", "login", "hello", "hearsay", "gossip", "cluster", "node", "prod",
        "staging", "abc123", "trustno1", "correcthorsebatterystaple",
    };

    private PassphraseStrength()
    {
    }

    /**
     * Returns the reason for rejecting a passphrase, or null if it is acceptable. The reason never quotes the
     * passphrase. If the passphrase contains the cluster name, that portion is treated as easy to guess.
     */
    static String rejectionReason(final char[] passphrase, final String clusterName)
    {
        if (passphrase.length == 0)
        {
            return "The passphrase is empty. Use several unrelated words or a key file.";
        }
        if (passphrase.length < MIN_SCORE)
        {
            return "The passphrase is weak: it has fewer than " + MIN_SCORE +
                " characters. Use several unrelated words or a key file.";
        }
        if (score(passphrase, clusterName) < MIN_SCORE)
        {
            return "The passphrase is weak: most of it is repetition, a sequence such as 1234, or a common word. " +
                "Use several unrelated words or a key file.";
        }

        return null;
    }

    private static int score(final char[] text, final String clusterName)
    {
        final char[] folded = folded(text);
        final char[] name = folded(clusterName.toCharArray());
        int score = 0;
        for (int i = 0; i < text.length && score < MIN_SCORE; score++)
        {
            final int known = Math.max(wordLength(folded, i), matchLength(folded, i, name));
            final int patternLength = Math.max(known, Math.max(sequenceLength(text, i), repeatLength(folded, i)));
            i += patternLength < MIN_PATTERN_LENGTH ? 1 : patternLength;
        }

        Arrays.fill(folded, '\0');
        return score;
    }

    /** Converts text to lower case and replaces look-alike symbols with letters, such as "0" with "o". */
    private static char[] folded(final char[] text)
    {
        final char[] folded = new char[text.length];
        for (int i = 0; i < text.length; i++)
        {
            final int lookalike = LOOKALIKES.indexOf(text[i]);
            folded[i] = lookalike < 0 ? Character.toLowerCase(text[i]) : LETTERS.charAt(lookalike);
        }
        return folded;
    }

    private static int wordLength(final char[] folded, final int from)
    {
        int longest = 0;
        for (final String word : WORDS)
        {
            longest = Math.max(longest, matchLength(folded, from, folded(word.toCharArray())));
        }
        return longest;
    }

    private static int matchLength(final char[] folded, final int from, final char[] word)
    {
        final int end = from + word.length;
        return end <= folded.length && Arrays.equals(folded, from, end, word, 0, word.length) ? word.length : 0;
    }

    private static int sequenceLength(final char[] text, final int from)
    {
        int end = from + 1;
        if (end < text.length)
        {
            final int step = text[end] - text[from];
            while (Math.abs(step) <= 1 && end < text.length && text[end] - text[end - 1] == step)
            {
                end++;
            }
        }
        return end - from;
    }

    private static int repeatLength(final char[] folded, final int from)
    {
        int longest = 0;
        for (int earlier = 0; earlier < from; earlier++)
        {
            int length = 0;
            while (from + length < folded.length && folded[earlier + length] == folded[from + length])
            {
                length++;
            }
            longest = Math.max(longest, length);
        }
        return longest;
    }
}
