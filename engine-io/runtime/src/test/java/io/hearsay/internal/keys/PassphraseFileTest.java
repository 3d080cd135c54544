package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.crypto.keys.Passphrase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PassphraseFileTest
{
    private static final String SECRET = "walnut fjord m\u00f6ll";

    private Path file;

    @BeforeEach
    void createFile(@TempDir final Path directory) throws IOException
    {
        file = directory.resolve("passphrase");
        KeyFile.generate(file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"\ufeff", "\ufeff# Ansible managed\r\n", "             \t\n", "#\r####\n  #--- Title\n"})
    void shouldSkipIgnoredText(final String text) throws IOException
    {
        assertEquals(List.of(SECRET), read(text + SECRET + "\r\n" + text));
        assertRejected(text, "The passphrase file is empty");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Managed by Puppet", "+3q2+7wAAAC6/sr+3q2+7w==", "walnut#fjord;\"\"gecko"})
    void shouldAcceptBareTextOnlyAsSinglePassphrase(final String text) throws IOException
    {
        assertEquals(List.of(text), read(text));
        for (final String secret : List.of(SECRET, explicit(SECRET)))
        {
            assertRejected(text + "\n" + secret, "Line 2 is ambiguous");
            assertRejected(secret + "\n" + text, "Line 2 is ambiguous");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "; Ansible managed", "// Ansible managed", "------------", "////////////////////", "<!-- generated -->",
        "REM Ansible managed", "$ANSIBLE_VAULT;1.1;AES256", "#" + SECRET, " " + SECRET, SECRET + " ", SECRET + "\u00a0",
        SECRET + "\u200b", SECRET + " # old", SECRET + " ; old", SECRET + " // old", "\"" + SECRET + "\"",
        "HEARSAY_PASSPHRASE=", "passphrase: " + SECRET, "passphrase=\"" + SECRET,
        "passphrase=\"" + SECRET + "\" # \"old\"", "# Comment\u2028" + SECRET})
    void shouldRequireExplicitFormForAmbiguousText(final String text) throws IOException
    {
        assertRejected("# Comment\r\n\r\n" + text, "Line 3 ");
        assertEquals(List.of(text, SECRET), read(explicit(text) + "\n  " + explicit(SECRET) + " "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "${CLUSTER_SECRET}", "$(CLUSTER_SECRET)", "$CLUSTER_SECRET", "{{ cluster_secret }}"})
    void shouldRejectMissingTemplateValue(final String text)
    {
        assertRejected(explicit(text), "Line 1 is invalid");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE", "UTF-32", "ISO-8859-1"})
    void shouldRejectOtherEncodings(final String charset) throws IOException
    {
        Files.writeString(file, SECRET, Charset.forName(charset));

        final String message = assertThrows(IOException.class, () -> new PassphraseFile(file)).getMessage();

        assertTrue(message.startsWith(file + ": Line 1 ") && message.contains("as UTF-8"), message);
    }

    @Test
    void shouldNeverChangeSpacesOrLetterCaseOfPassphrase() throws IOException
    {
        final String passphrase = " Walnut  FJORD gecko ";

        assertEquals(List.of(passphrase), read("\ufeff\r\n" + explicit(passphrase) + " \t\r\n\r\n"));
        assertEquals(List.of(passphrase.strip()), read(passphrase.strip() + "\r\n"));
        assertRejected("PASSPHRASE=\"" + SECRET + "\"", "Line 1 is a malformed assignment");
    }

    @Test
    void shouldEnforceLimits() throws IOException
    {
        final String longest = SECRET + "a\"".repeat(1_354);
        assertEquals(List.of(longest), read(explicit(longest)));
        assertRejected((explicit(SECRET) + "\n").repeat(9), "Line 9 exceeds");
    }

    private static String explicit(final String passphrase)
    {
        return "passphrase=\"" + passphrase.replace("\"", "\"\"") + "\"";
    }

    @Test
    void shouldRejectBlankPassphrase()
    {
        assertThrows(IllegalArgumentException.class, () -> Passphrase.validate(" ".repeat(20).toCharArray()));
    }

    private List<String> read(final String text) throws IOException
    {
        try (PassphraseFile read = new PassphraseFile(Files.writeString(file, text)))
        {
            return read.passphrases().stream().map(String::new).toList();
        }
    }

    private void assertRejected(final String text, final String reason)
    {
        final String message = assertThrows(IOException.class, () -> read(text)).getMessage();
        assertTrue(message.startsWith(file + ": " + reason), message);
        assertFalse(message.contains("walnut"), message);
    }
}
