package io.hearsay.internal.keys;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.internal.crypto.keys.PathCheck;
import io.hearsay.internal.shm.FuzzedFile;
import org.junit.jupiter.params.provider.MethodSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Fuzzes key files and passphrase files. Valid files must be read, and errors must not reveal the contents. The first
 * input byte selects the file type and optional padding; the remaining bytes are the file contents.
 */
class SecretFilesFuzzer
{
    private static final Path FILE = newFile();

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "5m")
    void shouldReadOrRejectAnyFile(final byte[] input) throws IOException
    {
        final int choice = input.length == 0 ? 0 : input[0] & 0xFF;
        final byte[] content = java.util.Arrays.copyOfRange(
            input, Math.min(1, input.length), Math.max(1, input.length) + ((choice & 6) == 6 ? 5_000 : 0));
        Files.write(FILE, content);
        try
        {
            if ((choice & 1) == 0)
            {
                readKey(content);
            }
            else
            {
                readPassphrase(content);
            }
        }
        catch (final IOException ex)
        {
            assertTrue(ex.getMessage().startsWith(FILE.toString()), ex.getMessage());
            final String message = ex.getMessage().substring(FILE.toString().length());
            final String contents = new String(content, StandardCharsets.ISO_8859_1);
            for (int at = 0; at + 20 < contents.length(); at += 10)
            {
                assertFalse(message.contains(contents.substring(at, at + 20)), "the error leaks the file contents");
            }
        }
    }

    private static void readKey(final byte[] content) throws IOException
    {
        final List<String> lines = lines(content);
        final boolean isKey = content.length <= 4_096 && !new String(content, StandardCharsets.UTF_8).contains("\0") &&
            !lines.isEmpty() && lines.stream().allMatch(line -> line.matches("\\h*[0-9a-fA-F]{64}\\h*"));
        try (ClusterKey key = KeyFile.read(FILE))
        {
            assertTrue(isKey, "an invalid key file was accepted");
            final byte[] expected = java.util.HexFormat.of().parseHex(lines.get(0).replaceAll("\\h", ""));
            try (ClusterKey same = ClusterKey.take(expected))
            {
                assertEquals(same.id(), key.id());
            }
        }
        catch (final IOException ex)
        {
            assertFalse(isKey, ex.getMessage());
            throw ex;
        }
    }

    private static void readPassphrase(final byte[] content) throws IOException
    {
        final List<String> passphrases = new PassphraseFile(FILE).passphrases().stream().map(String::new).toList();
        final List<String> lines = lines(content);
        if (lines.size() != 1 || !lines.equals(passphrases))
        {
            assertEquals(
                lines.stream().map(line -> line.replaceFirst("(?s)^\\h*(\\w+)\\h*=\\h*(.*\")\\h*", "$1=$2")).toList(),
                passphrases.stream().map(text -> "passphrase=\"" + text.replace("\"", "\"\"") + "\"").toList());
        }
    }

    private static List<String> lines(final byte[] content)
    {
        return new String(content, StandardCharsets.UTF_8).lines().map(line -> line.replaceFirst("^\ufeff", ""))
            .filter(line -> !line.matches("\\h*(#[#=*-]*(\\h.*)?)?")).toList();
    }

    private static Path newFile()
    {
        try
        {
            return Files.createFile(
                FuzzedFile.newDirectory().resolve("secret"),
                PathCheck.ownerOnly(Path.of(""), "rw-------"));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    static List<byte[]> seeds()
    {
        final List<byte[]> seeds = new ArrayList<>();
        final String key = "0123456789abcdefABCDEF9876543210".repeat(2);
        for (final String text : new String[]{
            key + "\n" + key, key + "\n" + key.substring(9),
            key, key + "\n", key + "\n\n", key + "\r\n", key.substring(1), key + "0", key.replace('0', 'g'), "",
            "\ufeff# comment\r\n" + key, (" passphrase = \"a \"\"quoted\"\" secret\" \n").repeat(2),
            "a passphrase\nand more", "\u00e4\u20ac\ud83d\ude00\r\n", "\n", "no end", "\ud800"})
        {
            for (int choice = 0; choice < 2; choice++)
            {
                seeds.add(((char)choice + text).getBytes(StandardCharsets.UTF_8));
                seeds.add(((char)choice + text).getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        seeds.add(new byte[]{7, 65});
        return seeds;
    }
}
