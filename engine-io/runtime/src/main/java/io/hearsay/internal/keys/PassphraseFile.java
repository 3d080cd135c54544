package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.Passphrase;
import io.hearsay.internal.crypto.keys.SecretFile;
import io.hearsay.internal.crypto.protection.Keyring;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads one passphrase from each line of a file that only its owner can access. Exceptions never include the
 * contents, and temporary copies are zeroed. Key derivation is slow and must not run on an agent thread.
 */
final class PassphraseFile
{
    private static final int MAX_LENGTH = 4_096;

    private PassphraseFile()
    {
    }

    /** Derives a cluster key from each passphrase in a file. The caller must close the keys. */
    static List<ClusterKey> deriveKeys(final Path file, final String clusterName) throws IOException
    {
        final List<char[]> passphrases = read(file);
        final List<ClusterKey> keys = new ArrayList<>();
        try
        {
            if (passphrases.isEmpty() || passphrases.size() > Keyring.MAX_KEYS)
            {
                throw new FileSystemException(
                    file.toString(), null, "The passphrase file is empty or has too many lines. List 1 to " +
                    Keyring.MAX_KEYS + " passphrases, one per line.");
            }
            passphrases.forEach(passphrase -> keys.add(Passphrase.deriveKey(passphrase, clusterName)));
            return keys;
        }
        catch (final RuntimeException ex)
        {
            keys.forEach(ClusterKey::close);
            throw ex;
        }
        finally
        {
            passphrases.forEach(passphrase -> Arrays.fill(passphrase, '\0'));
        }
    }

    /** Reads the lines that are not empty. The caller must zero the result. */
    static List<char[]> read(final Path file) throws IOException
    {
        final byte[] bytes = SecretFile.read(file, MAX_LENGTH, "passphrase file");
        try
        {
            return lines(file, bytes);
        }
        finally
        {
            Arrays.fill(bytes, (byte)0);
        }
    }

    private static List<char[]> lines(final Path file, final byte[] bytes) throws IOException
    {
        final char[] text = new char[bytes.length];
        try
        {
            final CharBuffer decoded = CharBuffer.wrap(text);
            if (UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes), decoded, true).isError())
            {
                throw new FileSystemException(
                    file.toString(), null, "The passphrase file is not valid UTF-8. Save it with UTF-8 encoding.");
            }

            final List<char[]> lines = new ArrayList<>();
            int start = 0;
            for (int i = 0; i <= decoded.position(); i++)
            {
                if (i == decoded.position() || text[i] == '\n' || text[i] == '\r')
                {
                    if (i > start)
                    {
                        lines.add(Arrays.copyOfRange(text, start, i));
                    }
                    start = i + 1;
                }
            }
            return lines;
        }
        finally
        {
            Arrays.fill(text, '\0');
        }
    }
}
