package io.hearsay.internal.keys;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Arrays;

import io.hearsay.internal.crypto.keys.ClusterKey;
import io.hearsay.internal.crypto.keys.Passphrase;
import io.hearsay.internal.crypto.keys.SecretFile;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Reads a passphrase from the first line of a file that only its owner can access. Exceptions never include the
 * contents, and temporary copies are zeroed. Key derivation is slow and must not run on an agent thread.
 */
final class PassphraseFile
{
    private static final int MAX_LENGTH = 4_096;

    private PassphraseFile()
    {
    }

    /** Derives the cluster key from the passphrase in a file. */
    static ClusterKey deriveKey(final Path file, final String clusterName) throws IOException
    {
        final char[] passphrase = read(file);
        try
        {
            return Passphrase.deriveKey(passphrase, clusterName);
        }
        finally
        {
            Arrays.fill(passphrase, '\0');
        }
    }

    /** Reads the passphrase. The caller must zero the result. */
    static char[] read(final Path file) throws IOException
    {
        final byte[] bytes = SecretFile.read(file, MAX_LENGTH, "passphrase file");
        try
        {
            return firstLine(file, bytes);
        }
        finally
        {
            Arrays.fill(bytes, (byte)0);
        }
    }

    private static char[] firstLine(final Path file, final byte[] bytes) throws IOException
    {
        int length = 0;
        while (length < bytes.length && bytes[length] != '\n' && bytes[length] != '\r')
        {
            length++;
        }

        try
        {
            final CharBuffer text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, 0, length));
            final char[] line = new char[text.remaining()];
            text.get(line);
            Arrays.fill(text.array(), '\0');
            return line;
        }
        catch (final CharacterCodingException ex)
        {
            throw new FileSystemException(
                file.toString(), null, "The passphrase file is not valid UTF-8. Save it with UTF-8 encoding.");
        }
    }
}
