package io.hearsay.internal.crypto.keys;

import java.util.Random;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PassphraseStrengthTest
{
    @ParameterizedTest
    @ValueSource(strings = {
        "aaaaaaaaaaaa", "aaaabbbbcccc", "xk7!xk7!xk7!x", "Sunflower sunflower", "------------", "123456789012",
        "210987654321", "abcdefghijkl", "z y x w v u t s", "abcdef123456", "112233445566", "qwertyuiop12",
        "1q2w3e4r5t6y", "password1234", "hearsay-secret", "walnut harbor quiet lantern meadow",
        "copper orchid gravel tundra violin", "Correct-Horse-Battery-Staple!",
        "Gr\u00fc\u00dfe, \u4e16\u754c \ud83d\ude00",
        "\u0430\u0431\u0432\u0433\u0434\u0435\u0436\u0437\u0438\u0439\u043a\u043b"})
    void shouldRecognizeRepetitionsSequencesAndExamples(final String passphrase)
    {
        assertTrue(PassphraseStrength.isGuessable(passphrase.toCharArray()));
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "plum anvil fjord", "quiet mule on a copper roof", "aaaaaaaaaaaa Zq8#rT2m", "j4Xq9vLm2PwRj4Xq9vLm2PwR"})
    void shouldAcceptOtherPassphrasesThatContainPatterns(final String passphrase)
    {
        assertFalse(PassphraseStrength.isGuessable(passphrase.toCharArray()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0123456789abcdef", "abcdefghijklmnopqrstuvwxyz", "abcdefghijklmnopqrstuvwxyzABCDEFGH-_.,"})
    void shouldAcceptGeneratedPassphrases(final String alphabet)
    {
        final Random random = new Random(1);
        final char[] passphrase = new char[16];
        for (int i = 0; i < 5_000; i++)
        {
            for (int j = 0; j < passphrase.length; j++)
            {
                passphrase[j] = alphabet.charAt(random.nextInt(alphabet.length()));
            }
            assertFalse(PassphraseStrength.isGuessable(passphrase), () -> new String(passphrase));
        }
    }
}
